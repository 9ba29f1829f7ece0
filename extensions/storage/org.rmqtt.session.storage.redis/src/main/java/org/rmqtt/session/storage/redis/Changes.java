package org.rmqtt.session.storage.redis;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.journal.ResumableJournal.Handover;

/**
 * What goes to Redis together: records that nobody has dropped yet, drops of records that are there already, and who is to be
 * told. Confined to the lock of {@link RedisJournal}; while it is being sent nobody changes it.
 */
final class Changes {
    /** Numbers of records in a bucket. */
    static final int BUCKET = 128;

    /** What a change costs in memory besides a record. */
    private static final int CHANGE_BYTES = 100;

    private final Map<Long, JournalRecord> records = new LinkedHashMap<>();

    /** Places by bucket. */
    private final Map<Long, BitSet> drops = new TreeMap<>();

    private final List<Runnable> calls = new ArrayList<>();

    /** Nothing of this bucket and those before it is kept. */
    private long clearedTo = -1;

    private long last;
    private long bytes;

    /** Changes after a record with a number. */
    Changes(long last) {
        this.last = last;
    }

    private static long cost(JournalRecord record) {
        return CHANGE_BYTES + (long) Math.max(0, record.weight());
    }

    long append(JournalRecord record) {
        records.put(++last, record);
        bytes += cost(record);
        // recovery drops the records of an incomplete write, and a resumed journal writes them again
        drops.computeIfPresent(last / BUCKET, (bucket, places) -> {
            places.clear((int) (last % BUCKET));
            return places.isEmpty() ? null : places;
        });
        return last;
    }

    void continueAfter(long number) {
        last = number;
    }

    void addTo(Handover handover) {
        handover.appended().putAll(records);
        drops.forEach((bucket, places) ->
                places.stream().forEach(place -> handover.dropped().add(bucket * BUCKET + place)));
        handover.callbacks().addAll(calls);
    }

    void drop(long number) {
        JournalRecord unsent = records.remove(number);
        if (unsent != null) {
            bytes -= cost(unsent);
        } else if (number > 0 && number <= last && number / BUCKET > clearedTo) {
            drops.computeIfAbsent(number / BUCKET, bucket -> new BitSet(BUCKET)).set((int) (number % BUCKET));
        }
    }

    /** What comes afterwards is in a bucket of its own. */
    void clear() {
        records.clear();
        drops.clear();
        bytes = 0;
        clearedTo = last / BUCKET;
        last = (clearedTo + 1) * BUCKET - 1;
    }

    void call(Runnable action) {
        calls.add(action);
    }

    /** Whether a record that was there before is there no longer. */
    boolean hasDropped(long number) {
        BitSet places = drops.get(number / BUCKET);
        return number / BUCKET <= clearedTo || places != null && places.get((int) (number % BUCKET));
    }

    /** By number, the oldest first. */
    Map<Long, JournalRecord> records() {
        return records;
    }

    Map<Long, BitSet> drops() {
        return drops;
    }

    long clearedTo() {
        return clearedTo;
    }

    /** The last number that had been given by then. */
    long last() {
        return last;
    }

    long bytes() {
        return bytes;
    }

    List<Runnable> calls() {
        return calls;
    }

    /** Whether there is anything for Redis. */
    boolean hasChanges() {
        return !records.isEmpty() || !drops.isEmpty() || clearedTo >= 0;
    }
}
