package org.rmqtt.core.inbox;

import java.util.Arrays;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.journal.PackedLongs;
import org.rmqtt.core.journal.Payload;
import org.rmqtt.core.journal.PayloadStore;

/**
 * Neighboring records of a {@link RecordTable}, as rows of packed columns. A removed record keeps its row until the chunk is repacked, but
 * the last row is always live. Not thread-safe.
 */
@SuppressWarnings("EnumOrdinal")
final class RecordChunk {
    static final int MAX_ROWS = PackedLongs.BLOCK;

    private static final RecordKind[] KINDS = RecordKind.values();
    private static final int REMOVED = KINDS.length;
    private static final int OBJECT_BYTES = 72;
    private static final JournalRecord[] NO_CONTENTS = {};

    /** The number of the first row. */
    final long base;

    private final PackedLongs numbers = new PackedLongs();
    private final PackedLongs locations = new PackedLongs();
    private final PackedLongs kinds = new PackedLongs();

    /** By how much the payload precedes the record in the journal, or 0; it ends at the last row that has had one. */
    private @Nullable PackedLongs payloadDistances;

    private @Nullable PayloadStore payloads;

    /** It ends behind the last row that has been in memory. */
    private JournalRecord[] contents = NO_CONTENTS;

    private boolean isSealed;

    /** The first live row. */
    private int first;

    private int live;
    private int absent;
    private int available;
    private int inMemory;

    RecordChunk(long base) {
        this.base = base;
    }

    int rows() {
        return numbers.size();
    }

    int live() {
        return live;
    }

    int absent() {
        return absent;
    }

    /** How many records are {@linkplain RecordRef#isAvailableEntry available entries}. */
    int available() {
        return available;
    }

    int inMemory() {
        return inMemory;
    }

    long firstNumber() {
        return numbers.get(first);
    }

    long lastNumber() {
        return numbers.get(rows() - 1);
    }

    /** Whether it has every number from its first to its last. */
    boolean isDense() {
        return lastNumber() - firstNumber() == live - 1;
    }

    /** Without the records that are in memory. */
    int heapBytes() {
        return OBJECT_BYTES
                + numbers.heapBytes()
                + locations.heapBytes()
                + kinds.heapBytes()
                + (payloadDistances == null ? 0 : payloadDistances.heapBytes())
                + Integer.BYTES * contents.length;
    }

    /** The first row from the first live one on whose number is not less than this one. */
    int ceiling(long number) {
        long lowest = firstNumber();
        if (number <= lowest) {
            return first;
        }
        long offset = number - lowest;
        return offset < rows() - first && numbers.get(first + (int) offset) == number
                ? first + (int) offset
                : numbers.ceiling(number);
    }

    /** The row of a live record, or -1. */
    int rowOf(long number) {
        int row = ceiling(number);
        return row < rows() && numbers.get(row) == number && isLive(row) ? row : -1;
    }

    boolean isLive(int row) {
        return kinds.get(row) != REMOVED;
    }

    boolean isOfKind(int row, RecordKind kind) {
        return kinds.get(row) == kind.ordinal();
    }

    /** False if no record can be of a kind. */
    boolean mayHave(RecordKind kind) {
        return switch (kind) {
            case ABSENT -> absent > 0;
            case ENTRY -> absent < live;
            case BOUNDARY, OTHER -> absent + available < live;
        };
    }

    long number(int row) {
        return numbers.get(row);
    }

    /** Of a live row. */
    RecordKind kind(int row) {
        return KINDS[(int) kinds.get(row)];
    }

    @Nullable
    JournalRecord content(int row) {
        return row < contents.length ? contents[row] : null;
    }

    /** The record in a live row. */
    RecordRef get(int row) {
        long location = locations.get(row);
        long distance = payloadDistances == null || row >= payloadDistances.size() ? 0 : payloadDistances.get(row);
        Payload payload = distance == 0 || payloads == null ? null : new Payload(payloads, location - distance);
        return new RecordRef(numbers.get(row), location, payload, content(row), kind(row));
    }

