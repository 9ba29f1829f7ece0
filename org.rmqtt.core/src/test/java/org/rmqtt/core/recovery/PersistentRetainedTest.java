package org.rmqtt.core.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.link.WriteStamp;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.store.RetainStore;
import org.rmqtt.core.journal.Passage;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.retain.RetainedContent;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.topic.tree.TopicTrees;

class PersistentRetainedTest {
    /** One process with its retained messages. */
    private static final class Process {
        final RetainedMessages retained = new RetainedMessages(
                SystemEnvironment.INSTANCE, new MemoryBudget(SystemEnvironment.INSTANCE, 1 << 30), new TopicTrees());
        final PersistentRetained kept = new PersistentRetained(retained);
        final JournalBinding binding = new JournalBinding(SystemEnvironment.INSTANCE, List.of(kept), new Passage());

        Process(MemoryJournal journal) throws IOException {
            binding.use(journal);
        }

        Map<String, String> all() {
            Map<String, String> all = new TreeMap<>();
            RetainedContent.select(retained, "#", System.currentTimeMillis())
                    .forEach(message -> all.put(message.topic(), new String(message.payload())));
            return all;
        }
    }

    private static Message message(String topic, String payload) {
        return message(topic, payload, MessageProperties.NONE, System.currentTimeMillis());
    }

