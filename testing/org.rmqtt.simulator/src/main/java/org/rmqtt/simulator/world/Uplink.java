package org.rmqtt.simulator.world;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.rmqtt.simulator.kernel.Scheduler;

/**
 * The bandwidth with which one node sends to all others. Its connections share one FIFO queue, in which each may have a TCP window of
 * data. A busy connection therefore delays the others, as on a real link without traffic classes.
 */
final class Uplink {
    private static final int SEGMENT_BYTES = 16 * 1024;
    private static final int TCP_WINDOW_BYTES = 256 * 1024;
    private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Scheduler scheduler;
    private long bytesPerSecond = SimNetwork.UNLIMITED;
    private long busyUntilNanos;
    private long sentBytes;

    Uplink(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    void setBandwidth(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    long sentBytes() {
        return sentBytes;
    }

    /** How long a small packet would wait now. */
    long delayMillis() {
        return TimeUnit.NANOSECONDS.toMillis(Math.max(0, busyUntilNanos - scheduler.now()));
    }

    private record Segment(int bytes, Runnable onSent) {}

    /** One direction of a TCP connection. */
    final class Flow {
        private final Queue<Segment> unsent = new ArrayDeque<>(1);
        private int segmentsInQueue;
        private int bytesInQueue;
        private long reportedNanos;

        /** Sends a message; {@code onProgress} runs at intervals while it is incomplete. */
        void send(int bytes, Runnable onProgress, Runnable onSent) {
            if (bytesPerSecond == SimNetwork.UNLIMITED && segmentsInQueue == 0) {
                sentBytes += bytes;
                onSent.run();
                return;
            }
            int left = bytes;
            for (; left > SEGMENT_BYTES; left -= SEGMENT_BYTES) {
                boolean isFirst = left == bytes;
                unsent.add(new Segment(SEGMENT_BYTES, () -> report(isFirst, onProgress)));
            }
            unsent.add(new Segment(left, onSent));
            fillWindow();
        }

        private void report(boolean isFirst, Runnable onProgress) {
            if (isFirst) {
                reportedNanos = scheduler.now();
            } else if (scheduler.now() - reportedNanos >= PROGRESS_INTERVAL_NANOS) {
                reportedNanos = scheduler.now();
                onProgress.run();
            }
        }

        private void fillWindow() {
            while (!unsent.isEmpty() && bytesInQueue < TCP_WINDOW_BYTES) {
                Segment segment = unsent.remove();
                segmentsInQueue++;
                bytesInQueue += segment.bytes();
                sentBytes += segment.bytes();
                busyUntilNanos = Math.max(busyUntilNanos, scheduler.now())
                        + 1
                        + TimeUnit.SECONDS.toNanos(segment.bytes()) / bytesPerSecond;
                scheduler.after(busyUntilNanos - scheduler.now(), () -> {
                    segmentsInQueue--;
                    bytesInQueue -= segment.bytes();
                    segment.onSent().run();
                    fillWindow();
                });
            }
        }

        /** Discards what is not in the link's queue yet. */
        void reset() {
            unsent.clear();
        }
    }
}
