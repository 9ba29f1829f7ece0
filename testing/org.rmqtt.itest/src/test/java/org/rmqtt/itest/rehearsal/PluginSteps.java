package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.itest.fixture.BrokerProcess;

/** The lifecycle of bundles, and of the Raft server. */
final class PluginSteps {
    private static final List<String> CLUSTER_BUNDLES = List.of("org.rmqtt.cluster.raft", "org.rmqtt.cluster.grpc");
    private static final List<String> STOPPABLE =
            List.of("org.rmqtt.bridge.mqtt", "org.rmqtt.sys.topic", "org.rmqtt.queue", "org.rmqtt.session.storage");
    private static final List<String> SECURITY = List.of("org.rmqtt.auth.file", "org.rmqtt.acl", "org.rmqtt.tenants");

    private PluginSteps() {}

    private static void console(Node node, String bundle, String action) throws Exception {
        assertThat(node.console()
                        .post("/bundles/" + bundle, Map.of("action", action))
                        .statusCode())
                .isEqualTo(200);
    }

    static void restartBundle(Stage stage) throws Exception {
        Node node = stage.anyNode();
        String bundle = stage.pick(STOPPABLE);
        stage.bystander().during(node, () -> {
            console(node, bundle, "stop");
            console(node, bundle, "start");
        });
    }

    static void restartClusterBundle(Stage stage) throws Exception {
        Node node = stage.anyNode();
        String bundle = stage.pick(CLUSTER_BUNDLES);
        stage.bystander().during(node, () -> {
            console(node, bundle, "stop");
            assertNotReady(node);
            console(node, bundle, "start");
            Site.awaitReplicated(node);
        });
    }

    private static void assertNotReady(Node node) throws Exception {
        assertThat(node.api().get("/health/ready").status())
                .as("readiness without the cluster plug-in")
                .isEqualTo(503);
        node.exec("! bash /opt/rmqtt/deploy/healthcheck");
    }

    static void updateBundle(Stage stage) throws Exception {
        update(stage, stage.pick(stage.pick(List.of(STOPPABLE, SECURITY))));
    }

    static void updateClusterBundle(Stage stage) throws Exception {
        update(stage, stage.pick(CLUSTER_BUNDLES));
    }

    static void updateTopicTree(Stage stage) throws Exception {
        Node node = stage.anyNode();
        int before = Files.readString(node.log()).length();
        update(stage, node, "org.rmqtt.topic.tree");
        Model.eventually(
                "the indexes are rebuilt",
                () -> assertThat(Files.readString(node.log()).substring(before)).contains("Rebuilt the topic indexes"));
    }

    private static void update(Stage stage, String bundle) throws Exception {
        update(stage, stage.anyNode(), bundle);
    }

    static void update(Stage stage, Node node, String bundle) throws Exception {
        stage.bystander().during(node, () -> {
            node.exec("rmqttd shell update " + bundle + " "
                    + BrokerProcess.bundle(bundle).toUri());
            Site.awaitReplicated(node);
        });
    }

    /** The plug-in is back within the grace period. */
    static void unloadCluster(Stage stage) throws Exception {
        Node node = stage.anyNode();
        String plugin = "/plugins/" + node.id() + "/" + Production.RAFT;
        stage.bystander().during(node, () -> {
            node.call("PUT", plugin + "/unload", null);
            assertNotReady(node);
            node.call("PUT", plugin + "/load", null);
            Site.awaitReplicated(node);
        });
    }

    static void reconfigureFollower(Stage stage) throws Exception {
        Node leader = stage.leader();
        Node follower = stage.otherThan(leader);
        Path log = leader.log();
        int before = Files.readString(log).length();
        stage.bystander().during(follower, () -> reconfigure(stage, List.of(follower)));
        assertThat(Files.readString(log)
                        .substring(before)
                        .lines()
                        .filter(line -> line.contains("transferring leadership")))
                .as("the leader's reaction")
                .isEmpty();
    }

    static void reconfigureLeader(Stage stage) throws Exception {
        Node leader = stage.leader();
        stage.bystander().during(leader, () -> reconfigure(stage, List.of(leader)));
    }

    static void reconfigureAll(Stage stage) throws Exception {
        reconfigure(stage, stage.site().nodes);
    }

    private static void reconfigure(Stage stage, List<Node> nodes) throws Exception {
        String key = stage.pick(List.of("raft.max_inflight_msgs", "raft.grpc_concurrency_limit"));
        int value = stage.freshNumber();
        int threads = stage.random().nextInt(2, 8);
        restartingRaft(stage, nodes, () -> {
            for (Node node : nodes) {
                node.call(
                        "PUT",
                        "/plugins/" + node.id() + "/" + Production.RAFT + "/config",
                        Map.of(key, value, "worker_threads", threads));
                node.raftKeys.putAll(Map.of(key, Integer.toString(value), "worker_threads", Integer.toString(threads)));
            }
        });
    }

    /** Makes a change, and waits until the Raft servers of these nodes have restarted and caught up. */
    private static void restartingRaft(Stage stage, List<Node> nodes, Bystander.Procedure change) throws Exception {
        Map<Node, Long> starts = new HashMap<>();
        for (Node node : nodes) {
            starts.put(node, Model.metric(stage.view(node), "server_starts"));
        }
        change.run();
        starts.forEach((node, before) -> until(
                "the Raft server of " + node.name + " has restarted",
                () -> stage.view(node),
                view -> Model.metric(view, "server_starts") > before
                        && !view.toString().contains("\"restarting\"")));
    }

    static void rotateSecret(Stage stage) throws Exception {
        Site site = stage.site();
        String old = site.production.secret;
        String next = Production.MARKER + "-secret-" + stage.freshNumber();
        for (List<String> phase : List.of(List.of(old, next), List.of(next, old), List.of(next, ""))) {
            site.production.secret = phase.get(0);
            site.production.secondarySecret = phase.get(1);
            for (Node node : site.nodes) {
                if (site.deployment.isContainer()) {
                    NodeSteps.restart(stage, node);
                } else {
                    stage.bystander()
                            .during(node, () -> restartingRaft(stage, List.of(node), () -> site.writeSecrets(node)));
                }
            }
        }
    }
}
