package org.rmqtt.core.env;

/**
 * What the next process needs to continue the broker's time.
 *
 * @param systemMillis a reading of the system clock
 * @param offsetMillis how far the broker's time was ahead of it
 */
public record ClockCheckpoint(long systemMillis, long offsetMillis) {
    /** The offset of a process that starts now. The downtime is the difference of the system clock, and at least zero. */
    public long offsetAt(long systemNow) {
        return offsetMillis + Math.max(0, systemMillis - systemNow);
    }
}
