package org.rmqtt.core.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.delivery.DelayedRecord;
import org.rmqtt.core.journal.Passage;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.loop.SystemEnvironment;

class PersistentDelayedTest {
    private final NettyLoops loops = new NettyLoops(1, "nio");
    private final SessionLoop loop = loops.all().get(0);

    @AfterEach
    void close() {
        loops.close();
    }

    /** One process with its delayed messages. */
    private final class Process {
        final List<String> published = new ArrayList<>();
        final List<Runnable> accepted = new ArrayList<>();
        final Passage passage = new Passage();
        final DelayedMessages messages = new DelayedMessages(
                SystemEnvironment.INSTANCE,
                loop,
                Runnable::run,
                (message, then) -> {
                    published.add(message.topic());
                    accepted.add(then);
                },
                new MemoryBudget(SystemEnvironment.INSTANCE, 1 << 20),
                passage);
        final JournalBinding binding = new JournalBinding(
                SystemEnvironment.INSTANCE,
                List.of(new PersistentDelayed(SystemEnvironment.INSTANCE, messages)),
                passage);

        Process(MemoryJournal journal) throws IOException {
            binding.use(journal);
            settle();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 7})
    void theDelayedMessagesOfAllNodesFitInTheBudgetOfOne(int nodes) throws IOException {
        DelayedMessages messages = new Process(new MemoryJournal()).messages;
        messages.configure(Integer.MAX_VALUE, false);
        messages.replicateTo(new DelayedMessages.Replicas() {
            @Override
            public boolean isOn() {
                return true;
            }

            @Override
            public int nodes() {
                return nodes;
            }

            @Override
            public void store(Message message, long dueMillis, Consumer<Boolean> done) {}
        });
        Message message = new Message(
                "t",
                new byte[4000],
                QoS.AT_LEAST_ONCE,
                false,
                MessageProperties.NONE,
                new Origin(Origin.Kind.CUSTOM, 1, "c", null, null),
                0);

        long accepted = 0;
        while (messages.add(message, 60, null, () -> {}) == DelayedMessages.Outcome.WAITS) {
            accepted += message.payload().length;
        }

        assertThat(nodes * accepted).isBetween(1L << 19, 1L << 20);
    }

    private void settle() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.execute(() -> done.complete(null));
        done.join();
    }

    private static Message message(String topic) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "p", null, null);
        return new Message(
                topic,
                new byte[1],
                QoS.AT_LEAST_ONCE,
                false,
                MessageProperties.NONE,
                origin,
                System.currentTimeMillis(),
                1);
    }

    @Test
    void whatCameDueMeanwhileIsPublishedInOrderAndTheRestWaits() throws IOException {
        MemoryJournal journal = new MemoryJournal();
        long now = System.currentTimeMillis();
        journal.append(new DelayedRecord(message("third"), now - 1000));
        journal.append(new DelayedRecord(message("first"), now - 3000));
        journal.append(new DelayedRecord(message("second"), now - 3000));
        journal.append(new DelayedRecord(message("later"), now + 3_600_000));
        journal.write();

        Process process = new Process(journal);

        assertEquals(List.of("first", "second", "third"), process.published);
        assertEquals(1, process.messages.count());
        journal.write();
        assertEquals(4, journal.kept().size(), "nobody has them yet");
        process.accepted.forEach(Runnable::run);
        journal.write();
        assertEquals(1, journal.kept().size());
    }

    @Test
    void aMessageWaitsInTheNextProcessToo() throws IOException {
        MemoryJournal journal = new MemoryJournal();
        Process before = new Process(journal);
        before.messages.add(message("waits"), 3600, null, () -> {});
        before.messages.add(message("now"), 0, null, () -> {});
        settle();
        assertEquals(List.of("now"), before.published);
        before.accepted.forEach(Runnable::run);
        journal.write();

        Process after = new Process(journal.crash());

        assertEquals(List.of(), after.published);
        assertEquals(1, after.messages.count());
    }

    @Test
    void aJournalThatComesBackHasWhatWaitsNow() throws IOException {
        MemoryJournal journal = new MemoryJournal(Runnable::run);
        Process process = new Process(journal);
        process.messages.add(message("before"), 3600, null, () -> {});
        process.binding.leave(journal);
        journal.write();
        process.messages.add(message("meanwhile"), 3600, null, () -> {});
        MemoryJournal again = journal.crash();
        process.binding.use(again);
        again.write();
        assertEquals(2, process.messages.count());
        assertEquals(2, new Process(again.crash()).messages.count());
    }
}
