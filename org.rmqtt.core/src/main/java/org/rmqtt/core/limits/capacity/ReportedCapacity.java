package org.rmqtt.core.limits.capacity;

import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.core.env.Environment;

/** The last report of another node. It expires unless it is renewed, so a lost report blocks nobody for long. Thread-safe. */
public final class ReportedCapacity {
    /** The owner repeats a report at this interval until the resource is available. */
    public static final long RENEWAL_SECONDS = 2;

    private static final long TTL_NANOS = TimeUnit.SECONDS.toNanos(3 * RENEWAL_SECONDS);

    private volatile @Nullable Report report;

    private record Report(Capacity capacity, long expiryNanos) {}

    /** Available until a report arrives. */
    public ReportedCapacity() {}

    /** Records a report. */
    public void set(Capacity capacity, Environment env) {
        report = capacity == Capacity.AVAILABLE ? null : new Report(capacity, env.nanoTime() + TTL_NANOS);
    }

    /** The capacity now. */
    public Capacity get(Environment env) {
        Report last = report;
        return last == null || env.nanoTime() - last.expiryNanos >= 0 ? Capacity.AVAILABLE : last.capacity;
    }
}
