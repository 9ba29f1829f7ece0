package org.rmqtt.core.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.packet.Will;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;

/** What a process before this one has left in the journal of a node. */
class EarlierProcessTest {
    private final TestCluster nodes = new TestCluster(3);
    private final TestDisk journal = nodes.newDisk();

    /** A standalone process with a journal. */
    private TestNode start(long id, TestDisk disk) {
        TestNode node = new TestNode(nodes.scheduler, id);
        node.use(disk);
        return node;
    }

    /** Kills a process after a write, and returns what the next one finds. */
    private TestDisk crash(TestNode node) {
        journal.sync();
        node.process.kill();
        return journal.crash();
    }

    private static long connect(TestNode node, String client, Will will) {
        node.open(client);
        Function<NodeRef, Command> claim = self -> new Command.Claim(
                self, client, 1, false, BrokerState.NEVER_EXPIRES, will, 100, node.process.currentTimeMillis());
        return ((CommandReply.Claimed) node.await(node.submit(claim))).epoch();
    }

    private static CompletableFuture<CommandReply> subscribe(TestNode node, String client, long epoch, String filter) {
        List<Command.Filter> filters = List.of(
                new Command.Filter(TopicFilter.parse(filter).orElseThrow(), SubscriptionOptions.of(QoS.AT_LEAST_ONCE)));
        return node.submit(self -> new Command.Subscribe(self, client, epoch, 1, filters, false));
    }

    /** The journal of a node that was alone with these clients, which were connected and subscribed to {@code t}. */
    private TestDisk leftBy(String... clients) {
        TestNode node = start(3, journal);
        for (String client : clients) {
            node.await(subscribe(node, client, connect(node, client, null), "t"));
        }
        return crash(node);
    }

    @Test
    void itsSessionsGetMessagesAgainAndItsWills() {
        Will will = new Will("t", "will".getBytes(UTF_8), QoS.AT_LEAST_ONCE, false, 0, MessageProperties.NONE);
        TestNode before = start(1, journal);
        before.await(subscribe(before, "a", connect(before, "a", null), "t"));
        connect(before, "dies", will);

        TestNode after = start(1, crash(before));
        assertThat(after.has("a")).isTrue();
        after.publish(TestCluster.message("new"));
        List<String> held = new ArrayList<>();
        nodes.until("the will is published", () -> {
            held.addAll(after.take("a"));
            return held.size() >= 2;
        });
        assertThat(held).containsExactlyInAnyOrder("will", "new");
    }

    /** Copies of inboxes are in it, and other nodes forget those of a node that has another one. */
    @Test
    void itsStoreHasTheNumberThatItHad() {
        nodes.restart(1, fresh -> fresh.use(journal));
        nodes.hop();
        long number = nodes.node(1).cluster.replicas().identity().announce();
        TestNode after = start(1, crash(nodes.node(1)));
        assertThat(after.cluster.replicas().identity().announce()).isEqualTo(number);
    }

    @Test
    void aSubscriptionIsConfirmedWhenItIsKept() {
        TestNode node = start(1, journal);
        long epoch = connect(node, "a", null);
        journal.setStalled(true);
        CompletableFuture<CommandReply> confirmed = subscribe(node, "a", epoch, "t");
        nodes.scheduler.runFor(1000);
        assertThat(confirmed).isNotDone();
        journal.setStalled(false);
        assertThat(nodes.await(confirmed)).isInstanceOf(CommandReply.Subscribed.class);
    }

    @Test
    void aSessionThatTheClusterWentOnWithIsNotMergedWithWhatWasLeft() {
        TestDisk left = leftBy("known", "unknown", "back");

        nodes.connect("known", 1);
        nodes.connect("back", 1);
        nodes.restart(3, node -> {
            node.use(left);
            connect(node, "back", null);
            node.publish(TestCluster.message("while alone"));
            node.settle();
        });
        nodes.hop();
        assertThat(nodes.client("known").owner().id()).isEqualTo(1);
        assertThat(nodes.client("unknown").owner().id()).isEqualTo(3);
        assertThat(nodes.client("back").owner().id()).isEqualTo(3);
        assertThat(nodes.node(3).has("known")).isFalse();
        nodes.route("in the cluster");
        nodes.awaitHeld("known", 1, "in the cluster");
        nodes.awaitHeld("unknown", 3, "while alone", "in the cluster");
        nodes.until("the records of the standalone sessions are dropped", () -> left.records().stream()
                .noneMatch(record -> record.hasClient()
                        || record.hasSubscription()
                        || record.getCopy().getOwnerSession() != 0));
    }
}
