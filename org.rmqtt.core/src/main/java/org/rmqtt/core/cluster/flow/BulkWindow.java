package org.rmqtt.core.cluster.flow;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.rmqtt.core.env.Environment;

/**
 * The congestion window of the bulk transfers to one node. As in LEDBAT, it shrinks when the round-trip time rises above its minimum. Bulk
 * data therefore waits here, and not in the link's queue ahead of heartbeats and live messages. Confined to one thread.
 */
public final class BulkWindow {
    /** A transfer up to this size is sent like a live message. */
    public static final int SMALL_TRANSFER_BYTES = 4 * 1024;

    /** Also the initial size. The windows of all loops and peers share one link, and together must not delay its heartbeats. */
    private static final int MIN_BYTES = 16 * 1024;

    /** Up to this size, delay may come from busy nodes, so only a slow round trip counts as congestion. */
    private static final int SMALL_WINDOW_BYTES = 64 * 1024;

    private static final long SLOW_ROUND_TRIP_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int MAX_BYTES = 4 * 1024 * 1024;
    private static final int MAX_CHUNK_BYTES = 256 * 1024;
    /** At a low rate the chunks are small, so that receivers still see progress. */
    private static final int MIN_CHUNKS_PER_SECOND = 16;
    /** The window grows below this queueing delay, and shrinks above twice as much. */
    private static final long TARGET_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(40);
    /** After a longer pause, the link is measured again. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Environment env;
    private final TransferRate rate;
    private final ObjLongConsumer<Runnable> timer;
    private final Queue<Runnable> senders = new ArrayDeque<>();
    private long windowBytes = MIN_BYTES;
    private long bytesInFlight;
    private long minRoundTripNanos = Long.MAX_VALUE;
    private long lastArrivalNanos;
    private long pausedUntilNanos;
    /** Whether {@link #drain} is running or scheduled. */
    private boolean isDraining;

    private boolean isClosed;

    /** The timer runs a task on this window's thread, after a delay in nanoseconds. */
    public BulkWindow(Environment env, TransferRate rate, ObjLongConsumer<Runnable> timer) {
        this.env = env;
        this.rate = rate;
        this.timer = timer;
        this.lastArrivalNanos = env.nanoTime();
        this.pausedUntilNanos = lastArrivalNanos;
    }

    /** Runs a sender when it may send one chunk, which can be at once, or when the window is closed. Senders take turns. */
    public void whenReady(Runnable sender) {
        senders.add(sender);
        wake();
    }

    /** The size that the next chunk should have. */
    public int chunkBytes() {
        restartIfIdle();
        return (int)
                Math.min(MAX_CHUNK_BYTES, Math.min(windowBytes / 2, rate.bytesPerSecond() / MIN_CHUNKS_PER_SECOND));
    }

    /** A chunk is being sent. Returns what the sender must run when it has arrived. */
    public Runnable onSent(long bytes) {
        restartIfIdle();
        long sentNanos = env.nanoTime();
        bytesInFlight += bytes;
        pausedUntilNanos = rate.reserve(bytes);
        boolean usesWindow = bytesInFlight >= windowBytes / 4;
        return () -> onArrived(bytes, sentNanos, usesWindow);
    }

    private void restartIfIdle() {
        if (bytesInFlight == 0 && env.nanoTime() - lastArrivalNanos > IDLE_NANOS) {
            windowBytes = MIN_BYTES;
            minRoundTripNanos = Long.MAX_VALUE;
        }
    }

    private void onArrived(long bytes, long sentNanos, boolean usesWindow) {
        bytesInFlight -= bytes;
        lastArrivalNanos = env.nanoTime();
        long roundTrip = lastArrivalNanos - sentNanos;
        minRoundTripNanos = Math.min(minRoundTripNanos, roundTrip);
        boolean isHarmless = windowBytes < SMALL_WINDOW_BYTES && roundTrip < SLOW_ROUND_TRIP_NANOS;
        long delay = isHarmless ? 0 : roundTrip - minRoundTripNanos;
        if (delay > 2 * TARGET_DELAY_NANOS) {
            windowBytes = Math.max(MIN_BYTES, windowBytes - bytes / 2);
        } else if (delay < TARGET_DELAY_NANOS && usesWindow) {
            windowBytes = Math.min(MAX_BYTES, windowBytes + bytes / 2);
        }
        wake();
    }

    private void wake() {
        if (!isDraining) {
            drain();
        }
    }

    private void drain() {
        while (!senders.isEmpty() && (isClosed || bytesInFlight + chunkBytes() <= windowBytes)) {
            isDraining = true;
            long pause = pausedUntilNanos - env.nanoTime();
            if (pause > 0) {
                timer.accept(this::drain, pause);
                return;
            }
            try {
                senders.remove().run();
            } finally {
                isDraining = false;
            }
        }
        isDraining = false;
    }

    /** The receiver has gone, and the chunks in flight will not be acknowledged. */
    public void close() {
        isClosed = true;
        timer.accept(this::wake, 0);
    }

    /** See {@link #close}. */
    public boolean isClosed() {
        return isClosed;
    }
}
