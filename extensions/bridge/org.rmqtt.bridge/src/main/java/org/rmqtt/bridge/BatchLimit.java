package org.rmqtt.bridge;

/**
 * How many messages the next batch may have. The limit doubles as long as a batch would then take at most half of the timeout, and falls to a
 * quarter when a batch fails. After a rejection it halves, which finds the rejected message by bisection.
 */
final class BatchLimit {
    private static final int INITIAL = 16;

    private final int max;
    private final long targetNanos;
    private int limit;

    /** A rejected message is among so many of the next ones. */
    private int suspects;

    BatchLimit(int max, long timeoutNanos) {
        this.max = max;
        this.targetNanos = timeoutNanos / 2;
        this.limit = Math.min(max, INITIAL);
    }

    int get() {
        return limit;
    }

    void succeeded(int count, long nanos) {
        suspects = Math.max(0, suspects - count);
        if (suspects > 0) {
            limit = (suspects + 1) / 2;
        } else if (count >= limit) {
            long affordable = count * targetNanos / Math.max(1, nanos);
            limit = (int) Math.max(limit, Math.min(affordable, Math.min(max, 2L * limit)));
        }
    }

    void rejected(int count) {
        suspects = count == 1 ? 0 : count;
        limit = Math.max(1, count / 2);
    }

    /** The batch has timed out, or the connection was lost. */
    void failed(int count) {
        suspects = 0;
        limit = Math.max(1, count / 4);
    }
}
