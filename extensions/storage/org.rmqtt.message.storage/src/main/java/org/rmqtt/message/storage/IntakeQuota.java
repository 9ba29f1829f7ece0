package org.rmqtt.message.storage;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import org.rmqtt.api.mqtt.Message;

/**
 * Bounds the messages that wait to be stored. A full queue has a reserve for publishers that hold little of it, so that a flood loses
 * its own messages. Publishers are counted in hash buckets, as in stochastic fair queuing. Thread-safe.
 */
final class IntakeQuota {
    /** The queue may use this part of the store's memory, and the reserve is this part of the queue. */
    private static final int PART = 8;

    /** A light publisher holds less than this part of the queue. */
    private static final int LIGHT_PART = 256;

    private static final int BUCKETS = 4096;
    private static final int TOTAL = BUCKETS;

    private final AtomicLongArray counts = new AtomicLongArray(BUCKETS + 1);
    private final AtomicLongArray bytes = new AtomicLongArray(BUCKETS + 1);

    /** Returns false if the message must be dropped. */
    boolean acquire(Message message, Bounds bounds) {
        long size = Stored.bytes(message);
        long maxCount = bounds.queue();
        long maxBytes = bounds.memoryBytes() / PART;
        boolean isAdmitted = fits(TOTAL, size, maxCount, maxBytes)
                || (fits(bucketOf(message), size, maxCount / LIGHT_PART, maxBytes / LIGHT_PART)
                        && fits(TOTAL, size, maxCount + maxCount / PART, maxBytes + maxBytes / PART));
        if (isAdmitted) {
            add(message, 1);
        }
        return isAdmitted;
    }

    void release(Message message) {
        add(message, -1);
    }

    long count() {
        return counts.get(TOTAL);
    }

    private boolean fits(int bucket, long size, long maxCount, long maxBytes) {
        return counts.get(bucket) < maxCount && bytes.get(bucket) + size <= maxBytes;
    }

    private void add(Message message, int sign) {
        for (int bucket : new int[] {bucketOf(message), TOTAL}) {
            counts.addAndGet(bucket, sign);
            bytes.addAndGet(bucket, sign * Stored.bytes(message));
        }
    }

    private static int bucketOf(Message message) {
        return Math.floorMod(Objects.hashCode(message.origin().clientId()), BUCKETS);
    }
}
