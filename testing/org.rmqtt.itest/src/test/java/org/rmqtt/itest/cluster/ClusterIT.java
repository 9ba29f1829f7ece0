package org.rmqtt.itest.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.Console;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.test.support.Await;

/** Three nodes as one broker, as clients of all of them see it. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterIT {
    @TempDir
    static Path directory;

    /** So many tries; one in three went wrong where the order was left to chance. */
    private static final int WILLS = Integer.getInteger("rmqtt.race.rounds", 12);

    private static ClusterNodes nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = new ClusterNodes(directory, 3)
                .withoutFailureDetection()
                .key("on_isolation", "\"keep\"")
                .startAll();
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @Test
    void aMessageReachesTheSubscribersOfOtherNodes() throws Exception {
        try (Client one = Client.clean("client1", nodes.port(1));
                Client two = Client.clean("client2", nodes.port(2));
                Client three = Client.clean("client3", nodes.port(3))) {
            two.subscribe("iot/#", 2);
            three.subscribe("iot/123", 2);
            for (int qos = 0; qos <= 2; qos++) {
                one.publish("iot/123", "m" + qos, qos);
                assertThat(two.next()).isEqualTo("iot/123=m" + qos);
                assertThat(three.next()).isEqualTo("iot/123=m" + qos);
            }
        }
    }

    @Test
    void orderOfAPublisherHoldsAcrossNodes() throws Exception {
        try (Client publisher = Client.clean("order-p", nodes.port(1));
                Client subscriber = Client.clean("order-s", nodes.port(2))) {
            subscriber.subscribe("order/+", 1);
            List<CompletableFuture<?>> acks = new ArrayList<>();
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < 2000; i++) {
                acks.add(publisher.send("order/" + i % 7, "" + i, 1, false));
                expected.add("order/" + i % 7 + "=" + i);
            }
            CompletableFuture.allOf(acks.toArray(CompletableFuture[]::new)).get();
            assertThat(subscriber.next(2000)).isEqualTo(expected);
        }
    }

    @Test
    void aSessionMovesWithItsQueueToTheNodeWhereTheClientConnects() throws Exception {
        try (Client first = Client.durable("mover", nodes.port(1));
                Client publisher = Client.clean("mover-p", nodes.port(3))) {
            assertThat(first.sessionPresent()).isFalse();
            first.subscribe("move/#", 2);
            first.disconnect();
            for (int i = 0; i < 50; i++) {
                publisher.publish("move/" + i, "q", 1 + i % 2);
            }
            try (Client second = Client.durable("mover", nodes.port(2))) {
                assertThat(second.sessionPresent()).isTrue();
                assertThat(second.next(50))
                        .isEqualTo(IntStream.range(0, 50)
                                .mapToObj(i -> "move/" + i + "=q")
                                .toList());
                publisher.publish("move/after", "x", 1);
                assertThat(second.next()).isEqualTo("move/after=x");
            }
        }
    }

    /** More retained messages than a client takes at a time, and it goes on at another node. */
    @Test
    void retainedMessagesThatAClientIsStillOwedComeAtItsNextNode() throws Exception {
        try (Client publisher = Client.clean("owed-p", nodes.port(3))) {
            for (int i = 0; i < 60; i++) {
                publisher.retain("owed/" + i, "r");
            }
            Set<String> got = new HashSet<>();
            try (Peer first = Peer.of(5, "owed").resume().connect(nodes.port(1))) {
                first.subscribe("owed/+", 1);
                got.add(first.take().topic());
                first.ping();
            }
            try (Peer second = Peer.of(5, "owed").resume().connect(nodes.port(2))) {
                assertThat(second.sessionPresent()).isTrue();
                while (got.size() < 60) {
                    assertThat(got.add(second.take().topic())).as("comes once").isTrue();
                }
                second.expectNothing();
            }
        }
    }

    @Test
    void theLastConnectWinsAndNothingIsLostWhileItMoves() throws Exception {
        try (Client publisher = Client.clean("race-p", nodes.port(1))) {
            Client holder = Client.durable("racer", nodes.port(1));
            holder.subscribe("race/#", 1);
            List<String> got = new ArrayList<>();
            int sent = 0;
            for (int round = 0; round < 12; round++) {
                List<CompletableFuture<?>> acks = new ArrayList<>();
                for (int i = 0; i < 40; i++) {
                    acks.add(publisher.send("race/t", "" + sent++, 1, false));
                }
                Client next = Client.durable("racer", nodes.port(1 + (round + 1) % 3));
                assertThat(next.sessionPresent()).isTrue();
                holder.awaitDisconnected();
                CompletableFuture.allOf(acks.toArray(CompletableFuture[]::new)).get();
                got.addAll(holder.received());
                holder = next;
            }
            publisher.publish("race/t", "end", 1);
            for (String message = holder.next(); !message.equals("race/t=end"); message = holder.next()) {
                got.add(message);
            }
            holder.close();
            assertThat(got)
                    .as("every acknowledged message arrived at least once")
                    .containsAll(IntStream.range(0, sent)
                            .mapToObj(i -> "race/t=" + i)
                            .toList());
        }
    }

    @Test
    void anExclusiveSubscriptionHasOneHolderOnAllNodes() throws Exception {
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            clients.add(Client.clean("exclusive" + i, nodes.port(1 + i % 3)));
        }
        List<CompletableFuture<Integer>> codes = clients.stream()
                .map(client -> CompletableFuture.supplyAsync(() -> {
                    try {
                        return client.subscribe("$exclusive/only/one", 1);
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                }))
                .toList();
        long granted = codes.stream().filter(code -> code.join() == 1).count();
        clients.forEach(Client::close);
        assertThat(granted).isEqualTo(1);
    }

    /** [MQTT3-3.1.4-2], MQTT 5.0 section 3.1.4: the old connection's will is published before the new one's CONNACK. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theWillOfTheOldConnectionComesBeforeWhatTheClientSaysElsewhere(boolean isTakenOver) throws Exception {
        try (Peer watcher = Peer.of(4, "will-watcher" + isTakenOver).connect(nodes.port(3))) {
            watcher.subscribe("will-order/" + isTakenOver + "/+", 1);
            for (int i = 0; i < WILLS; i++) {
                String id = "will-order" + isTakenOver + i;
                String topic = "will-order/" + isTakenOver + "/" + i;
                Peer old = Peer.of(4, id).will(topic, "offline", i % 2, true).connect(nodes.port(1 + i % 3));
                if (!isTakenOver) {
                    old.close();
                }
                try (Peer back = Peer.of(4, id).connect(nodes.port(1 + (i + 1) % 3))) {
                    back.retain(topic, 1, "online");
                    assertThat(watcher.take().text()).isEqualTo("offline");
                    assertThat(watcher.take().text()).isEqualTo("online");
                }
                old.close();
            }
            try (Peer later = Peer.of(4, "will-later" + isTakenOver).connect(nodes.port(2))) {
                later.subscribe("will-order/" + isTakenOver + "/+", 1);
                for (int i = 0; i < WILLS; i++) {
                    assertThat(later.take().text()).isEqualTo("online");
                }
            }
        }
    }

    /** [MQTT-3.14.4-3]: though the other node may have claimed the client before the log hears of the DISCONNECT. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noWillComesAfterADisconnectThoughTheClientIsBackElsewhereAtOnce(boolean isClean) throws Exception {
        try (Peer watcher = Peer.of(4, "calm-watcher" + isClean).connect(nodes.port(3))) {
            watcher.subscribe("calm/" + isClean, 1);
            for (int i = 0; i < WILLS; i++) {
                Peer.Setup setup = Peer.of(4, "calm" + isClean + i);
                Peer old = (isClean ? setup : setup.resume())
                        .will("calm/" + isClean, "offline", 1, false)
                        .connect(nodes.port(1 + i % 3));
                old.raw().send(new byte[] {(byte) 0xE0, 0});
                Peer.Setup again = Peer.of(4, "calm" + isClean + i);
                try (Peer back = (isClean ? again : again.resume()).connect(nodes.port(1 + (i + 1) % 3))) {
                    back.publish("calm/" + isClean, 1, "here");
                    assertThat(watcher.take().text()).isEqualTo("here");
                }
                old.close();
            }
        }
    }

    @Test
    void aSharedGroupIsServedByMembersOfAllNodes() throws Exception {
        List<Client> members = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            Client member = Client.clean("member" + i, nodes.port(i));
            member.subscribe("$share/g/work/#", 1);
            members.add(member);
        }
        try (Client publisher = Client.clean("work-p", nodes.port(2))) {
            for (int i = 0; i < 90; i++) {
                publisher.publish("work/t", "" + i, 1);
            }
        }
        List<String> all = new ArrayList<>();
        for (Client member : members) {
            List<String> share = member.rest();
            assertThat(share).as("each member has its share").hasSizeGreaterThan(10);
            all.addAll(share);
            member.close();
        }
        assertThat(all).hasSize(90).doesNotHaveDuplicates();
    }

    @Test
    void retainedMessagesAreOnEveryNodeAndSoAreTheirDeletions() throws Exception {
        try (Client publisher = Client.clean("retain-p", nodes.port(1))) {
            publisher.retain("kept/a", "1").retain("kept/b", "2").retain("kept/a", "3");
            for (int node = 1; node <= 3; node++) {
                try (Client reader = Client.clean("retain-r", nodes.port(node))) {
                    reader.subscribe("kept/#", 1);
                    assertThat(reader.next(2)).containsExactlyInAnyOrder("kept/a=3", "kept/b=2");
                }
            }
            publisher.retain("kept/a", "");
            try (Client reader = Client.clean("retain-r", nodes.port(3))) {
                reader.subscribe("kept/#", 1);
                assertThat(reader.next()).isEqualTo("kept/b=2");
                assertThat(reader.rest()).isEmpty();
            }
        }
    }

    @Test
    void allNodesKnowTheSameRoutes() throws Exception {
        try (Client one = Client.durable("r1", nodes.port(1));
                Client two = Client.clean("r2", nodes.port(2));
                Client three = Client.clean("r3", nodes.port(3))) {
            one.subscribe("known/+/b", 1);
            two.subscribe("known/#", 0);
            three.subscribe("$share/g/known/b", 2);
            String expected = "known/# -> r2 (node2) as known/#, QoS 0, online\n"
                    + "known/+/b -> r1 (node1) as known/+/b, QoS 1, online\n"
                    + "known/b -> r3 (node3) as $share/g/known/b, QoS 2, online\n";
            for (int node = 1; node <= 3; node++) {
                Console console = Console.of(nodes.node(node));
                assertThat(console.get("/status-rmqtt-routes.txt").body()).contains(expected);
                assertThat(console.get("/rmqtt-topic-tree?prefix=known").body())
                        .containsSubsequence(
                                "└─ #", "r2 (node2)", "└─ +", "r1 (node1)", "r3 (node3, as $share/g/known/b)");
                assertThat(console.get("/status-rmqtt-cluster.txt").body())
                        .contains("node " + node + " is a member")
                        .contains("nodes up: [1, 2, 3]")
                        .contains("level 8");
            }
        }
    }

    @Test
    void aSubscriberIsFoundByEveryNodeRightAfterSubAck() throws Exception {
        try (Client subscriber = Client.clean("ack-s", nodes.port(1));
                Client publisher = Client.clean("ack-p", nodes.port(3))) {
            for (int i = 0; i < 7 * WILLS; i++) {
                subscriber.subscribe("ack/" + i, 0);
                publisher.publish("ack/" + i, "x", 1);
                assertThat(subscriber.next()).isEqualTo("ack/" + i + "=x");
            }
        }
    }

    /** Starts the message storage of a node, and waits until a subscriber on node 1 gets its messages. */
    private static void startMessageStorage(int node) throws Exception {
        nodes.node(node).plugin("rmqtt-message-storage", "");
        nodes.node(node).edit("\"rmqtt-cluster-raft\"]", "\"rmqtt-cluster-raft\", \"rmqtt-message-storage\"]");
        try (Client publisher = Client.clean("probe-p", nodes.port(node));
                Client subscriber = Client.clean("probe-s", nodes.port(1))) {
            Await.until("the messages of node " + node + " are stored", () -> {
                String topic = "probe/" + System.nanoTime();
                publisher.publish(topic, "", 1);
                subscriber.subscribe(topic, 1);
                return subscriber.rest().contains(topic + "=");
            });
        }
    }

    /** Each node is probed while the later ones do not run the plug-in. It stays on for the remaining tests. */
    @Test
    @Order(Order.DEFAULT + 1)
    void aLateSubscriberGetsTheStoredMessagesOfAllNodesOnce() throws Exception {
        for (int node = 1; node <= 3; node++) {
            startMessageStorage(node);
        }
        try (Client one = Client.clean("stored-1", nodes.port(1));
                Client two = Client.clean("stored-2", nodes.port(2));
                Client three = Client.clean("stored-3", nodes.port(3))) {
            one.publish("stored/1", "early", 1);
            two.publish("stored/2", "early", 2);
            three.publish("stored/3", "early", 1);
            try (Peer late = Peer.of(5, "late").resume().connect(nodes.port(1))) {
                late.subscribe(Props.none(), 1, "stored/2", "stored/+");
                assertThat(take(late, 3))
                        .containsExactlyInAnyOrder("stored/1=early", "stored/2=early", "stored/3=early");
                late.expectNothing();
            }
            try (Peer moved = Peer.of(5, "late").resume().connect(nodes.port(2))) {
                one.publish("stored/1", "live", 1);
                two.publish("stored/2", "live", 1);
                three.publish("stored/3", "live", 1);
                assertThat(take(moved, 3)).allMatch(message -> message.endsWith("=live"));
                three.publish("stored/3", "unacknowledged", 1);
                assertThat(moved.receive().text()).isEqualTo("unacknowledged");
                moved.ping();
            }
            one.publish("stored/1", "offline", 1);
            try (Peer fresh = Peer.of(5, "late").connect(nodes.port(3))) {
                fresh.subscribe("stored/#", 1);
                assertThat(take(fresh, 2)).containsExactlyInAnyOrder("stored/3=unacknowledged", "stored/1=offline");
                fresh.expectNothing();
            }

            one.subscribe("$share/g/stored/3", 1);
            assertThat(one.next(3)).containsExactly("stored/3=early", "stored/3=live", "stored/3=unacknowledged");
            assertThat(three.publish("stored/3", "for the group", 1).rest()).isEmpty();
            assertThat(one.next()).isEqualTo("stored/3=for the group");
            two.subscribe("$share/g/stored/3", 1);
            assertThat(two.rest()).isEmpty();
        }
    }

    private static List<String> take(Peer peer, int count) throws Exception {
        List<String> messages = new ArrayList<>();
        while (messages.size() < count) {
            Peer.Delivery next = peer.take();
            messages.add(next.topic() + "=" + next.text());
        }
        return messages;
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void storedMessagesOfAnotherNodeJoinTheLiveOnesWithoutGapOrDuplicate() throws Exception {
        List<String> sent =
                IntStream.range(0, 1000).mapToObj(i -> "joined=" + i).toList();
        List<Client> subscribers = new ArrayList<>();
        try (Client publisher = Client.clean("joined-p", nodes.port(2))) {
            for (int i = 0; i < 5; i++) {
                subscribers.add(Client.clean("joined-" + i, nodes.port(i % 2 == 0 ? 1 : 3)));
            }
            for (int i = 0; i < sent.size(); i++) {
                publisher.send("joined", "" + i, 1, false);
                if (i % 200 == 100) {
                    subscribers.get(i / 200).subscribe("joined", 1);
                }
            }
            for (Client subscriber : subscribers) {
                assertThat(subscriber.next(sent.size())).isEqualTo(sent);
                assertThat(subscriber.rest()).isEmpty();
            }
        } finally {
            subscribers.forEach(Client::close);
        }
    }

    private static void reconfigure(int node, String key, String tomlValue) throws Exception {
        nodes.change(node, key, tomlValue);
        nodes.await(node, "Configuration reloaded after a file change");
    }

    /** This test and the next run last, because they kill nodes. */
    @Test
    @Order(Order.DEFAULT + 3)
    void aTimeoutThatIsLoweredAtRunTimeTriggersAFailover() throws Exception {
        try (Client publisher = Client.clean("failover-p", nodes.port(1));
                Client subscriber = Client.durable("failover-s", nodes.port(3))) {
            subscriber.subscribe("failover", 1);
            subscriber.disconnect();
            publisher.publish("failover", "before", 1);
            reconfigure(1, "node_down_timeout", "\"3s\"");
            reconfigure(2, "node_down_timeout", "\"3s\"");

            nodes.kill(3);
            nodes.awaitAny("Node 3 is declared down", 1, 2);
            publisher.publish("failover", "after", 1);

            try (Client resumed = Client.durable("failover-s", nodes.port(2))) {
                assertThat(resumed.sessionPresent()).isTrue();
                assertThat(resumed.next(2)).containsExactly("failover=before", "failover=after");
            }
            assertThat(publisher.stayedConnected()).isTrue();
        }
    }

    @Test
    @Order(Order.DEFAULT + 4)
    void aChangedIsolationPolicyAppliesToConnectedClients() throws Exception {
        try (Client client = Client.clean("isolated", nodes.port(1))) {
            nodes.key(1, "node_down_timeout", "\"3s\"");
            reconfigure(1, "on_isolation", "\"close\"");
            nodes.node(2).close();
            nodes.node(3).close();
            client.awaitDisconnected();
        }
    }
}
