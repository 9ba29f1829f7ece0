package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.io.UncheckedIOException;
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
import org.rmqtt.core.journal.Passage;
import org.rmqtt.core.recovery.JournalBinding;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.core.state.BrokerState;
import org.rmqtt.core.state.Command;
import org.rmqtt.core.state.Command.NodeRef;
import org.rmqtt.core.state.CommandReply;

/** What a process before this one has left in the journal of a node. */
class EarlierProcessTest {
    private final MemoryJournal journal = new MemoryJournal(Runnable::run);

    private static void use(TestNode node, MemoryJournal journal) {
        try {
            node.keeper.use(journal);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long connect(TestNode node, String client, Will will) {
        node.open(client);
        Function<NodeRef, Command> claim = self -> new Command.Claim(
                self, client, 1, false, BrokerState.NEVER_EXPIRES, will, 100, System.currentTimeMillis());
        return ((CommandReply.Claimed) node.submit(claim).join()).epoch();
    }

    private static CompletableFuture<CommandReply> subscribe(TestNode node, String client, long epoch, String filter) {
        List<Command.Filter> filters = List.of(
                new Command.Filter(TopicFilter.parse(filter).orElseThrow(), SubscriptionOptions.of(QoS.AT_LEAST_ONCE)));
        return node.submit(self -> new Command.Subscribe(self, client, epoch, 1, filters, false));
    }

    /** The journal of a node that was alone with these clients, which were connected and subscribed to {@code t}. */
    private MemoryJournal leftBy(String... clients) {
        try (TestNode node = new TestNode(3)) {
            use(node, journal);
            for (String client : clients) {
                subscribe(node, client, connect(node, client, null), "t").join();
            }
            journal.write();
            return journal.crash();
        }
    }

    @Test
    void itsSessionsGetMessagesAgainAndItsWills() {
        Will will = new Will("t", "will".getBytes(), QoS.AT_LEAST_ONCE, false, 0, MessageProperties.NONE);
        MemoryJournal left;
        try (TestNode before = new TestNode(1)) {
            use(before, journal);
            subscribe(before, "a", connect(before, "a", null), "t").join();
            connect(before, "dies", will);
            journal.write();
            left = journal.crash();
        }
        try (TestNode after = new TestNode(1)) {
            use(after, left);
            assertThat(after.has("a")).isTrue();
            after.route(TestCluster.message("new"));
            List<String> held = new ArrayList<>();
            until("the will is published", () -> {
                held.addAll(after.take("a"));
                return held.size() >= 2;
            });
            assertThat(held).containsExactlyInAnyOrder("will", "new");
        }
    }

    /** Copies of inboxes are in it, and other nodes forget those of a node that has another one. */
    @Test
    void itsStoreHasTheNumberThatItHad() {
        try (TestNode before = new TestNode(1);
                TestNode after = new TestNode(1)) {
            useForCopies(before, journal);
            long number = before.cluster.copies().number();
            journal.write();
            useForCopies(after, journal.crash());
            assertThat(after.cluster.copies().number()).isEqualTo(number);
        }
    }

    private static void useForCopies(TestNode node, MemoryJournal journal) {
        try {
            new JournalBinding(
                            List.of(new KeptInboxCopies(node.cluster.copies(), () -> {}, () -> false)), new Passage())
                    .use(journal);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aSubscriptionIsConfirmedWhenItIsKept() {
        MemoryJournal slow = new MemoryJournal();
        try (TestNode node = new TestNode(1)) {
            use(node, slow);
            CompletableFuture<CommandReply> confirmed = subscribe(node, "a", connect(node, "a", null), "t");
            assertThat(confirmed).isNotDone();
            slow.write();
            assertThat(confirmed).isCompletedWithValueMatching(CommandReply.Subscribed.class::isInstance);
        }
    }

    @Test
    void aSessionThatTheClusterWentOnWithIsNotMergedWithWhatWasLeft() {
        MemoryJournal left = leftBy("known", "unknown", "back");
        try (TestCluster nodes = new TestCluster(3)) {
            nodes.connect("known", 1);
            nodes.connect("back", 1);
            nodes.restart(3, node -> {
                use(node, left);
                connect(node, "back", null);
                node.route(TestCluster.message("while alone"));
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
            left.write();
            assertThat(left.kept()).isEmpty();
        }
    }
}
