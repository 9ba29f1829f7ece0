package org.rmqtt.bridge.mqtt;

import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/** Counts how often the same topic and payload arrive within ten seconds. It samples, in a table of fixed size. Not thread-safe. */
final class RepeatDetector {
    private static final int SLOTS = 1024;
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final int[] hashes = new int[SLOTS];
    private final int[] counts = new int[SLOTS];
    private final long[] firstNanos = new long[SLOTS];

    /** How often this message has arrived, or 0 if it is not sampled. */
    int count(String topic, byte[] payload, long nowNanos) {
        CRC32C sum = new CRC32C();
        sum.update(payload);
        int hash = 31 * (int) sum.getValue() + topic.hashCode();
        int slot = hash & SLOTS - 1;
        if (counts[slot] == 0 || nowNanos - firstNanos[slot] > WINDOW_NANOS) {
            hashes[slot] = hash;
            counts[slot] = 0;
            firstNanos[slot] = nowNanos;
        }
        return hashes[slot] == hash ? ++counts[slot] : 0;
    }
}
