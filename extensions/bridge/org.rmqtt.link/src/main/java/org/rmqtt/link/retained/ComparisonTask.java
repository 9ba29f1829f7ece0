package org.rmqtt.link.retained;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jetbrains.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Steps a {@link Comparison} on the thread that all links share, once a second and when it asks. Thread-safe. */
public final class ComparisonTask implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ComparisonTask.class);

    /** Lets new filters and frames accumulate. */
    private static final long WAKE_MILLIS = 5;

    private final ScheduledExecutorService thread;
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private final Comparison comparison;

    /** Null before the start, and after the end. */
    private volatile @Nullable Future<?> timer;

    /** The factory gets what wakes the task. */
    public ComparisonTask(ScheduledExecutorService thread, Function<Runnable, Comparison> factory) {
        this.thread = thread;
        this.comparison = factory.apply(this::wake);
    }

    /** What it steps. */
    public Comparison comparison() {
        return comparison;
    }

    /** The data connection is open. Further calls do nothing. */
    public synchronized void start() {
        if (timer == null) {
            timer = thread.scheduleWithFixedDelay(this::step, 1, 1, TimeUnit.SECONDS);
            wake();
        }
    }

    private void wake() {
        if (timer != null && isWoken.compareAndSet(false, true)) {
            var unused = thread.schedule(this::step, WAKE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void step() {
        isWoken.set(false);
        try {
            if (timer != null) {
                comparison.step(System.nanoTime());
            }
        } catch (RuntimeException e) {
            LOG.error("Failed to compare the retained messages of a link", e);
        }
    }

    @Override
    public synchronized void close() {
        Future<?> running = timer;
        timer = null;
        if (running != null) {
            running.cancel(false);
        }
        comparison.close();
    }
}
