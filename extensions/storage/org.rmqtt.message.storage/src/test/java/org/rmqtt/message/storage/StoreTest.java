package org.rmqtt.message.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.api.backlog.MessageStore.Subscribed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.session.storage.disk.DiskFolder;
import org.rmqtt.session.storage.disk.DiskJournal;
import org.rmqtt.topic.tree.TopicTrees;

/** Who subscribes later gets what was published before, once. */
class StoreTest {
    private static final int MANY = 1000;

    private Store store = new Store(new Bounds(1 << 20, MANY, MANY, 60_000), Archive.none(), () -> {});
    private long moment;
    private long number;

    @BeforeEach
    void begin() {
        store.use(new TopicTrees());
    }

    @AfterEach
    void end() {
        store.close();
    }

    private static TopicFilter filter(String text) {
        return TopicFilter.parse(text).orElseThrow();
    }

    private void publish(String topic, String payload) {
        publish(topic, payload, System.currentTimeMillis());
    }

    private void publish(String topic, String payload, long createdMillis) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "publisher of " + topic, null, null);
        store.routed(
                new Message(
                        topic,
                        payload.getBytes(UTF_8),
                        QoS.AT_LEAST_ONCE,
                        false,
                        MessageProperties.NONE,
                        origin,
                        createdMillis,
                        ++number),
                moment);
    }

    private List<String> subscribe(String client, String filter) throws Exception {
        return subscribe(client, filter, true, MANY);
    }

    private List<String> subscribe(String client, String filter, boolean isNew, int most) throws Exception {
        return store
                .subscribed(new Subscribed(client, "session", filter(filter), isNew, ++moment, most))
                .toCompletableFuture()
                .get(1, TimeUnit.MINUTES)
                .stream()
                .map(message -> new String(message.payload(), UTF_8))
                .toList();
    }

    @Test
    void givesInOrderWhatMatches() throws Exception {
        publish("a/1", "one");
        publish("b", "two");
        publish("a/2", "three");
        publish("a/1", "four");
        assertThat(subscribe("c1", "a/+")).containsExactly("one", "three", "four");
        assertThat(subscribe("c2", "#")).containsExactly("one", "two", "three", "four");
        assertThat(subscribe("c3", "a/1")).containsExactly("one", "four");
        assertThat(subscribe("c4", "none")).isEmpty();
    }

    /** Replaces the store by one whose thread has not started, so that its tasks pile up. */
    private void holdTasks() {
        store.close();
        store = new Store(new Bounds(64 << 20, 10 * MANY, MANY, 60_000), Archive.none(), () -> {});
    }

    @Test
    void aFloodLosesOnlyItsOwnMessages() throws Exception {
        holdTasks();
        IntStream.range(0, 2 * MANY).forEach(i -> publish("heavy", "x"));
        publish("light", "one");
        begin();
        assertThat(subscribe("c", "light")).containsExactly("one");
        assertThat(store.counters()).containsEntry("message.storage.dropped.queue.full", (long) MANY);
    }

    @Test
    void clientsTakeTurnsWithTheirSearches() {
        holdTasks();
        List<String> answered = new CopyOnWriteArrayList<>();
        for (int i = 0; i <= 100; i++) {
            String client = i < 100 ? "greedy" : "modest";
            store.subscribed(new Subscribed(client, "session", filter("+/" + i), true, ++moment, MANY))
                    .thenRun(() -> answered.add(client));
        }
        begin();
        store.close();
        assertThat(answered).hasSize(101).startsWith("greedy", "modest");
    }

    @Test
    void messagesSurviveAChangeOfTheIndex() throws Exception {
        publish("a/1", "one");
        publish("a/1", "two");
        store.use(new TopicTrees());
        publish("a/2", "three");
        assertThat(subscribe("c", "a/+")).containsExactly("one", "two", "three");
    }

    @Test
    void givesNothingTwice() throws Exception {
        publish("a/1", "one");
        assertThat(subscribe("c", "a/1")).containsExactly("one");
        publish("a/1", "live");
        publish("a/2", "two");
        assertThat(subscribe("c", "a/+")).containsExactly("two");
        store.unsubscribed("c", "session", filter("a/1"));
        store.unsubscribed("c", "session", filter("a/+"));
        publish("a/1", "three");
        assertThat(subscribe("c", "#")).containsExactly("three");
        assertThat(subscribe("other", "#")).containsExactly("one", "live", "two", "three");
    }

    @Test
    void remembersWhatAClientHadBeforeItsSessionEnded() throws Exception {
        publish("t", "one");
        assertThat(subscribe("c", "t")).containsExactly("one");
        store.ended("c", "session", Set.of());
        publish("t", "two");
        assertThat(subscribe("c", "t")).containsExactly("two");
    }

    /** As a client whose connection was dead before anybody knew. */
    @Test
    void givesAgainWhatDidNotReachTheClient() throws Exception {
        assertThat(subscribe("c", "t")).isEmpty();
        publish("t", "one");
        publish("t", "two");
        store.ended("c", "session", Set.of(2L));
        assertThat(subscribe("c", "#")).containsExactly("two");
        store.ended("c", "session", Set.of());
        assertThat(subscribe("c", "t")).isEmpty();
    }

    @Test
    void givesEverythingAgainToAClientThatHasMissedTooManyMessagesToList() throws Exception {
        assertThat(subscribe("c", "t")).isEmpty();
        publish("t", "one");
        store.ended(
                "c",
                "session",
                LongStream.range(100, 100 + MessageStore.MAX_MISSED).boxed().collect(Collectors.toSet()));
        assertThat(subscribe("c", "t")).containsExactly("one");
    }

    /** The end of a session may be told after its successor has subscribed. */
    @Test
    void waitsForTheEndOfTheSessionBefore() throws Exception {
        publish("t", "one");
        assertThat(subscribe("c", "t")).containsExactly("one");
        publish("t", "two");
        var answer = store.subscribed(new Subscribed("c", "next session", filter("t"), true, ++moment, MANY))
                .toCompletableFuture();
        assertThat(subscribe("other", "t")).containsExactly("one", "two");
        assertThat(answer).isNotDone();
        store.ended("c", "session", Set.of(2L));
        assertThat(answer.get(1, TimeUnit.MINUTES)).extracting(Message::number).containsExactly(2L);
    }

    @Test
    void givesNothingForASubscriptionThatWasThere() throws Exception {
        publish("t", "one");
        assertThat(subscribe("c", "t", false, MANY)).isEmpty();
        store.ended("c", "session", Set.of());
        publish("t", "two");
        assertThat(subscribe("c", "t")).containsExactly("two");
    }

    /** A message that was routed after the subscription comes to the client by itself. */
    @Test
    void leavesOutWhatComesByItself() throws Exception {
        publish("t", "before");
        moment += 2;
        publish("t", "after");
        moment -= 2;
        assertThat(subscribe("c", "t")).containsExactly("before");
    }

    @Test
    void theMembersOfASharedGroupCountAsOne() throws Exception {
        publish("t", "one");
        assertThat(subscribe("c1", "$share/g/t")).containsExactly("one");
        assertThat(subscribe("c2", "$share/g/t")).isEmpty();
        assertThat(subscribe("c3", "$share/h/t")).containsExactly("one");
        assertThat(subscribe("c1", "t")).containsExactly("one");
        store.ended("c1", "session", Set.of());
        publish("t", "two");
        assertThat(subscribe("c1", "$share/g/t")).isEmpty();
        store.ended("c1", "session", Set.of());
        store.ended("c2", "session", Set.of());
        publish("t", "three");
        assertThat(subscribe("c4", "$share/g/t")).containsExactly("three");
    }

    /** The order of the journal says what a client had before it left. */
    @Test
    void knowsAfterARestartWhatWasThereAndWhoHadIt(@TempDir Path folder) throws Exception {
        restart(folder);
        publish("t", "one");
        assertThat(subscribe("left", "t")).containsExactly("one");
        assertThat(subscribe("stayed", "t")).containsExactly("one");
        assertThat(subscribe("member", "$share/g/t")).containsExactly("one");
        store.ended("left", "session", Set.of());
        publish("t", "two");
        restart(folder);
        publish("t", "three");
        assertThat(subscribe("left", "t")).containsExactly("two", "three");
        assertThat(subscribe("stayed", "t")).containsExactly("three");
        assertThat(subscribe("member", "$share/g/t")).containsExactly("three");
        assertThat(subscribe("new", "t")).containsExactly("one", "two", "three");
    }

    private void restart(Path folder) {
        store.close();
        CompletableFuture<Void> ready = new CompletableFuture<>();
        store = new Store(
                new Bounds(1 << 20, MANY, MANY, 60_000),
                new Archive(new DiskJournal(() -> new DiskFolder(folder), 1 << 20, 0)),
                () -> ready.complete(null));
        // who is told must know the store by then
        assertThat(ready).isNotDone();
        store.use(new TopicTrees());
        ready.orTimeout(1, TimeUnit.MINUTES).join();
    }

    @Test
    void keepsNothingBeyondItsLifetime() throws Exception {
        publish("t", "old", System.currentTimeMillis() - 60_000);
        publish("t", "young");
        assertThat(subscribe("c", "t")).containsExactly("young");
        assertThat(store.counters()).containsEntry("message.storage.expired", 1L);
    }

    @Test
    void givesTheNewestIfThereIsNoRoomForAll() throws Exception {
        for (int i = 0; i < 10; i++) {
            publish("t/" + i % 3, "" + i);
        }
        assertThat(subscribe("c", "t/#", true, 4)).containsExactly("6", "7", "8", "9");
        assertThat(subscribe("d", "t/#", true, 0)).isEmpty();
    }

    @Test
    void dropsWhatEndsFirstWhenItIsFull() throws Exception {
        long now = System.currentTimeMillis();
        publish("t", "ends first", now - 10_000);
        for (int i = 0; i < MANY; i++) {
            // the queue takes as many as the store does
            publish("t", "" + i, now);
            subscribe("nobody", "none", false, 0);
        }
        assertThat(subscribe("c", "t", true, 2 * MANY)).hasSize(MANY).startsWith("0");
        assertThat(store.counters()).containsEntry("message.storage.displaced", 1L);
    }
}
