package org.rmqtt.transport.listener;

import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The file descriptors that the client sockets of all listeners may use: the limit of the process, less what everything else has open,
 * less a reserve for the journal, other nodes and the API. Thread-safe.
 */
final class DescriptorBudget {
    static final DescriptorBudget OF_PROCESS = ofProcess();

    private static final long MAX_RESERVE = 512;
    private static final long MIN_SAMPLE_MILLIS = 1000;

    private final long limit;
    private final long reserve;
    private final LongSupplier open;
    private final Executor sampler;
    private final AtomicLong sockets = new AtomicLong();
    private final AtomicLong sampledNanos;
    private volatile long capacity;

    /** {@code open} counts the descriptors of the process, which takes too long for a loop; {@code sampler} runs it. */
    DescriptorBudget(long limit, LongSupplier open, Executor sampler, long nowNanos) {
        this.limit = limit;
        this.reserve = Math.min(MAX_RESERVE, limit / 8);
        this.open = open;
        this.sampler = sampler;
        this.sampledNanos = new AtomicLong(nowNanos);
        sample();
    }

    private static DescriptorBudget ofProcess() {
        try {
            if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                    && unix.getMaxFileDescriptorCount() > 0) {
                return new DescriptorBudget(
                        unix.getMaxFileDescriptorCount(),
                        unix::getOpenFileDescriptorCount,
                        GlobalEventExecutor.INSTANCE,
                        System.nanoTime());
            }
            return unlimited();
        } catch (NoClassDefFoundError | InternalError e) {
            // a runtime without the module jdk.management, or a system without /proc
            return unlimited();
        }
    }

    static DescriptorBudget unlimited() {
        return new DescriptorBudget(Long.MAX_VALUE, () -> 0, Runnable::run, System.nanoTime());
    }

    /**
     * Counts an accepted socket, if it fits or {@code evictOther} starts to close another one. Evicted sockets that are still open may
     * use half of the reserve.
     */
    boolean tryAcquire(long nowNanos, BooleanSupplier evictOther) {
        long count = sockets.incrementAndGet();
        long sampled = sampledNanos.get();
        // the cost of a sample grows with the number of sockets, and so does the interval
        if (nowNanos - sampled >= TimeUnit.MILLISECONDS.toNanos(Math.max(MIN_SAMPLE_MILLIS, count))
                && sampledNanos.compareAndSet(sampled, nowNanos)) {
            sampler.execute(this::sample);
        }
        long excess = count - capacity;
        if (excess <= 0 || (excess <= reserve / 2 && evictOther.getAsBoolean())) {
            return true;
        }
        release();
        return false;
    }

    void release() {
        sockets.decrementAndGet();
    }

    private void sample() {
        long before = sockets.get();
        long others = open.getAsLong() - Math.max(before, sockets.get());
        capacity = limit - reserve - Math.max(0, others);
    }

    /** Why {@link #tryAcquire} fails, for the log. */
    String refusal() {
        return "the limit of " + limit + " file descriptors (ulimit -n) allows only " + Math.max(0, capacity)
                + " connections";
    }
}
