package org.rmqtt.core.cluster;

import java.util.concurrent.TimeUnit;

/**
 * How much longer a node must run before it agrees to finalize an update.
 *
 * @param delayMillis the {@code node.finalize_after} with which it began
 */
public record Countdown(long delayMillis, long leftMillis) {
    /** Before the first start of a build. */
    public static final Countdown NOT_STARTED = new Countdown(-1, 0);

    /** An alarm announces the finalization for this long. */
    static final long NOTICE_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** A changed delay restarts the countdown, and leaves at least the notice. */
    Countdown withDelay(long millis) {
        if (millis == delayMillis) {
            return this;
        }
        return new Countdown(millis, equals(NOT_STARTED) ? millis : Math.max(millis, NOTICE_MILLIS));
    }

    /** The notice passes only while it is announced, so that removing the youngest member does not finalize at once. */
    Countdown minus(long millis, boolean isAnnounced) {
        long floor = isAnnounced ? 0 : Math.min(leftMillis, NOTICE_MILLIS);
        return new Countdown(delayMillis, Math.max(floor, leftMillis - millis));
    }
}
