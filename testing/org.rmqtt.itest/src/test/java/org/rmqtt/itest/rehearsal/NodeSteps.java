package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;

/** Restarts, membership changes and restores, as the manual describes them. */
final class NodeSteps {
    private NodeSteps() {}

    static void restartOne(Stage stage) throws Exception {
        restart(stage, stage.anyNode());
    }

    static void restart(Stage stage, Node node) throws Exception {
        restart(stage, node, () -> {});
    }

    static void restart(Stage stage, Node node, Bystander.Procedure whileStopped) throws Exception {
        stage.bystander().during(node, () -> {
            node.stop();
            whileStopped.run();
            stage.site().start(node);
            Site.awaitReplicated(node);
        });
    }

    static void restartAll(Stage stage) throws Exception {
        signalAll(stage.site(), "TERM");
        assertThat(stage.site().nodes.stream().map(Node::awaitExit))
                .as("exit codes")
                .containsOnly(0);
        for (Node node : stage.site().nodes) {
            stage.site().start(node);
        }
    }

    static void signalAll(Site site, String signal) throws Exception {
        for (Node node : site.nodes) {
            node.signal(signal);
        }
        site.nodes.forEach(Node::awaitExit);
    }

    static void replaceDisk(Stage stage) throws Exception {
        Node node = stage.anyNode();
        node.raftKeys.clear();
        restart(stage, node, () -> node.exec("rm -r data"));
    }

    /** Adds a fourth node and moves clients to it, then drains and removes one. */
    static void growAndShrink(Stage stage) throws Exception {
        Site site = stage.site();
        Node member = stage.anyNode();
        Node added = add(stage, member);
        stage.model().check(added);
        IntSupplier connections = () ->
                stage.fleet().devices().stream().mapToInt(Device::connections).sum();
        int before = connections.getAsInt();
        member.call("PUT", "/cluster/rebalance", Map.of("node_id", added.id(), "percent", 50));
        member.api().await("/cluster/rebalance", progress -> !progress.text().contains("true"));
        until("clients have moved", () -> connections.getAsInt() > before);
        Site.awaitReplicated(added);
        // a StatefulSet removes its highest ordinal
        remove(stage, site.deployment == Deployment.HELM ? added : stage.anyNode());
    }

    /** Adds a node through the API of a member. */
    static Node add(Stage stage, Node member) throws Exception {
        Site site = stage.site();
        Node added = site.provision(BrokerProcess.root());
        stage.bystander().during(added, () -> {
            if (site.deployment == Deployment.LISTS) {
                member.call(
                        "PUT",
                        "/cluster/nodes/" + added.id(),
                        Map.of("grpc_addr", added.address() + ":5363", "raft_addr", added.address() + ":6003"));
            }
            site.writeAddressLists(added);
            site.start(added);
            Site.awaitReplicated(added);
        });
        return added;
    }

    private static void remove(Stage stage, Node node) throws Exception {
        Node other = stage.otherThan(node);
        stage.bystander().during(node, () -> {
            other.call("PUT", "/nodes/" + node.id() + "/drain", null);
            assertThat(node.awaitExit()).as("exit code after a drain").isZero();
            stage.site().nodes.remove(node);
            stage.site().publishAddresses();
            if (stage.site().deployment == Deployment.LISTS) {
                removeFromLists(stage, node, other);
            }
        });
    }

    /** Removes a drained node through the API of another. A removal continues after its request has timed out. */
    static void removeFromLists(Stage stage, Node node, Node other) throws Exception {
        Api.Answer answer = other.api().call("DELETE", "/cluster/nodes/" + node.id(), null);
        assertThat(answer.status()).as(answer.text()).isIn(200, 504);
        int remaining = stage.site().nodes.size();
        until(node.name + " is removed", () -> Model.metric(stage.view(other), "members") == remaining);
    }

    /** The clients go offline first, so that the backups have every acknowledged message. */
    static void restore(Stage stage) throws Exception {
        Site site = stage.site();
        Node first = stage.anyNode();
        List<Long> ids = ids(site);
        stage.fleet().awaitBacklog();
        stage.fleet().setOnline(false);
        first.api().await("/clients?connected=true", clients -> !clients.text().contains("$tenant"));
        site.nodes.forEach(Site::awaitReplicated);
        for (Node node : site.nodes) {
            node.exec("rmqttd backup - > backup.zip");
        }
        signalAll(site, "KILL");
        for (Node node : site.nodes) {
            String role = node == first ? "--new-cluster" : "--join";
            node.exec("rm -r data; rmqttd restore - " + (site.deployment.isCluster() ? role : "") + " < backup.zip");
            node.host = site.freeHost();
        }
        for (Node node : site.nodes) {
            site.writeAddressLists(node);
            site.start(node);
        }
        site.nodes.forEach(Site::awaitReplicated);
        assertThat(ids(site))
                .as("node ids, by which the backup names the replicas")
                .isEqualTo(ids);
        stage.fleet().setOnline(true);
    }

    private static List<Long> ids(Site site) throws IOException {
        List<Long> ids = new ArrayList<>();
        for (Node node : site.nodes) {
            ids.add(node.id());
        }
        return ids;
    }
}
