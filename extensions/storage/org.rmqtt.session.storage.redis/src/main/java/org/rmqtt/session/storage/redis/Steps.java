package org.rmqtt.session.storage.redis;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.journal.JournalRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes as arguments for {@link Scripts#CHANGE}, in steps of a moderate size. Records do not count before the step that says so,
 * which has the drops too: so all take effect together. Only of very many drops some take effect a little later.
 */
final class Steps {
    private static final Logger LOG = LoggerFactory.getLogger(Steps.class);

    private static final int STEP_BYTES = 256 * 1024;

    /** Redis takes a million. */
    private static final int MOST_ARGUMENTS = 200_000;

    /** What an argument costs beside its bytes. */
    private static final int ARGUMENT_BYTES = 50;

    private static final byte[] NOTHING = new byte[0];

    private final Changes changes;
    private final Iterator<Map.Entry<Long, JournalRecord>> records;
    private final Iterator<Map.Entry<Long, BitSet>> drops;

    /** Whether there was the step from which on everything counts. */
    private boolean counts;

    /** Steps for changes that nobody changes any more. */
    Steps(Changes changes) {
        this.changes = changes;
        records = changes.records().entrySet().iterator();
        drops = changes.drops().entrySet().iterator();
    }

    /** There is one even if there is nothing to do. */
    boolean hasNext() {
        return !counts || drops.hasNext();
    }

    /** The last record that counts after the step, or nothing; then the changes. */
    List<byte[]> next() {
        List<byte[]> step = new ArrayList<>();
        step.add(NOTHING);
        addRecords(step);
        if (!counts && !records.hasNext()) {
            counts = true;
            step.set(0, bytes(changes.last()));
            if (changes.clearedTo() >= 0) {
                addHead(step, "<", changes.clearedTo(), 0);
            }
        }
        while (counts && drops.hasNext() && step.size() < MOST_ARGUMENTS) {
            Map.Entry<Long, BitSet> bucket = drops.next();
            addHead(step, "-", bucket.getKey(), bucket.getValue().cardinality());
            bucket.getValue().stream().forEach(place -> step.add(bytes(place)));
        }
        return step;
    }

    private void addRecords(List<byte[]> step) {
        long size = 0;
        long bucket = -1;
        int head = 0;
        while (records.hasNext() && size < STEP_BYTES) {
            Map.Entry<Long, JournalRecord> next = records.next();
            long number = next.getKey();
            byte[] record = bytes(number, next.getValue());
            if (record == null) {
                continue;
            }
            if (number / Changes.BUCKET != bucket) {
                bucket = number / Changes.BUCKET;
                head = step.size();
                addHead(step, "+", bucket, 0);
            }
            step.add(bytes(number % Changes.BUCKET));
            step.add(record);
            step.set(head + 2, bytes(step.size() - head - 3));
            size += record.length + 2 * ARGUMENT_BYTES;
        }
    }

    private static void addHead(List<byte[]> step, String kind, long bucket, int count) {
        step.add(kind.getBytes(US_ASCII));
        step.add(bytes(bucket));
        step.add(bytes(count));
    }

    /** The bytes of a record; null if they cannot be had. */
    static byte[] bytes(long number, JournalRecord record) {
        try {
            return record.bytes();
        } catch (RuntimeException e) {
            LOG.error("Record {} was not persisted: it cannot be serialized", number, e);
            return null;
        }
    }

    static byte[] bytes(long number) {
        return Long.toString(number).getBytes(US_ASCII);
    }
}
