package org.rmqtt.bridge;

/**
 * How many messages the next batch may have. The limit doubles as long as a batch would then take at most half of the timeout, and falls to a
 * quarter when a batch fails. A rejected batch is bisected until one message remains, and the limit then continues at half of its size.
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
        return suspects > 0 ? Math.min(limit, (suspects + 1) / 2) : limit;
    }

    void succeeded(int count, long nanos) {
        if (suspects > 0) {
            suspects = Math.max(0, suspects - count);
        } else if (count >= limit) {
            long affordable = count * targetNanos / Math.max(1, nanos);
            limit = (int) Math.max(limit, Math.min(affordable, Math.min(max, 2L * limit)));
        }
    }

    void rejected(int count) {
        if (suspects == 0 && count > 1) {
            limit = (count + 1) / 2;
        }
        suspects = count == 1 ? 0 : count;
    }

    /** The batch has timed out, or the connection was lost. */
    void failed(int count) {
        suspects = 0;
        limit = Math.max(1, count / 4);
    }
}
