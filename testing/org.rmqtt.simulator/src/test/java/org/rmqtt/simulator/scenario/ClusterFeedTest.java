package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.feed.FeedState;
import org.rmqtt.api.feed.Publisher;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.state.Command;

/** A feed that several nodes of a cluster have opened. */
class ClusterFeedTest extends ClusterScenario {
    private static final FeedSettings WINDOW_OF_FIVE =
            new FeedSettings("f", Set.of("t"), Set.of(), 5, 100_000, 1000, Duration.ofDays(1), false);

    private final Queue<Feed.Batch> batches = new ArrayDeque<>();

    private Feed openPaused(long node, FeedSettings settings) {
        Feed feed = runtime(node).feed(settings, batches::add);
        feed.setPaused(true);
        await(feed.ready());
        settle();
        return feed;
    }

    private Feed.Batch nextBatch() {
        until("a batch arrives", () -> !batches.isEmpty());
        return batches.remove();
    }

    @Seeded
    void anotherNodeContinuesAtTheCursor(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        Feed first = openPaused(1, WINDOW_OF_FIVE);
        Feed second = openPaused(2, WINDOW_OF_FIVE);
        try (Publisher publisher = runtime(1).publisher("p")) {
            IntStream.range(0, 10)
                    .mapToObj(i -> publisher.publish(message(Origin.Kind.BRIDGE, 1, "" + i, QoS.EXACTLY_ONCE)))
                    .toList()
                    .forEach(this::await);
        }
        first.setPaused(false);
        Feed.Batch batch = nextBatch();
        assertThat(batch.messages()).hasSize(5).allMatch(message -> message.qos() == QoS.EXACTLY_ONCE);
        assertThat(second.isHere()).isFalse();

        batch.acknowledge(3);
        assertThat(nextBatch().messages()).hasSize(3);
        first.close();

        second.setPaused(false);
        List<String> read = new ArrayList<>();
        while (read.size() < 7) {
            Feed.Batch next = nextBatch();
            next.messages().forEach(message -> read.add(SimClient.text(message.payload())));
            next.acknowledge();
        }
        assertThat(read).containsExactly("3", "4", "5", "6", "7", "8", "9");
        until(
                "the queue is empty",
                () -> second.queue().messages() == 0 && second.queue().bytes() == 0);
        settle();
        assertThat(batches).isEmpty();
        assertThat(batch.isWithdrawn()).isTrue();
    }

    @Seeded
    void appendedMessagesSurviveTheLossOfTheReadingNode(long seed) {
        SimCluster cluster = create(seed, SimCluster.Settings.of(3)).start();
        openPaused(1, FeedSettings.of("f"));
        Feed feed = openPaused(2, FeedSettings.of("f"));
        List<String> texts = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
        try (Publisher publisher = runtime(2).publisher("p")) {
            for (String text : texts) {
                CompletionStage<Void> stored =
                        publisher.append(feed, message(Origin.Kind.SYSTEM, 2, text, QoS.AT_MOST_ONCE));
                if (text.equals("10")) {
                    cluster.node(1).kill();
                }
                await(stored);
            }
        }

        feed.setPaused(false);
        List<String> read = new ArrayList<>();
        while (read.size() < texts.size()) {
            nextBatch().messages().forEach(message -> read.add(SimClient.text(message.payload())));
        }
        assertThat(read).isEqualTo(texts);
    }

    @Seeded
    void aNodeThatIsLeavingDoesNotReplaceTheCommonQueueWithItsOwn(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        openPaused(1, FeedSettings.of("f", "t"));
        // its first step waits for the applier, while its commands still reach the log
        SimExecutor applier = cluster.node(1).applier();
        applier.setStalled(true);
        cluster.scheduler().afterMillis(600, () -> applier.setStalled(false));
        List<Command> committed = new ArrayList<>();
        cluster.log().onCommit(committed::add);

        cluster.node(1).stopPlugin();
        settle();

        assertThat(committed)
                .hasAtLeastOneElementOfType(Command.NodeLeft.class)
                .doesNotHaveAnyElementsOfTypes(Command.Claim.class, Command.Unsubscribe.class);
    }

    @Seeded
    void theCommittedStateOfAReaderSurvivesTheLossOfItsNode(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        FeedState state = openPaused(1, FeedSettings.of("f")).state().orElseThrow();
        Feed next = openPaused(2, FeedSettings.of("f"));
        assertThat(next.state()).isEmpty();
        state.put(1, 10);
        state.put(-2, 20);
        state.put(3, 30);
        state.put(1, 0);
        state.remove(3);
        await(state.commit());

        cluster.node(1).losePower();
        until("node 2 reads the feed", () -> next.state().isPresent());

        FeedState recovered = next.state().orElseThrow();
        assertThat(await(recovered.read())).isEqualTo(Map.of(1L, 0L, -2L, 20L));
        next.close();
        settle();
        CompletionStage<Void> late = recovered.commit();
        settle();
        assertThat(late).isCompletedExceptionally();
    }

    @Seeded
    void aQueueHasAStableClientId(long seed) {
        create(seed, SimCluster.Settings.of(3)).start();
        openPaused(2, FeedSettings.of("a/b", "t"));

        assertThat(await(runtime(1).owner("$rmqtt/feed/0/a/b"))).isEqualTo(2);
        assertThatThrownBy(() -> runtime(2).feed(FeedSettings.of("a/b"), batches::add))
                .isInstanceOf(IllegalStateException.class);
    }
}
