package org.rmqtt.api.time;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * The system clock plus an offset. Each read compares the system clock with the monotonic one, and the offset absorbs a step before the
 * caller can see it. Plug-ins use {@link BrokerTime}. Thread-safe and lock-free.
 */
public final class SteadyClock {
    /** A smaller step is followed, so the offset stays 0 on a machine whose clock is only slewed. */
    private static final long STEP_MILLIS = 250;

    private static final long MEASUREMENT_MILLIS = 20;
    private static final long REFRESH_MILLIS = 10_000;

    private final LongSupplier systemMillis;
    private final LongSupplier nanoTime;
    private final LongSupplier suspendedMillis;
    private final AtomicReference<Anchor> anchor;

    /** Simultaneous readings of the sources, and the offset since then. */
    private record Anchor(long system, long monotonic, long suspended, long offset) {
        long deviation(long systemNow, long monotonicNow) {
            return (systemNow - system) - (monotonicNow - monotonic);
        }
    }

    /**
     * Starts with the offset 0.
     *
     * @param suspendedMillis grows by the time for which the machine is suspended; read only after the two clocks have diverged
     */
    public SteadyClock(LongSupplier systemMillis, LongSupplier nanoTime, LongSupplier suspendedMillis) {
        this.systemMillis = systemMillis;
        this.nanoTime = nanoTime;
        this.suspendedMillis = suspendedMillis;
        anchor = new AtomicReference<>(measure(true, 0));
    }

    /** The time in milliseconds. */
    public long millis() {
        Anchor last = latest();
        long system = systemMillis.getAsLong();
        if (isValid(last, system)) {
            return system + last.offset();
        }
        Anchor next = update();
        return next.system() + next.offset();
    }

    /** How far this clock is ahead of the system clock. It changes only with a step or {@link #setOffsetMillis}. */
    public long offsetMillis() {
        Anchor last = latest();
        return (isValid(last, systemMillis.getAsLong()) ? last : update()).offset();
    }

    /** Sets the clock, at a start or to the time of a cluster. This changes every age. */
    public void setOffsetMillis(long offset) {
        anchor.set(measure(true, offset));
    }

    private Anchor latest() {
        return Objects.requireNonNull(anchor.get());
    }

    /** An anchor is replaced regularly, so that drift between the two clocks does not add up to a step. */
    private boolean isValid(Anchor last, long system) {
        long monotonic = monotonicMillis();
        return Math.abs(last.deviation(system, monotonic)) < STEP_MILLIS
                && monotonic - last.monotonic() < REFRESH_MILLIS;
    }

    private Anchor update() {
        while (true) {
            Anchor last = latest();
            Anchor now = measure(false, 0);
            long suspended = last.suspended();
            long offset = last.offset();
            if (Math.abs(last.deviation(now.system(), now.monotonic())) >= STEP_MILLIS) {
                now = measure(true, 0);
                suspended = now.suspended();
                long slept = suspended - last.suspended();
                long step = last.deviation(now.system(), now.monotonic()) - (slept < STEP_MILLIS ? 0 : slept);
                offset -= Math.abs(step) < STEP_MILLIS ? 0 : step;
            }
            Anchor next = new Anchor(now.system(), now.monotonic(), suspended, offset);
            if (anchor.compareAndSet(last, next)) {
                return next;
            }
        }
    }

    /** A pause of the thread between two readings would look like a step, so such a measurement is repeated. */
    private Anchor measure(boolean readsSuspended, long offset) {
        while (true) {
            long before = monotonicMillis();
            long suspended = readsSuspended ? suspendedMillis.getAsLong() : 0;
            long system = systemMillis.getAsLong();
            long after = monotonicMillis();
            if (after - before <= MEASUREMENT_MILLIS) {
                return new Anchor(system, after, suspended, offset);
            }
        }
    }

    private long monotonicMillis() {
        return nanoTime.getAsLong() / 1_000_000;
    }
}
