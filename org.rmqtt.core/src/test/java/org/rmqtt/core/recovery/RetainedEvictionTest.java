package org.rmqtt.core.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.core.journal.Passage;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.retain.RetainRefusal;
import org.rmqtt.core.retain.RetainSettings;
import org.rmqtt.core.retain.RetainedContent;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.retain.RetainedMessages.Outcome;
import org.rmqtt.core.retain.RetainedReplica.Copy;
import org.rmqtt.core.retain.RetainedReplica.Merged;
import org.rmqtt.topic.tree.TopicTrees;

/** More retained messages than memory. */
class RetainedEvictionTest {
    private static final int MEMORY = 256 * 1024;
    private static final int PAYLOAD = 10_000;
    private static final int TOPICS = 100;

    private final MemoryJournal journal = new MemoryJournal(Runnable::run);
    private long lastNumber;

    private final class Node {
        final MemoryBudget budget = new MemoryBudget(SystemEnvironment.INSTANCE, MEMORY);
        final RetainedMessages retained = new RetainedMessages(SystemEnvironment.INSTANCE, budget, new TopicTrees());
        final PersistentRetained part = new PersistentRetained(retained);
        final JournalBinding binding = new JournalBinding(SystemEnvironment.INSTANCE, List.of(part), new Passage());

        Node(MemoryJournal attached) throws IOException {
            binding.use(attached);
        }

        Map<String, String> fill() {
            Map<String, String> expected = new TreeMap<>();
            for (int i = 0; i < TOPICS; i++) {
                assertThat(retained.accept(message("t/" + i, "v" + i))).isEqualTo(Outcome.STORED);
                expected.put("t/" + i, "v" + i);
            }
            return expected;
        }

        Map<String, String> all() {
            Map<String, String> all = new TreeMap<>();
            RetainedContent.select(retained, "#", 0).forEach(message -> all.put(message.topic(), text(message)));
            return all;
        }

        List<String> alarms() {
            return retained.conditions().stream().map(Condition::subject).toList();
        }
    }

    private Message message(String topic, String text) {
        return new Message(
                topic,
                (text.isEmpty() ? "" : text + " ".repeat(PAYLOAD)).getBytes(UTF_8),
                QoS.AT_LEAST_ONCE,
                true,
                MessageProperties.NONE,
                new Origin(Origin.Kind.CUSTOM, 1, "p", null, null),
                System.currentTimeMillis(),
                ++lastNumber);
    }

    private static String text(Message message) {
        return new String(message.payload(), UTF_8).trim();
    }

    @Test
    void randomChangesSurviveCrashesAndRestartsOfTheStorage() throws IOException {
        for (long seed = 0; seed < 5; seed++) {
            Random random = new Random(seed);
            MemoryJournal disk = new MemoryJournal(Runnable::run);
            Node node = new Node(disk);
            Map<String, String> expected = node.fill();
            for (int round = 0; round < 12; round++) {
                boolean isStopped = random.nextBoolean();
                if (isStopped) {
                    node.binding.leave(disk);
                    disk.write();
                }
                for (int i = 0; i < (isStopped ? 5 : 40); i++) {
                    String topic = "t/" + random.nextInt(TOPICS);
                    String text = random.nextInt(4) == 0 ? "" : round + "." + i;
                    assertThat(node.retained.accept(message(topic, text))).isNotEqualTo(Outcome.REFUSED);
                    expected.put(topic, text);
                    expected.values().remove("");
                }
                if (isStopped) {
                    node.binding.use(disk);
                }
                disk.write();
                assertThat(disk.kept()).as("seed %d", seed).hasSize(expected.size());
                if (random.nextBoolean()) {
                    disk = disk.crash();
                    node = new Node(disk);
                }
                assertThat(node.all()).as("seed %d", seed).isEqualTo(expected);
                assertThat(node.budget.used()).isLessThan(MEMORY / 3);
                assertThat(node.alarms()).isEmpty();
            }
            for (String topic : expected.keySet()) {
                node.retained.accept(message(topic, ""));
            }
            assertThat(node.budget.used()).isZero();
            assertThat(node.retained.evicted()).isZero();
        }
    }

    @Test
    void aSmallSetIsInMemoryAlsoAfterARestart() throws IOException {
        Node node = new Node(journal);
        node.retained.accept(message("a", "1"));
        node.retained.accept(message("b", "2"));
        journal.write();

        assertThat(node.retained.evicted()).isZero();
        assertThat(new Node(journal.crash()).retained.evicted()).isZero();
    }

    @Test
    void nothingIsEvictedBeforeItIsDurableAndPublishersWaitMeanwhile() throws IOException {
        MemoryJournal slow = new MemoryJournal();
        Node node = new Node(slow);
        for (int i = 0; i < 8; i++) {
            node.retained.accept(message("t/" + i, "v"));
        }
        assertThat(node.retained.evicted()).isZero();
        assertThat(node.retained.isBacklogged()).isTrue();

        slow.write();

        assertThat(node.retained.evicted()).isPositive();
        assertThat(node.retained.isBacklogged()).isFalse();
    }

    @Test
    void aStoppedStorageRaisesAnAlarmAndLosesNothing() throws IOException {
        Node node = new Node(journal);
        Map<String, String> expected = node.fill();

        node.binding.leave(journal);
        journal.write();
        assertThat(node.alarms()).containsExactly("unavailable");
        assertThatThrownBy(node::all).hasMessageContaining("session storage is unavailable");

        node.binding.use(journal);
        assertThat(node.alarms()).isEmpty();
        assertThat(node.all()).isEqualTo(expected);
    }