    private static Message message(String topic, String payload, MessageProperties properties, long created) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "p", null, null);
        return new Message(topic, payload.getBytes(), QoS.AT_LEAST_ONCE, true, properties, origin, created, 1);
    }

    @Test
    void aCrashLeavesWhatWasRetainedAtTheLastWrite() throws IOException {
        for (long seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            MemoryJournal journal = new MemoryJournal();
            for (int process = 0; process < 3; process++) {
                Process now = new Process(journal);
                Map<String, String> written = now.all();
                for (int i = 0; i < 60; i++) {
                    String topic = "t/" + random.nextInt(5);
                    // set and cleared in one write, too
                    now.retained.accept(message(topic, random.nextInt(3) == 0 ? "" : "p" + i));
                    if (random.nextInt(5) == 0) {
                        journal.write();
                        written = now.all();
                    }
                }
                journal = journal.crash();
                assertEquals(written, new Process(journal.crash()).all(), "seed " + seed);
            }
        }
    }

    @Test
    void aDeletionThatLinksCompareSurvivesACrashAndReachesOtherNodes() throws IOException {
        MemoryJournal journal = new MemoryJournal();
        Process before = new Process(journal);
        before.retained.linkedWrites().rememberDeletions(new FilterSet(List.of("linked/#")));
        long now = System.currentTimeMillis();
        before.retained.accept(message("linked/a", "", MessageProperties.NONE, now));
        before.retained.accept(message("other/a", "", MessageProperties.NONE, now));
        journal.write();

        RetainedMessages recovered = new Process(journal.crash()).retained;
        recovered.sweep(now + Duration.ofDays(29).toMillis());
        recovered.replica().replicate(1);
        RetainedMessages other = new Process(new MemoryJournal()).retained;
        other.replica().replicate(2);
        other.replica().merge(recovered.replica().copy("linked/a", null), false);
        List<RetainedState.Entry> found = new ArrayList<>();
        other.linkedEntries().listDeletions("#", found::add);
        recovered.linkedEntries().listDeletions("#", found::add);
        RetainedState.Entry expected = new RetainedState.Entry("linked/a", "", true, now, 0, 0);
        assertEquals(List.of(expected, expected), found);

        recovered.sweep(now + Duration.ofDays(31).toMillis());
        assertEquals(List.of(), recovered.replica().topics());
    }

    @Test
    void theWriteThatASiteHasSeenSurvivesACrashAndReachesOtherNodes() throws IOException {
        MemoryJournal journal = new MemoryJournal();
        Process before = new Process(journal);
        before.retained.linkedWrites().rememberDeletions(new FilterSet(List.of("#")));
        Origin link = new Origin(Origin.Kind.BRIDGE, 1, "$link/plant", null, null);
        long now = System.currentTimeMillis();
        List<String> topics = List.of("copy", "replaced", "deleted");
        for (String topic : topics) {
            before.retained
                    .linkedWrites()
                    .accept(
                            new Message(
                                    topic, new byte[1], QoS.AT_LEAST_ONCE, true, MessageProperties.NONE, link, now, 1),
                            new WriteStamp(WriteStamp.Kind.LIVE, QoS.AT_LEAST_ONCE, now, 7, 0),
                            null);
        }
        before.retained.accept(message("replaced", "later"));
        before.retained.accept(message("deleted", ""));
        journal.write();

        RetainedMessages recovered = new Process(journal.crash()).retained;
        recovered.replica().replicate(1);
        RetainedMessages other = new Process(new MemoryJournal()).retained;
        other.replica().replicate(2);
        for (String topic : topics) {
            other.replica().merge(recovered.replica().copy(topic, null), false);
            assertEquals(7, other.linkedEntries().get(topic).seenWrite(), topic);
        }
    }

    @Test
    void whatHasExpiredMeanwhileIsGone() throws IOException {
        MemoryJournal journal = new MemoryJournal();
        Process before = new Process(journal);
        long now = System.currentTimeMillis();
        before.retained.accept(message("old", "x", MessageProperties.NONE.withExpiry(10), now - 11_000));
        before.retained.accept(message("young", "x", MessageProperties.NONE.withExpiry(3600), now - 11_000));
        journal.write();
        MemoryJournal next = journal.crash();
        assertEquals(Map.of("young", "x"), new Process(next).all());
        next.write();
        assertEquals(1, next.kept().size());
    }

    @Test
    void changesOfManyThreadsLeaveOneRecordForEachTopicWithWhatIsThere() throws IOException {
        MemoryJournal journal = new MemoryJournal();
        Process before = new Process(journal);
        CompletableFuture<?>[] threads = new CompletableFuture<?>[4];
        for (int i = 0; i < threads.length; i++) {
            int thread = i;
            threads[i] = CompletableFuture.runAsync(() -> {
                for (int n = 0; n < 5000; n++) {
                    before.retained.accept(message("t/" + n % 3, n % 7 == 0 ? "" : thread + " " + n));
                }
            });
        }
        CompletableFuture.allOf(threads).join();
        journal.write();
        assertEquals(before.all().size(), journal.kept().size());
        assertEquals(before.all(), new Process(journal.crash()).all());
    }

    @Test
    void aPluginOrTheSettingsTakeItsPlace() throws IOException {
        MemoryJournal journal = new MemoryJournal();
        Process process = new Process(journal);
        process.retained.accept(message("a", "1"));

        Map<String, Message> plugin = new HashMap<>();
        process.retained.mirror().use(storeIn(plugin), failure -> {
            throw new AssertionError(failure);
        });
        process.kept.setReplaced(true);
        process.retained.accept(message("b", "2"));
        journal.write();
        assertEquals(0, journal.kept().size());
        assertEquals(2, plugin.size());

        process.retained.mirror().use(null, failure -> {});
        process.kept.setReplaced(false);
        journal.write();
        assertEquals(2, journal.kept().size());

        process.kept.setWanted(false);
        journal.write();
        assertEquals(0, journal.kept().size());
        assertEquals(Map.of("a", "1", "b", "2"), process.all(), "they stay in memory");
    }

    private static RetainStore storeIn(Map<String, Message> messages) {
        return new RetainStore() {
            @Override
            public void load(Consumer<Message> sink) {
                List.copyOf(messages.values()).forEach(sink);
            }

            @Override
            public void store(Message message) {
                messages.put(message.topic(), message);
            }

            @Override
            public void remove(String topic) {
                messages.remove(topic);
            }
        };
    }

    @Test
    void aStoreIsGivenWhatIsNewerInMemory() {
        RetainedMessages retained = new RetainedMessages(
                SystemEnvironment.INSTANCE, new MemoryBudget(SystemEnvironment.INSTANCE, 1 << 30), new TopicTrees());
        retained.accept(message("a", "new"));
        Map<String, Message> store = new HashMap<>(Map.of("a", message("a", "old"), "b", message("b", "only there")));
        retained.mirror().use(storeIn(store), failure -> {
            throw new AssertionError(failure);
        });
        assertEquals("new", new String(store.get("a").payload()));
        assertEquals(2, retained.count());
    }
}
