package org.rmqtt.cluster.raft.server;

import java.util.function.LongSupplier;
import org.rmqtt.api.journal.IoTimer;

/**
 * Times the disk of a Raft server. Ratis does not report an outstanding write, so this times the sync of the commit mark beside the log, and
 * how long the log has made no progress with unflushed entries. Thread-safe.
 */
final class LogTimer {
    private static final long NONE = Long.MIN_VALUE;

    private final IoTimer marks;
    private final IoTimer flushes;
    private volatile boolean isProbeDue;

    /** The flush index while entries are unflushed. Guarded by this. */
    private long pendingAfter = NONE;

    LogTimer(LongSupplier nanoTime) {
        marks = new IoTimer(nanoTime);
        flushes = new IoTimer(nanoTime);
    }

    void probe() {
        isProbeDue = true;
    }

    /** Runs and times the sync of the mark, if it has changed or a probe is due. One thread at a time. */
    void syncMark(boolean hasChanged, Runnable sync) {
        if (hasChanged || isProbeDue) {
            isProbeDue = false;
            marks.start();
            sync.run();
            marks.stop(true);
        }
    }

    synchronized long latencyMillis(long flushIndex, long lastIndex) {
        if (flushIndex >= lastIndex) {
            pendingAfter = NONE;
            flushes.stop(false);
        } else if (flushIndex != pendingAfter) {
            pendingAfter = flushIndex;
            flushes.start();
        }
        return Math.max(marks.latencyMillis(), flushes.latencyMillis());
    }
}
