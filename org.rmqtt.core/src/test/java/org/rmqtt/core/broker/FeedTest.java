package org.rmqtt.core.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.feed.Publisher;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;

/** Feeds and publishers on a single node, as a plug-in sees them. */
class FeedTest {
    private final TestBrokers brokers = new TestBrokers(1);
    private final BlockingQueue<Feed.Batch> batches = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        brokers.close();
    }

    private BrokerRuntime node() {
        brokers.broker(1).feeds().begin();
        return new NodeRuntime(brokers.broker(1));
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(1, TimeUnit.MINUTES).join();
    }

    private Feed open(FeedSettings settings, Consumer<Feed.Batch> reader) {
        Feed feed = node().feed(settings, reader);
        feed.setPaused(true);
        await(feed.ready());
        return feed;
    }

    private static Message message(int number, QoS qos) {
        return new Message(
                "t",
                "%09d".formatted(number).getBytes(UTF_8),
                qos,
                false,
                MessageProperties.NONE,
                new Origin(Origin.Kind.BRIDGE, 1, "p", null, null),
                System.currentTimeMillis());
    }

    private void publish(int from, int to, QoS qos) {
        try (Publisher publisher = node().publisher("p")) {
            for (int i = from; i < to; i++) {
                CompletionStage<Void> last = publisher.publish(message(i, qos));
                if (publisher.isBusy() || i == to - 1) {
                    await(last);
                }
            }
        }
    }

    private void expect(Feed feed, int from, int to) throws InterruptedException {
        feed.setPaused(false);
        for (int next = from; next < to; ) {
            Feed.Batch batch = batches.poll(1, TimeUnit.MINUTES);
            for (Message message : batch.messages()) {
                assertThat(Integer.parseInt(new String(message.payload(), UTF_8)))
                        .isEqualTo(next++);
            }
            batch.acknowledge();
        }
        until(
                "the queue is empty",
                () -> feed.queue().messages() == 0 && feed.queue().bytes() == 0);
        assertThat(batches).isEmpty();
    }

    private static FeedSettings bounded(int window, long bytes) {
        return new FeedSettings("f", Set.of("t"), Set.of(), window, 100_000, bytes, Duration.ofDays(1), false);
    }

    @Test
    void aNumberedMessageWaitsUntilItIsRecordedAndIsQueuedOnce() throws InterruptedException {
        Feed feed = open(bounded(10, 1000), batches::add);
        CompletableFuture<Void> recorded = new CompletableFuture<>();
        try (Publisher publisher = node().publisher("p")) {
            for (int i = 0; i < 2; i++) {
                var unused =
                        publisher.publishOnce(message(0, QoS.EXACTLY_ONCE).withNumber(77), Duration.ZERO, recorded);
            }
            CompletionStage<Void> behind = publisher.publish(message(1, QoS.AT_LEAST_ONCE), Duration.ZERO);
            publish(-1, 0, QoS.AT_LEAST_ONCE);
            assertThat(behind).isNotDone();
            recorded.complete(null);
            await(behind);
        }
        expect(feed, -1, 2);
    }

    @Test
    void whatOnlyTheJournalHasCountsInBytesAndComesInOrder() throws InterruptedException {
        Feed feed = open(bounded(1000, 150_000), batches::add);
        publish(0, 30_000, QoS.AT_LEAST_ONCE);
        publish(0, 1, QoS.AT_MOST_ONCE);
        until("the oldest have gone", () -> feed.queue().dropped() == 15_001);
        assertThat(feed.queue().bytes()).isEqualTo(150_000);
        expect(feed, 15_000, 30_000);
    }

    @Test
    void clearingDropsWhatThereIsAndNothingLater() throws InterruptedException {
        Feed feed = open(bounded(5, 1 << 20), batches::add);
        publish(0, 20_000, QoS.AT_LEAST_ONCE);
        feed.setPaused(false);
        Feed.Batch underWay = batches.poll(1, TimeUnit.MINUTES);

        assertThat(await(feed.clear())).isEqualTo(20_000);
        publish(20_000, 20_010, QoS.AT_LEAST_ONCE);

        assertThat(underWay.isWithdrawn()).isTrue();
        expect(feed, 20_000, 20_010);
        assertThat(feed.queue().dropped()).isEqualTo(20_000);
    }

    @Test
    void aMessageThatIsAcknowledgedAheadLeavesTheOthersQueued() throws InterruptedException {
        Feed feed = open(bounded(3, 1 << 20), batches::add);
        publish(0, 5, QoS.AT_LEAST_ONCE);
        feed.setPaused(false);
        batches.poll(1, TimeUnit.MINUTES).acknowledgeOne(1);

        assertThat(batches.poll(1, TimeUnit.MINUTES).messages()).hasSize(1);
        until(
                "one is behind the window",
                () -> feed.queue().messages() == 4 && feed.newest().isPresent());
        assertThat(feed.newest().orElseThrow().payload()).asString(UTF_8).isEqualTo("000000004");

        feed.close();
        open(bounded(5, 1 << 20), batches::add).setPaused(false);
        List<Integer> again = new ArrayList<>();
        while (again.size() < 4) {
            batches.poll(1, TimeUnit.MINUTES)
                    .messages()
                    .forEach(message -> again.add(Integer.parseInt(new String(message.payload(), UTF_8))));
        }
        assertThat(again).containsExactly(0, 2, 3, 4);
    }

    @Test
    void anOpenLeaseDelaysNoneOfMoreMessagesThanThereArePacketIdentifiers() {
        int count = 70_000;
        WorkQueue.Settings settings = new WorkQueue.Settings(
                "q", Optional.of("t"), Optional.empty(), count, 1L << 30, WhenFull.REJECT, 1L << 30);
        AtomicInteger leased = new AtomicInteger();
        WorkQueue queue = node().workQueues()
                .open(
                        settings,
                        leases -> leases.forEach(lease -> {
                            if (leased.incrementAndGet() > 1) {
                                lease.acknowledge();
                            }
                        }));
        await(queue.ready());
        publish(0, count, QoS.AT_LEAST_ONCE);

        queue.setWindow(100);

        until(
                "only the first is left",
                () -> leased.get() == count && queue.queue().messages() == 1);
    }

    @Test
    void anAppendedMessageReachesOnlyItsFeed() throws InterruptedException {
        Feed other = open(FeedSettings.of("other", "#", "$feed/#"), batch -> {});
        Feed feed = open(FeedSettings.of("a/b"), batches::add);
        try (Publisher publisher = node().publisher("p")) {
            await(publisher.append(feed, message(0, QoS.AT_MOST_ONCE)));
            await(publisher.publish(message(1, QoS.AT_LEAST_ONCE)));
        }

        feed.setPaused(false);
        assertThat(batches.poll(1, TimeUnit.MINUTES).messages())
                .extracting(Message::topic)
                .containsExactly(Feed.APPENDED);
        assertThat(await(other.clear())).isOne();
    }

    @Test
    void aReaderThatThrowsGetsTheSameAgain() throws InterruptedException {
        AtomicBoolean hasThrown = new AtomicBoolean();
        Feed feed = open(FeedSettings.of("f", "t"), batch -> {
            if (!hasThrown.getAndSet(true)) {
                throw new StackOverflowError("once");
            }
            batches.add(batch);
        });
        publish(0, 600, QoS.AT_LEAST_ONCE);
        expect(feed, 0, 600);
    }

    @Test
    void aPublisherWaitsForTheDiskAndFailsAsAWholeWhenItIsOverrun() {
        open(FeedSettings.of("f", "t"), batches::add);
        brokers.fillDisk(1);
        Publisher publisher = node().publisher("p");

        List<CompletableFuture<Void>> all = IntStream.range(0, 40_000)
                .mapToObj(i -> publisher.publish(message(i, QoS.AT_LEAST_ONCE)).toCompletableFuture())
                .toList();

        until("all have failed", () -> all.stream().allMatch(CompletableFuture::isCompletedExceptionally));
    }

    @Test
    void theBridgeOfTheManualWorks(@TempDir Path folder) throws Exception {
        String code = Files.readString(Path.of("../docs/reference/plugins.md"))
                .split("A bridge in thirty lines")[1]
                .split("```(java)?")[1];
        Path source = Files.writeString(folder.resolve("FileBridge.java"), code);
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", folder.toString(), source.toString()))
                .isZero();
        Path file = folder.resolve("alarms");
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {folder.toUri().toURL()}, getClass().getClassLoader())) {
            Object bridge = loader.loadClass("com.example.payloadlimit.FileBridge")
                    .getConstructors()[0]
                    .newInstance(node(), Map.of("file", file));
            until(
                    "it has subscribed",
                    () -> await(node().publish(message(0, QoS.AT_LEAST_ONCE).withTopic("alarms/fire"))));
            until("it has written", () -> file.toFile().length() > 0);
            bridge.getClass().getMethod("stop").invoke(bridge);
        }
        assertThat(file).hasContent("alarms/fire");
    }

    @Test
    void theBacklogOfARemovedFeedIsListedAndItsSuccessorInheritsIt() throws InterruptedException {
        Feed removed = open(FeedSettings.of("p/removed", "t"), batch -> {});
        Feed disabled = open(FeedSettings.of("p/disabled", "t"), batch -> {});
        publish(0, 3, QoS.AT_LEAST_ONCE);
        removed.close();
        disabled.close();
        node().retireFeeds("p/", Set.of("disabled"));
        until("it is listed", () -> !await(node().removedFeeds()).isEmpty());
        long listedMillis = System.currentTimeMillis();
        publish(3, 4, QoS.AT_LEAST_ONCE);
        assertThat(await(node().removedFeeds()))
                .singleElement()
                .matches(feed -> feed.name().equals("p/removed") && feed.queue().messages() == 3);

        Feed successor = open(FeedSettings.of("p/removed", "t"), batches::add);
        until("the clock has moved on", () -> System.currentTimeMillis() > listedMillis + 1);
        publish(4, 5, QoS.AT_LEAST_ONCE);
        successor.setPaused(false);
        List<Boolean> inherited = new ArrayList<>();
        while (inherited.size() < 4) {
            Feed.Batch batch = batches.poll(1, TimeUnit.MINUTES);
            IntStream.range(0, batch.messages().size()).forEach(i -> inherited.add(batch.isInherited(i)));
            batch.acknowledge();
        }
        assertThat(inherited).containsExactly(true, true, true, false);
        assertThat(await(node().removedFeeds())).isEmpty();
        assertThat(await(node().deleteFeed("p/removed"))).as("it is open").isZero();
        assertThat(await(node().deleteFeed("p/disabled"))).isGreaterThanOrEqualTo(3);
    }
}
