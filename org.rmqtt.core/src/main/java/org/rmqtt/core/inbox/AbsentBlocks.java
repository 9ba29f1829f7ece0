package org.rmqtt.core.inbox;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.journal.JournalAttachment;

/**
 * Persists which entries of a {@link RecordSet} are {@linkplain RecordKind#ABSENT absent}. One journal record lists a block of
 * them. It is rewritten when one of its entries is dropped, and dropped when none of them is absent any more.
 */
final class AbsentBlocks {
    private static final int BLOCK_SIZE = 1024;

    private final RecordTable table;
    private final JournalAttachment journal;
    private final Function<NumberRuns, JournalRecord> encoder;
    /** By the lowest number that a block has had. */
    private final NavigableMap<Long, Block> blocks = new TreeMap<>();

    private static final class Block {
        long last;
        long location;
        int absent;
    }

    /** Writes the blocks for all absent entries of a table. */
    AbsentBlocks(RecordTable table, JournalAttachment journal, Function<NumberRuns, JournalRecord> encoder) {
        this.table = table;
        this.journal = journal;
        this.encoder = encoder;
        long first = table.next(RecordKind.ABSENT, 1);
        while (first != RecordTable.NONE) {
            Block block = new Block();
            block.last = RecordTable.NONE - 1;
            write(first, block);
            blocks.put(first, block);
            first = table.next(RecordKind.ABSENT, block.last + 1);
        }
    }

    /** Lists the absent entries from a number on, as far as they belong to a block. */
    private void write(long first, Block block) {
        NumberRuns runs = new NumberRuns();
        block.absent = table.collect(first, block.last, BLOCK_SIZE, runs);
        block.location = block.absent == 0 ? 0 : journal.append(encoder.apply(runs));
        block.last = block.absent == 0 ? first : runs.last();
    }

    /** An entry has been removed from the table; call this before its record is dropped. */
    void removed(long number) {
        Map.Entry<Long, Block> found = blocks.floorEntry(number);
        if (found != null && number <= found.getValue().last) {
            Block block = found.getValue();
            long before = block.location;
            write(found.getKey(), block);
            journal.drop(before);
            if (block.absent == 0) {
                blocks.remove(found.getKey());
            }
        }
    }

    /** The record of an absent entry has been appended. */
    void filled(long number) {
        Map.Entry<Long, Block> found = blocks.floorEntry(number);
        if (found != null && --found.getValue().absent == 0) {
            journal.drop(found.getValue().location);
            blocks.remove(found.getKey());
        }
    }

    void dropAll() {
        blocks.values().forEach(block -> journal.drop(block.location));
        blocks.clear();
    }
}
