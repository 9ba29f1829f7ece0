package org.rmqtt.message.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.backlog.MessageStore.Subscribed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.session.storage.disk.DiskFolder;
import org.rmqtt.session.storage.disk.DiskJournal;

/** A late subscriber gets the stored messages of all nodes, once. */
class ClusterStoreTest {
    private static final long MEMORY = 64 << 20;
    private static final int ROOM = 10_000;

    private final TestNodes nodes = new TestNodes(MEMORY);
    private long number;
    private long nowMillis = 1_000_000;

    @AfterEach
    void close() {
        nodes.close();
    }

    private ClusterStore store(long node) {
        return nodes.node(node).cluster;
    }

    private Message publish(long node, String topic, String text, String... groups) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, node, "publisher", null, null);
        Message message = new Message(
                topic,
                text.getBytes(UTF_8),
                QoS.AT_LEAST_ONCE,
                false,
                MessageProperties.NONE,
                origin,
                ++nowMillis,
                ++number);
        store(node).routed(message, 0, List.of(groups));
        return message;
    }

    /** The session of a client is named like the client. */
    private CompletableFuture<List<Message>> ask(long node, String client, String filter, int most) {
        return store(node)
                .subscribed(
                        new Subscribed(client, client, TopicFilter.parse(filter).orElseThrow(), true, 1, most))
                .toCompletableFuture()
                .orTimeout(1, TimeUnit.MINUTES);
    }

    /** Subscribes, acknowledges all that arrives, and returns it. */
    private List<String> subscribe(long node, String client, String filter) {
        List<Message> messages = ask(node, client, filter, ROOM).join();
        if (!filter.startsWith("$share")) {
            messages.forEach(message -> acknowledge(node, client, message));
        }
        return texts(messages);
    }

    private void acknowledge(long node, String client, Message message) {
        store(node).received(client, client, message);
    }

    private void end(long node, String client) {
        store(node).ended(client, client, Set.of());
        nodes.settle();
    }

    private static List<String> texts(List<Message> messages) {
        return messages.stream()
                .map(message -> new String(message.payload(), UTF_8))
                .toList();
    }

    private long counter(long node, String name) {
        return store(node).counters().get("message.storage." + name);
    }

    @Test
    void deliversTheMessagesOfAllNodesInTheOrderOfTheirCreation() {
        publish(2, "a/1", "one");
        publish(1, "a/2", "two");
        publish(3, "b", "other");
        publish(3, "a/1", "three");
        publish(2, "a/1", "four");

        assertThat(subscribe(1, "c", "a/+")).containsExactly("one", "two", "three", "four");
        assertThat(texts(ask(3, "d", "a/+", 2).join())).containsExactly("three", "four");
        assertThat(counter(1, "incomplete")).isZero();
    }

    @ParameterizedTest(name = "receipts have been sent: {0}")
    @ValueSource(booleans = {false, true})
    void aClientThatChangesNodesGetsOnlyWhatItHasNotAcknowledged(boolean areSent) {
        publish(1, "t", "stored on 1");
        publish(2, "t", "stored on 2");
        assertThat(subscribe(1, "c", "t")).hasSize(2);
        publish(2, "t", "overtaken and never delivered");
        acknowledge(1, "c", publish(2, "t", "live from 2"));
        acknowledge(1, "c", publish(3, "t", "live from 3"));
        end(1, "c");
        publish(3, "t", "while offline");
        for (int i = 0; areSent && i < 100; i++) {
            // until node 1 has forgotten them
            nodes.tick();
        }

        assertThat(subscribe(2, "c", "#")).containsExactly("overtaken and never delivered", "while offline");
        end(2, "c");
        assertThat(subscribe(3, "c", "t")).isEmpty();
        assertThat(counter(1, "receipts.dropped")).isZero();
    }

    @Test
    void aLongBacklogComesInPagesAndContinuesWhereTheClientStopped() {
        List<String> sent =
                IntStream.range(0, 5000).mapToObj(i -> i + " ".repeat(200)).toList();
        sent.forEach(text -> publish(2, "t/" + number % 7, text));

        List<Message> first = ask(1, "c", "t/#", ROOM).join();
        assertThat(texts(first)).isEqualTo(sent);
        assertThat(nodes.answerSizes).allMatch(size -> size <= Store.PAGE_BYTES);
        first.subList(0, 3000).forEach(message -> acknowledge(1, "c", message));
        end(1, "c");
        nodes.tick();
        nodes.stop(1);

        assertThat(subscribe(3, "c", "t/#")).isEqualTo(sent.subList(3000, 5000));
    }

    @Test
    void liveMessagesOfOneFilterDoNotHideTheStoredOnesOfAnother() {
        publish(2, "a/2", "stored");
        assertThat(subscribe(1, "c", "a/1")).isEmpty();
        assertThat(ask(1, "c", "a/+", ROOM).join()).hasSize(1);
        for (int i = 0; i < 2 * ReceiptWindow.MAX_LISTED; i++) {
            acknowledge(1, "c", publish(2, "a/1", "live"));
        }
        end(1, "c");
        nodes.tick();

        assertThat(subscribe(3, "c", "a/+")).containsExactly("stored");
    }

    @Test
    void aSharedGroupGetsEachMessageOnceWhereverItsMembersAre() {
        String group = "$share/g/t";
        publish(1, "t", "one");
        publish(2, "t", "two");
        publish(2, "t", "live", group);

        assertThat(subscribe(3, "first", group)).containsExactly("one", "two");
        assertThat(subscribe(2, "second", group)).isEmpty();
        assertThat(subscribe(1, "third", group)).isEmpty();
        end(2, "second");
        publish(2, "t", "live again", group);
        end(3, "first");
        end(1, "third");
        publish(2, "t", "without members");
        assertThat(subscribe(1, "fourth", group)).containsExactly("without members");
        assertThat(subscribe(1, "first", "$share/h/t")).hasSize(5);
    }

    @Test
    void receiptsSurviveARestartOfAllNodes(@TempDir Path directory) {
        nodes.start(2, MEMORY, archive(directory));
        publish(2, "t", "one");
        assertThat(subscribe(1, "c", "t")).containsExactly("one");
        assertThat(subscribe(1, "member", "$share/g/t")).containsExactly("one");
        acknowledge(1, "c", publish(2, "t", "live", "$share/g/t"));
        publish(2, "t", "missed");
        nodes.start(1, MEMORY, Archive.none());
        nodes.start(2, MEMORY, archive(directory));

        assertThat(subscribe(3, "c", "t")).containsExactly("missed");
        assertThat(subscribe(3, "member", "$share/g/t")).containsExactly("missed");
        assertThat(subscribe(3, "new", "t")).containsExactly("one", "live", "missed");
    }

    private static Archive archive(Path directory) {
        return new Archive(new DiskJournal(() -> new DiskFolder(directory), 1 << 20, 0));
    }

    @Test
    void aNodeWithoutTheHandlerDelaysNobodyAndIsQueriedOnceItHasOne() {
        publish(2, "t", "two");
        publish(3, "t", "three");
        store(3).use(null);

        assertThat(subscribe(1, "c", "t")).containsExactly("two");
        assertThat(counter(1, "incomplete")).isOne();
        store(3).use(nodes.node(3));
        assertThat(subscribe(1, "d", "t")).containsExactly("two", "three");
    }

    @Test
    void anUnresponsiveNodeCostsOneTimeoutAndIsQueriedAgainAfterAProbe() {
        publish(2, "t", "two");
        publish(3, "t", "three");
        nodes.hung.add(3L);
        List<CompletableFuture<List<Message>>> waiting = IntStream.range(0, 3 * Gatherings.MAX_RUNNING)
                .mapToObj(i -> ask(1, "c" + i, "t", ROOM))
                .toList();
        nodes.settle();
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        assertThat(counter(2, "given")).as("concurrent queries").isEqualTo(Gatherings.MAX_RUNNING);

        nodes.node(1).fire(Gathering.PAGE_TIMEOUT_MILLIS);

        assertThat(waiting)
                .allSatisfy(answer -> assertThat(texts(answer.join())).containsExactly("two"));
        assertThat(counter(1, "incomplete")).isEqualTo(waiting.size());
        nodes.hung.clear();
        nodes.tick();
        assertThat(subscribe(1, "later", "t")).containsExactly("two", "three");
    }

    @Test
    void theDeadlineAndTheEndOfThePluginAnswerWithWhatHasArrived() {
        publish(1, "t", "one");
        nodes.hung.add(3L);
        CompletableFuture<List<Message>> first = ask(1, "first", "t", ROOM);
        nodes.settle();
        nodes.node(1).fire(Gathering.DEADLINE_MILLIS);
        assertThat(texts(first.join())).containsExactly("one");

        CompletableFuture<List<Message>> second = ask(1, "second", "t", ROOM);
        nodes.stop(1);
        assertThat(texts(second.join())).containsExactly("one");
    }

    @Test
    void aSubscriptionGetsTheNewestMessagesThatFitIntoMemory() {
        nodes.start(1, 4 << 20, Archive.none());
        for (int i = 0; i < 40; i++) {
            publish(2, "t", i + " ".repeat(100_000));
        }

        assertThat(subscribe(1, "c", "t")).map(String::trim).hasSize(12).endsWith("39");
        assertThat(counter(1, "incomplete")).isOne();
        assertThat(subscribe(1, "d", "t")).as("the memory is free again").hasSize(12);
    }

    @Test
    void receiptsAreBoundedOnBothNodes() {
        nodes.start(1, 1 << 20, Archive.none());
        nodes.start(2, 1 << 19, Archive.none());
        Message message = publish(2, "t", "one");
        for (int i = 0; i < 1000; i++) {
            acknowledge(1, "c" + i, message);
        }
        nodes.tick();

        assertThat(counter(1, "receipts.dropped")).isBetween(500L, 900L);
        assertThat(counter(2, "receipts.dropped")).isBetween(50L, 200L);
    }

    @Test
    void aDrainMovesTheMessagesAndWhoHasReceivedThem(@TempDir Path directory) {
        nodes.start(1, MEMORY, archive(directory.resolve("1")));
        nodes.start(2, MEMORY, archive(directory.resolve("2")));
        publish(1, "t", "one" + " ".repeat(Store.PAGE_BYTES));
        subscribe(1, "local", "t");
        subscribe(3, "remote", "t");
        subscribe(1, "member", "$share/g/t");
        end(1, "local");
        end(3, "remote");
        end(1, "member");
        nodes.tick();
        publish(1, "t", "two");
        publish(2, "t", "three");

        store(1).drain().toCompletableFuture().join();
        assertThat(store(1).count()).isZero();
        publish(1, "t", "four");
        nodes.stop(1);
        nodes.start(2, MEMORY, archive(directory.resolve("2")));

        assertThat(subscribe(3, "local", "t")).containsExactly("two", "three", "four");
        assertThat(subscribe(2, "remote", "t")).containsExactly("two", "three", "four");
        assertThat(subscribe(3, "member", "$share/g/t")).containsExactly("two", "three", "four");
        assertThat(subscribe(3, "new", "t")).map(String::trim).containsExactly("one", "two", "three", "four");
        end(3, "new");
        nodes.tick();
        nodes.stop(3);
        assertThat(subscribe(2, "new", "t")).isEmpty();
    }

    @Test
    void aDrainFailsUntilSomeNodeAcceptsTheMessages() {
        publish(1, "t", "one");
        nodes.stop(2);
        nodes.stop(3);
        assertThatThrownBy(store(1).drain().toCompletableFuture()::join).hasMessageContaining("no other node accepts");

        nodes.start(3, MEMORY, Archive.none());
        store(1).drain().toCompletableFuture().join();
        nodes.stop(1);
        assertThat(subscribe(3, "c", "t")).containsExactly("one");
    }
}
