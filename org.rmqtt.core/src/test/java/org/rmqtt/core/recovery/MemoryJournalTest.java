package org.rmqtt.core.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.journal.JournalRecord;

class MemoryJournalTest {
    private final MemoryJournal journal = new MemoryJournal();
    private final List<String> told = new ArrayList<>();

    @Test
    void aCrashLeavesWhatWasWrittenLast() {
        long first = journal.append(record("first"));
        journal.append(record("second"));
        journal.write();
        journal.drop(first);
        long third = journal.append(record("third"));

        MemoryJournal next = journal.crash();

        assertEquals(List.of("first", "second"), texts(next));
        assertTrue(next.append(record("fourth")) > third, "no number is given twice");
        journal.write();
        assertEquals(List.of("second", "third"), texts(journal.crash()));
    }

    @Test
    void whoWaitsIsToldAfterTheWriteAndNotWithoutRoom() {
        journal.append(record("first"));
        journal.whenKept(() -> told.add("kept " + texts(journal)));
        journal.setRoom(false);
        journal.write();
        assertEquals(List.of(), told);

        journal.setRoom(true);
        journal.writeUntold();
        assertEquals(List.of(), told);
        assertEquals(List.of("first"), texts(journal.crash()));
        journal.write();
        assertEquals(List.of("kept [first]"), told);
    }

    @Test
    void oneThatWritesByItselfReadsInTheOrderGiven() {
        MemoryJournal own = new MemoryJournal(Runnable::run);
        long first = own.append(record("first"));
        long second = own.append(record("second"));
        long third = own.append(record("third"));
        own.drop(second);

        own.read(new long[] {third, second, first}, (number, bytes) -> told.add(text(bytes)), () -> told.add("done"));

        assertEquals(List.of("third", "first", "done"), told);
    }

    @Test
    void clearingTakesEffectWithTheNextWrite() {
        journal.append(record("first"));
        journal.write();
        journal.append(record("second"));
        journal.clear();
        journal.append(record("third"));
        assertEquals(List.of("first"), texts(journal.crash()));
        journal.write();
        assertEquals(List.of("third"), texts(journal.crash()));
    }

    private static JournalRecord record(String text) {
        return () -> text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static List<String> texts(MemoryJournal journal) {
        return journal.kept().values().stream().map(MemoryJournalTest::text).toList();
    }
}
