package org.rmqtt.api.security.support;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Allows checks on all processors while they get their CPU time without waiting for it, and on half of them otherwise. Thread priorities
 * cannot do that, because the JVM ignores them on Linux. Thread-safe.
 */
final class IdleProcessors {
    /** Many time slices of the scheduler, so that short checks notice their competitors too. */
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final double MIN_CPU_SHARE = 0.75;

    private final int processors;
    private volatile int limit;

    // guarded by this
    private long elapsedNanos;
    private long cpuNanos;

    IdleProcessors(int processors) {
        this.processors = processors;
        limit = processors;
    }

    /** How many checks may run at a time. */
    int limit() {
        return limit;
    }

    <T> T measure(Supplier<T> check) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        if (!threads.isCurrentThreadCpuTimeSupported()) {
            return check.get();
        }
        long start = System.nanoTime();
        long cpuAtStart = threads.getCurrentThreadCpuTime();
        T result = check.get();
        record(System.nanoTime() - start, threads.getCurrentThreadCpuTime() - cpuAtStart);
        return result;
    }

    synchronized void record(long elapsed, long cpu) {
        elapsedNanos += elapsed;
        cpuNanos += cpu;
        if (elapsedNanos >= SAMPLE_NANOS * limit) {
            boolean hasWaited = (double) cpuNanos / elapsedNanos < MIN_CPU_SHARE;
            limit = hasWaited ? Math.max(1, processors / 2) : Math.min(processors, limit + 1);
            elapsedNanos = 0;
            cpuNanos = 0;
        }
    }
}
