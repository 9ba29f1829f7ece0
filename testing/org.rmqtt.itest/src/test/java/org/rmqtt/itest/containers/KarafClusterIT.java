package org.rmqtt.itest.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.await;
import static org.rmqtt.test.support.Await.until;

import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Terminal;
import org.rmqtt.itest.fixture.Traffic;
import org.rmqtt.test.support.Ports;

/** Three Karafs in a Raft cluster, whose plug-in is operated through Config Admin. */
@Tag("soak")
class KarafClusterIT {
    private static final String TOPIC = "numbers";

    /** Per publisher and phase. It keeps the backlog of an offline session below the queue limit. */
    private static final int MAX_MESSAGES = 5_000;

    private final List<Karaf> nodes = new ArrayList<>();
    private final List<AutoCloseable> clients = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @AfterEach
    void stop() throws Exception {
        nodes.forEach(Karaf::close);
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    @Test
    void nothingAcknowledgedIsLostWhileTheRaftPluginIsStoppedReconfiguredAndStarted() throws Exception {
        formCluster();
        Karaf third = node(3);
        Subscriber first = new Subscriber("first", 1);
        Subscriber second = new Subscriber("second", 2);
        Subscriber moving = new Subscriber("moving", 3);
        Subscriber offline = new Subscriber("offline", 3);
        offline.client.disconnect();
        Publisher steady = new Publisher("steady", 1);
        Publisher drained = new Publisher("drained", 3);
        steady.awaitProgress();
        drained.awaitProgress();

        third.write("etc/org.rmqtt.plugins.cfg", ContainerGuide.block("disabled_default_startups"));
        moving.client.awaitDisconnected();
        until("the publisher on node 3 is disconnected", () -> !drained.client.stayedConnected());
        moving.connect(2);
        steady.awaitProgress();

        third.edit("etc/org.rmqtt.cluster.raft.cfg", text -> text + "raft.priority = 100\n");
        steady.awaitProgress();
        third.write("etc/org.rmqtt.plugins.cfg", "disabled_default_startups =\n");
        awaitMember(3, 2);
        // The priority makes it the leader.
        awaitLeader(3);
        moving.client.disconnect();
        moving.connect(3);
        Publisher rejoined = new Publisher("rejoined", 3);
        rejoined.awaitProgress();
        steady.awaitProgress();

        List<String> acknowledged = new ArrayList<>();
        for (Publisher publisher : List.of(steady, drained, rejoined)) {
            acknowledged.addAll(publisher.finish());
        }
        offline.connect(3);
        for (Subscriber subscriber : List.of(first, second, moving, offline)) {
            until(
                    subscriber.id + " has no missing message",
                    () -> subscriber.missing(acknowledged),
                    count -> count == 0);
        }
        assertThat(List.of(first.client, second.client, steady.client)).allMatch(Client::stayedConnected);
    }

    private void awaitLeader(int id) {
        until("all nodes report node " + id + " as the leader", this::leaders, Collections.nCopies(3, "" + id)::equals);
    }

    private List<String> leaders() {
        return node(1).get("/cluster").getAsJsonArray().asList().stream()
                .map(view -> String.valueOf(view.getAsJsonObject().get("leader_id")))
                .toList();
    }

    private Karaf node(int id) {
        return nodes.get(id - 1);
    }

    private void formCluster() throws Exception {
        Map<String, String> ports = new HashMap<>();
        for (String port : List.of("5363", "5364", "5365", "6003", "6004", "6005")) {
            ports.put(port, "" + Ports.free());
        }
        for (int id = 1; id <= 3; id++) {
            Karaf karaf = new Karaf(directory.resolve("node" + id));
            nodes.add(karaf);
            karaf.write("etc/org.rmqtt.node.cfg", "id = " + id + "\n");
            karaf.start();
            karaf.provision(List.of("rmqtt-cluster-raft", "rmqtt-http"));
        }
        String raft = Terminal.localized(ContainerGuide.block("raft_peer_addrs"), ports) + "stop_grace_period = 0s\n";
        for (Karaf karaf : nodes) {
            karaf.write("etc/org.rmqtt.cluster.raft.cfg", raft + (karaf.equals(node(1)) ? "raft.priority = 50\n" : ""));
        }
        for (int id = 1; id <= 3; id++) {
            awaitMember(id, 1);
        }
        awaitLeader(1);
    }

    private void awaitMember(int id, int times) {
        String joined = "Node " + id + " is a member of the cluster";
        until(
                joined,
                () -> node(id).log()
                                .lines()
                                .filter(line -> line.contains(joined))
                                .count()
                        >= times);
    }

    /** A persistent session that collects its messages across connections. */
    private final class Subscriber {
        private final String id;
        private final Set<String> received = ConcurrentHashMap.newKeySet();
        private Client client;

        Subscriber(String id, int node) throws Exception {
            this.id = id;
            client = open(node);
            assertThat(client.subscribe(TOPIC, 1)).isEqualTo(1);
        }

        void connect(int node) {
            client = open(node);
            assertThat(client.sessionPresent())
                    .as("the session %s is present", id)
                    .isTrue();
        }

        private Client open(int node) {
            Client opened = await(id + " is accepted by node " + node)
                    .ignoreExceptionsMatching(e -> e.getCause() instanceof Mqtt5ConnAckException)
                    .until(() -> Client.listening(id, node(node).port(), false, 3600, received::add), any -> true);
            clients.add(opened);
            return opened;
        }

        long missing(List<String> acknowledged) {
            return acknowledged.stream()
                    .filter(message -> !received.contains(message))
                    .count();
        }
    }

    /** Publishes numbered QoS 1 messages until it is finished or disconnected. */
    private final class Publisher {
        private final String id;
        private final Client client;
        private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        private final Semaphore allowance = new Semaphore(MAX_MESSAGES);
        private final FutureTask<Void> task = new FutureTask<>(this::publish);
        private volatile boolean isFinishing;

        Publisher(String id, int node) {
            this.id = id;
            client = Client.onceTaken(id, node(node).port());
            clients.add(client);
            clients.add(() -> task.cancel(true));
            Thread thread = new Thread(task, id);
            thread.setDaemon(true);
            thread.start();
        }

        private Void publish() throws Exception {
            for (int number = 0; !isFinishing && client.stayedConnected(); number++) {
                allowance.acquire();
                String payload = id + "-" + number;
                try {
                    client.send(TOPIC, payload, 1, false).get();
                    acknowledged.add(TOPIC + "=" + payload);
                } catch (ExecutionException unacknowledged) {
                    // the broker has promised nothing for this message
                }
                Traffic.pace();
            }
            return null;
        }

        /** Waits for further acknowledgements, and begins a new phase. */
        void awaitProgress() {
            int target = acknowledged.size() + 100;
            allowance.drainPermits();
            allowance.release(MAX_MESSAGES);
            until(id + " gets acknowledgements", acknowledged::size, count -> count >= target);
        }

        Set<String> finish() throws Exception {
            isFinishing = true;
            allowance.release();
            until(id + " stops", task::isDone);
            task.get();
            return acknowledged;
        }
    }
}
