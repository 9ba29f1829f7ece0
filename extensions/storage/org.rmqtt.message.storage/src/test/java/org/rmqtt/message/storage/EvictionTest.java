package org.rmqtt.message.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.backlog.MessageStore.Subscribed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.session.storage.disk.DiskFolder;
import org.rmqtt.session.storage.disk.DiskJournal;
import org.rmqtt.topic.tree.TopicTrees;

/** Stores 2 MB of messages with 200 KB of memory, on 50 topics in turn. */
class EvictionTest {
    private static final int MEMORY = 200_000;
    private static final int MESSAGES = 200;
    private static final int TOPICS = 50;

    @TempDir
    Path directory;

    private Store store;
    private long moment;

    private void start(Archive archive) {
        store = new Store(new Bounds(1 << 30, 1000, 1000, 0, MEMORY), archive, () -> {});
        store.use(new TopicTrees());
    }

    private void startOnDisk() {
        start(new Archive(new DiskJournal(() -> new DiskFolder(directory), 64 << 20, 0)));
    }

    @AfterEach
    void stop() {
        store.close();
    }

    private void fill() throws Exception {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "publisher", null, null);
        for (int i = 0; i < MESSAGES; i++) {
            byte[] payload = (i + " ".repeat(10_000)).getBytes(UTF_8);
            store.routed(
                    new Message(
                            "t/" + i % TOPICS,
                            payload,
                            QoS.AT_LEAST_ONCE,
                            false,
                            MessageProperties.NONE,
                            origin,
                            1,
                            i + 1),
                    moment);
            // waits for the thread of the store, whose queue is small too
            subscribe("nobody", "none");
        }
    }

    private List<Integer> subscribe(String client, String filter) throws Exception {
        return store
                .subscribed(new Subscribed(
                        client, "session", TopicFilter.parse(filter).orElseThrow(), true, ++moment, 1000))
                .toCompletableFuture()
                .get(1, TimeUnit.MINUTES)
                .stream()
                .map(message -> Integer.valueOf(new String(message.payload(), UTF_8).trim()))
                .toList();
    }

    private void expectAll(String client) throws Exception {
        for (int topic = 0; topic < TOPICS; topic++) {
            assertThat(subscribe(client, "t/" + topic))
                    .containsExactly(topic, topic + TOPICS, topic + 2 * TOPICS, topic + 3 * TOPICS);
        }
        assertThat(store.gauges().get("message.storage.bytes.memory")).isBetween(1L, (long) MEMORY);
        assertThat(store.counters()).containsEntry("message.storage.skipped", 0L);
    }

    @Test
    void allAreDeliveredAlsoAfterARestart() throws Exception {
        startOnDisk();
        fill();
        expectAll("first");

        store.close();
        startOnDisk();

        expectAll("second");
    }

    @Test
    void oneSubscriptionReadsABoundedAmountAndTheRestIsCounted() throws Exception {
        startOnDisk();
        fill();

        List<Integer> newest = subscribe("greedy", "#");

        int skipped = MESSAGES - newest.size();
        assertThat(newest)
                .hasSizeBetween(16, 25)
                .isEqualTo(IntStream.range(skipped, MESSAGES).boxed().toList());
        assertThat(store.counters()).containsEntry("message.storage.skipped", (long) skipped);
    }

    @Test
    void anArchiveThatCannotBeOpenedLeavesAStoreInMemory() throws Exception {
        start(new Archive(new DiskJournal(
                () -> {
                    throw new IOException("the disk is gone");
                },
                64 << 20,
                0)));
        fill();

        assertThat(subscribe("client", "#")).hasSize(19).endsWith(MESSAGES - 1);
    }

    @Test
    void withoutAnArchiveMemoryIsTheLimit() throws Exception {
        start(Archive.none());
        fill();

        assertThat(subscribe("client", "#")).hasSize(19).endsWith(MESSAGES - 1);
        assertThat(store.counters()).containsEntry("message.storage.displaced", MESSAGES - 19L);
    }
}
