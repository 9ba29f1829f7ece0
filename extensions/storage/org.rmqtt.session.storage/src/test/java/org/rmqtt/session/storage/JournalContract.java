package org.rmqtt.session.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.journal.ResumableJournal;

/** What every {@link Journal} promises, whatever keeps the records. */
public abstract class JournalContract {
    private Journal journal;

    /** A journal of the same place as the one before, on which {@link #end} was called. */
    protected abstract Journal begin() throws IOException;

    /** Ends a journal in order. */
    protected abstract void end(Journal journal) throws IOException;

    private Map<Long, String> restart() throws IOException {
        if (journal != null) {
            end(journal);
        }
        journal = begin();
        Map<Long, String> found = new LinkedHashMap<>();
        journal.recover((number, record) -> found.put(number, new String(record, UTF_8)));
        return found;
    }

    @AfterEach
    void endTheLast() throws IOException {
        if (journal != null) {
            end(journal);
        }
    }

    private long append(String text) {
        return journal.append(() -> text.getBytes(UTF_8));
    }

    private void awaitKept() {
        CompletableFuture<Void> kept = new CompletableFuture<>();
        journal.whenKept(() -> kept.complete(null));
        kept.orTimeout(1, TimeUnit.MINUTES).join();
    }

    private Map<Long, String> read(long... numbers) {
        Map<Long, String> found = new LinkedHashMap<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        journal.read(
                numbers, (number, record) -> found.put(number, new String(record, UTF_8)), () -> done.complete(null));
        done.orTimeout(1, TimeUnit.MINUTES).join();
        return found;
    }

    @Test
    void givesBackWhatWasAppendedAndNotDropped() throws IOException {
        assertThat(restart()).isEmpty();
        long first = append("first");
        long second = append("second");
        awaitKept();
        long third = append("third");
        journal.drop(second);
        long fourth = append("fourth");
        journal.drop(fourth);

        assertThat(restart()).containsExactly(Map.entry(first, "first"), Map.entry(third, "third"));
        journal.drop(first);
        assertThat(restart()).containsExactly(Map.entry(third, "third"));
    }

    @Test
    void numbersGrowOverRestarts() throws IOException {
        restart();
        long last = 0;
        for (int process = 0; process < 5; process++) {
            for (int i = 0; i < 3; i++) {
                long number = append("x");
                assertThat(number).isGreaterThan(last);
                last = number;
                journal.drop(number);
            }
            restart();
        }
    }

    @Test
    void neverAsksForTheBytesOfWhatWasDroppedAtOnce() throws IOException {
        restart();
        awaitKept();
        List<String> asked = new ArrayList<>();
        long number = journal.append(() -> {
            asked.add("asked");
            return new byte[1];
        });
        journal.drop(number);
        awaitKept();
        assertThat(asked).isEmpty();
    }

    @Test
    void callsBackInOrder() throws IOException {
        restart();
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            int place = i;
            if (i % 3 == 0) {
                append("record " + i);
            }
            journal.whenKept(() -> order.add(place));
        }
        awaitKept();
        assertThat(order).hasSize(100).isSorted();
    }

    @Test
    void goesOnAfterSomebodyWhomItCalledHasFailed() throws IOException {
        restart();
        journal.whenKept(() -> {
            throw new IllegalStateException("a fault of somebody else, made by the test");
        });
        long broken = journal.append(() -> {
            throw new IllegalStateException("a record that cannot be written, made by the test");
        });
        long number = append("kept");
        awaitKept();
        assertThat(read(broken, number)).containsExactly(Map.entry(number, "kept"));
    }

    @Test
    void readsInTheOrderOfTheNumbersGiven() throws IOException {
        restart();
        long first = append("first");
        long dropped = append("dropped");
        long third = append("third");
        awaitKept();
        long unwritten = append("unwritten");
        journal.drop(dropped);

        assertThat(read(third, dropped, unwritten, first, 0, -1, 1_000_000))
                .containsExactly(
                        Map.entry(third, "third"), Map.entry(unwritten, "unwritten"), Map.entry(first, "first"));
        assertThat(read()).isEmpty();
    }

    @Test
    void keepsRecordsOfAnySize() throws IOException {
        restart();
        List<Long> numbers = new ArrayList<>();
        int[] sizes = {0, 1, 4095, 4096, 4097, 65_535, 65_536, 262_144, 3_000_000, 5};
        for (int size : sizes) {
            numbers.add(append("x".repeat(size)));
        }
        awaitKept();
        assertThat(read(numbers.stream().mapToLong(number -> number).toArray()).values())
                .extracting(String::length)
                .containsExactly(0, 1, 4095, 4096, 4097, 65_535, 65_536, 262_144, 3_000_000, 5);
        assertThat(restart().values())
                .extracting(String::length)
                .containsExactly(0, 1, 4095, 4096, 4097, 65_535, 65_536, 262_144, 3_000_000, 5);
    }

    @Test
    void forgetsEverything() throws IOException {
        restart();
        long old = append("old");
        awaitKept();
        append("not written yet");
        journal.clear();
        long since = append("new");
        assertThat(read(old, since)).containsExactly(Map.entry(since, "new"));
        awaitKept();
        assertThat(read(old, since)).containsExactly(Map.entry(since, "new"));
        assertThat(restart()).containsExactly(Map.entry(since, "new"));
    }

    @Test
    void dropsWhileItRecovers() throws IOException {
        restart();
        LongStream.range(0, 10).forEach(i -> append("record " + i));
        end(journal);
        journal = begin();
        journal.recover((number, record) -> journal.drop(number));
        assertThat(restart()).isEmpty();
    }

    @Test
    void hasRoomAgainWhenWhatWaitedIsWritten() throws IOException {
        restart();
        assertThat(journal.hasRoom()).isTrue();
        JournalRecord heavy = new JournalRecord() {
            @Override
            public byte[] bytes() {
                return new byte[10];
            }

            @Override
            public int weight() {
                return Integer.MAX_VALUE;
            }
        };
        long[] numbers = LongStream.range(0, 10).map(i -> journal.append(heavy)).toArray();
        awaitKept();
        assertThat(journal.hasRoom()).isTrue();
        assertThat(read(numbers)).hasSize(10);
    }

    @Test
    void aSuspendedJournalIsContinuedWithTheSameNumbers() throws IOException {
        restart();
        long first = append("first");
        ResumableJournal.Handover handover = ((ResumableJournal) journal).suspend();
        assertThat(handover.appended()).isEmpty();
        assertThat(handover.persisted().number()).isEqualTo(first);

        restart();
        ResumableJournal next = (ResumableJournal) journal;
        assertThat(next.recoveredPosition()).isEqualTo(handover.persisted());
        next.atOnce(() -> {
            next.continueAfter(first + 1000);
            assertThat(append("second")).isEqualTo(first + 1001);
        });
        assertThat(restart()).containsExactly(Map.entry(first, "first"), Map.entry(first + 1001, "second"));
    }
}
