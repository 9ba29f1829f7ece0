package org.rmqtt.core.inbox;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.wire.KeptProto;

/**
 * Groups the records of a scan by their sets. A journal interleaves the sets, so adding each record to its set at once would miss the CPU
 * cache in a dozen objects. Here a record is a row of an array, and names the previous row of its set. Not thread-safe.
 */
final class StagedRecords {
    /** Precedes the first row of a set. */
    static final int NONE = -1;

    // the columns
    private static final int NUMBER = 0;
    private static final int LOCATION = 1;
    private static final int PREVIOUS_AND_FLAGS = 2;
    private static final int ORDER = 3;
    private static final int MESSAGE_NUMBER = 4;
    private static final int PAYLOAD_LOCATION = 5;
    private static final int SIZES = 6;
    private static final int COLUMNS = 7;

    /** With its attachment, and its place in the list of {@link #replay}. */
    static final int ROW_BYTES = COLUMNS * Long.BYTES + 2 * Integer.BYTES;

    private static final int CHUNK_ROWS = 1024;
    private static final int PACKET_ID_SHIFT = 16;
    private static final int ONCE = InboxEntry.QOS_MASK + 1;

    /** Gets the rows of one set. */
    interface Visitor {
        /** {@code other} is null for an entry, of which {@code record} has the fields; otherwise that has only the number. */
        void visit(long location, ScannedRecord record, @Nullable KeptProto other);
    }

    /** An attachment is the shared subscription of an entry, or the parsed form of another record. */
    private static final class Chunk {
        final long[] cells = new long[CHUNK_ROWS * COLUMNS];
        final Object[] attachments = new Object[CHUNK_ROWS];
    }

    private final List<Chunk> chunks = new ArrayList<>();
    private final ScannedRecord replayed = new ScannedRecord(new byte[0]);
    private int[] rowsOfSet = new int[1];
    private int size;

    int size() {
        return size;
    }

    /** Adds a row behind the last one of its set, and returns it. The parameters are those of {@link Visitor}. */
    int add(int previous, long location, ScannedRecord record, @Nullable KeptProto other) {
        if (size / CHUNK_ROWS == chunks.size()) {
            chunks.add(new Chunk());
        }
        Chunk chunk = chunks.get(size / CHUNK_ROWS);
        long[] cells = chunk.cells;
        int at = size % CHUNK_ROWS * COLUMNS;
        int flags = (record.packetId << PACKET_ID_SHIFT)
                | (record.isOnce ? ONCE : 0)
                | (record.flags & InboxEntry.QOS_MASK);
        cells[at + NUMBER] = record.number;
        cells[at + LOCATION] = location;
        cells[at + PREVIOUS_AND_FLAGS] = pair(previous, flags);
        cells[at + ORDER] = record.order;
        cells[at + MESSAGE_NUMBER] = record.messageNumber;
        cells[at + PAYLOAD_LOCATION] = record.payloadLocation;
        cells[at + SIZES] = pair(record.contentBytes, record.size);
        chunk.attachments[size % CHUNK_ROWS] = other != null || record.share.isEmpty() ? other : record.share;
        return size++;
    }

    private static long pair(int high, int low) {
        return ((long) high << Integer.SIZE) | Integer.toUnsignedLong(low);
    }

    private static int high(long pair) {
        return (int) (pair >> Integer.SIZE);
    }

    /** Visits the rows of a set up to its last one, the oldest first. The visitor's record is valid only during its call. */
    void replay(int last, Visitor visitor) {
        int count = 0;
        for (int row = last; row != NONE; row = previous(row)) {
            rowsOfSet = count == rowsOfSet.length ? Arrays.copyOf(rowsOfSet, 2 * count) : rowsOfSet;
            rowsOfSet[count++] = row;
        }
        while (count > 0) {
            visit(rowsOfSet[--count], visitor);
        }
    }

    private int previous(int row) {
        return high(chunks.get(row / CHUNK_ROWS).cells[row % CHUNK_ROWS * COLUMNS + PREVIOUS_AND_FLAGS]);
    }

    private void visit(int row, Visitor visitor) {
        Chunk chunk = chunks.get(row / CHUNK_ROWS);
        long[] cells = chunk.cells;
        int at = row % CHUNK_ROWS * COLUMNS;
        Object attachment = chunk.attachments[row % CHUNK_ROWS];
        int flags = (int) cells[at + PREVIOUS_AND_FLAGS];
        replayed.number = cells[at + NUMBER];
        replayed.packetId = flags >>> PACKET_ID_SHIFT;
        replayed.isOnce = (flags & ONCE) != 0;
        replayed.flags = flags & InboxEntry.QOS_MASK;
        replayed.order = cells[at + ORDER];
        replayed.messageNumber = cells[at + MESSAGE_NUMBER];
        replayed.payloadLocation = cells[at + PAYLOAD_LOCATION];
        replayed.contentBytes = high(cells[at + SIZES]);
        replayed.size = (int) cells[at + SIZES];
        replayed.share = attachment instanceof String share ? share : "";
        visitor.visit(cells[at + LOCATION], replayed, attachment instanceof KeptProto other ? other : null);
    }

    /** Forgets all rows; their arrays are used again. */
    void clear() {
        size = 0;
    }
}