    /** Adds a record with a number above all others. */
    void add(RecordRef record) {
        isSealed = false;
        numbers.add(record.number());
        locations.add(record.location());
        kinds.add(record.kind().ordinal());
        setPayload(rows() - 1, record);
        setContent(rows() - 1, record.content());
        count(rows() - 1, 1);
    }

    /** Replaces the record in a live row. */
    void set(int row, RecordRef record) {
        boolean hadAbsent = absent > 0;
        count(row, -1);
        locations.set(row, record.location());
        kinds.set(row, record.kind().ordinal());
        setPayload(row, record);
        setContent(row, record.content());
        count(row, 1);
        if (hadAbsent && absent == 0) {
            trim();
        }
    }

    /** Removes the record in a live row. */
    void remove(int row) {
        count(row, -1);
        setContent(row, null);
        if (row < rows() - 1) {
            kinds.set(row, REMOVED);
            while (!isLive(first)) {
                first++;
            }
            return;
        }

        // the next primary continues after the last live record, and may reuse the numbers of removed ones
        int end = row;
        while (end > 0 && !isLive(end - 1)) {
            end--;
        }
        numbers.truncate(end);
        locations.truncate(end);
        kinds.truncate(end);
        if (payloadDistances != null) {
            payloadDistances.truncate(Math.min(end, payloadDistances.size()));
        }
    }

    private void count(int row, int delta) {
        RecordKind kind = kind(row);
        live += delta;
        absent += kind == RecordKind.ABSENT ? delta : 0;
        available += kind == RecordKind.ENTRY && (locations.get(row) != 0 || content(row) != null) ? delta : 0;
    }

    private void setPayload(int row, RecordRef record) {
        Payload payload = record.payload();
        if (payload != null) {
            assert payload.number() != record.location();
            payloads = payload.store();
            payloadDistances = payloadDistances == null ? new PackedLongs() : payloadDistances;
            while (payloadDistances.size() < row) {
                payloadDistances.add(0);
            }
        }

        long distance = payload == null ? 0 : record.location() - payload.number();
        if (payloadDistances != null && row < payloadDistances.size()) {
            payloadDistances.set(row, distance);
        } else if (payloadDistances != null && payload != null) {
            payloadDistances.add(distance);
        }
    }

    private void setContent(int row, @Nullable JournalRecord content) {
        if (row >= contents.length) {
            if (content == null) {
                return;
            }
            contents = Arrays.copyOf(contents, Math.clamp(2L * row, 2, MAX_ROWS));
        }
        inMemory += (content == null ? 0 : 1) - (contents[row] == null ? 0 : 1);
        contents[row] = content;
        contents = inMemory == 0 && isSealed ? NO_CONTENTS : contents;
    }

    /** Later records go to another chunk. */
    void seal() {
        isSealed = true;
        contents = inMemory == 0 ? NO_CONTENTS : contents;
        trim();
    }

    private void trim() {
        numbers.trim();
        locations.trim();
        kinds.trim();
        if (payloadDistances != null) {
            payloadDistances.trim();
        }
    }

    /** A copy without the rows of removed records. */
    RecordChunk repacked() {
        RecordChunk copy = new RecordChunk(firstNumber());
        for (int row = first; row < rows(); row++) {
            if (isLive(row)) {
                copy.add(get(row));
            }
        }
        if (isSealed) {
            copy.seal();
        }
        return copy;
    }

    /** Whether the live records of both have the same numbers. */
    boolean hasSameNumbers(RecordChunk other) {
        if (live != other.live || firstNumber() != other.firstNumber() || lastNumber() != other.lastNumber()) {
            return false;
        }
        for (int row = isDense() ? rows() : first; row < rows(); row++) {
            if (isLive(row) && other.rowOf(number(row)) < 0) {
                return false;
            }
        }
        return true;
    }
}