    @Test
    void anEmptiedStorageRaisesAnAlarmForWhatOnlyItHad() throws IOException {
        Node node = new Node(journal);
        node.fill();
        int resident = TOPICS - node.retained.evicted();
        node.binding.leave(journal);
        assertThatThrownBy(() -> node.binding.use(new MemoryJournal(Runnable::run)))
                .hasMessageContaining("only in the previous storage");
        journal.clear();
        journal.write();
        node.binding.use(journal);
        journal.write();

        assertThat(node.alarms()).containsExactly("lost");
        assertThat(node.all()).hasSize(resident);
        assertThat(journal.kept()).hasSize(resident);
    }

    @Test
    void aDamagedRecordIsReportedAndShowsInTheDigest() throws IOException {
        Node node = new Node(journal);
        node.retained.replica().replicate(1);
        node.fill();
        Copy replica = node.retained
                .replica()
                .copy("t/0", RetainedContent.select(node.retained, "t/0", 0).get(0));
        long digest = node.retained.replica().digest();
        journal.drop(journal.kept().keySet().iterator().next());

        assertThat(node.all()).hasSize(TOPICS - 1);
        assertThat(node.alarms()).containsExactly("lost");
        assertThat(node.retained.replica().digest()).isNotEqualTo(digest);
        assertThat(node.retained.replica().merge(replica, false)).isEqualTo(Merged.TAKEN);
        assertThat(node.retained.replica().digest()).isEqualTo(digest);
    }

    @Test
    void switchingPersistenceOffMovesWhatFitsToMemoryAndLosesNothing() throws IOException {
        Node node = new Node(journal);
        Map<String, String> expected = node.fill();

        node.part.setWanted(false);
        journal.write();
        assertThat(journal.kept()).hasSize(node.retained.evicted()).hasSizeBetween(1, TOPICS - 10);
        assertThat(node.all()).isEqualTo(expected);

        node.part.setWanted(true);
        journal.write();
        assertThat(new Node(journal.crash()).all()).isEqualTo(expected);
    }

    @Test
    void readersTogetherHaveABoundedNumberOfBytesInFlight() throws IOException {
        Node node = new Node(journal);
        node.fill();
        Queue<Runnable> busyLoop = new ArrayDeque<>();
        List<CompletableFuture<Map<String, Message>>> reads = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            reads.add(node.retained.reader().read(List.of(node.retained.slot("t/0")), false, busyLoop::add));
        }

        assertThat(busyLoop).hasSizeBetween(1, (4 << 20) / PAYLOAD);
        while (!busyLoop.isEmpty()) {
            busyLoop.remove().run();
        }
        assertThat(reads)
                .allMatch(read -> text(read.getNow(Map.of()).get("t/0")).equals("v0"));
    }

    @Test
    void aFullDiskAcceptsDeletionsAndLittleElse() throws IOException {
        Node node = new Node(journal);
        node.budget.setLimit(64 << 20);
        node.fill();
        journal.setRoom(false);

        assertThat(node.retained.refusalOf(message("new", "v"), false)).isEqualTo(RetainRefusal.STORAGE);
        assertThat(node.retained.refusalOf(message("t/1", "v"), false)).isNull();
        assertThat(node.retained.refusalOf(message("t/1", ""), false)).isNull();
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 110; i++) {
            outcomes.add(node.retained.accept(message("will/" + i, "v")));
        }
        assertThat(outcomes).startsWith(Outcome.STORED).endsWith(Outcome.REFUSED);
        assertThat(node.alarms()).containsExactly("storage");

        journal.setRoom(true);
        assertThat(node.retained.accept(message("new", "v"))).isEqualTo(Outcome.STORED);
    }

    @Test
    void linksCompareEvictedMessagesAndReadThemOnlyOnce() throws IOException {
        Node node = new Node(journal);
        node.fill();
        journal.write();
        node.retained.sweep(0);
        assertThat(node.retained.evicted()).isPositive();
        Map<String, Long> read = new TreeMap<>();
        node.retained.linkedEntries().listHashed("#", entry -> true, entry -> read.put(entry.topic(), entry.hash()));
        assertThat(read.values()).hasSize(TOPICS).doesNotHaveDuplicates();

        node.binding.leave(journal);
        Map<String, Long> again = new TreeMap<>();
        node.retained.linkedEntries().listHashed("#", entry -> true, entry -> again.put(entry.topic(), entry.hash()));
        assertThat(again).isEqualTo(read);
    }

    @Test
    void everyRefusalRaisesAnAlarm() throws IOException {
        Node node = new Node(journal);
        node.retained.replica().replicate(1);
        node.retained.configure(new RetainSettings(1, 2 * PAYLOAD, 0));
        node.retained.accept(message("a", "v"));
        node.retained.accept(message("a", "v".repeat(2 * PAYLOAD)));
        assertThat(node.alarms()).containsExactly("payload_size");

        node.retained.accept(message("a", "v"));
        assertThat(node.retained.replica().merge(new Copy("b", message("b", "v"), 1, 2), false))
                .isEqualTo(Merged.REFUSED);
        assertThat(node.alarms()).containsExactly("payload_size", "count", "replicas");

        node.retained.configure(RetainSettings.DEFAULT);
        node.budget.setLimit(1);
        assertThat(node.retained.accept(message("c", "v"))).isEqualTo(Outcome.REFUSED);
        assertThat(node.alarms()).containsExactly("payload_size", "count", "memory");
    }
}
