package org.rmqtt.core.client;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.rmqtt.core.env.Environment;

/**
 * Decides when listeners slow down new connections, by RMQTT's {@code node.busy} keys. The load is sampled only while many handshakes
 * are in progress, and never on an event loop. Thread-safe.
 */
public final class BusyCheck {

    /** An overloaded node runs this many handshakes of a listener at once. */
    static final int HANDSHAKES_WHILE_OVERLOADED = 32;

    private final Environment env;
    private final LongSupplier cpuNanos;
    private final DoubleSupplier loadAverage;
    private final AtomicBoolean isSampling = new AtomicBoolean();
    private volatile Thresholds thresholds;
    private volatile Sample last;

    /**
     * The settings.
     *
     * @param cpuPercent of all processors that the process may use
     * @param handshakes in progress on one listener; 0 for no threshold
     */
    public record Thresholds(
            boolean isEnabled, Duration interval, double loadAverage, double cpuPercent, int handshakes) {}

    private record Sample(long nanos, long cpuNanos, double cpuPercent, double loadAverage) {}

    /** {@code cpuNanos} is the CPU time of this process, divided by its number of processors. */
    public BusyCheck(Environment env, Thresholds thresholds, LongSupplier cpuNanos, DoubleSupplier loadAverage) {
        this.env = env;
        this.thresholds = thresholds;
        this.cpuNanos = cpuNanos;
        this.loadAverage = loadAverage;
        this.last = new Sample(env.nanoTime(), cpuNanos.getAsLong(), 0, 0);
    }

    /** Changes the settings. */
    public void configure(Thresholds newThresholds) {
        thresholds = newThresholds;
    }

    /** Whether a listener with so many handshakes in progress should let the next one wait. */
    public boolean isBusy(int handshakes) {
        Thresholds now = thresholds;
        if (!now.isEnabled()) {
            return false;
        }
        if (now.handshakes() > 0 && handshakes >= now.handshakes()) {
            return true;
        }
        if (handshakes < HANDSHAKES_WHILE_OVERLOADED) {
            return false;
        }
        if (env.nanoTime() - last.nanos() >= now.interval().toNanos() && isSampling.compareAndSet(false, true)) {
            Future<?> unused = env.schedule(this::sample, 0);
        }
        Sample sample = last;
        return sample.cpuPercent() > now.cpuPercent() || sample.loadAverage() > now.loadAverage();
    }

    private void sample() {
        try {
            Sample before = last;
            long nanos = env.nanoTime();
            long cpu = cpuNanos.getAsLong();
            double percent = 100.0 * (cpu - before.cpuNanos()) / Math.max(1, nanos - before.nanos());
            last = new Sample(nanos, cpu, Math.min(100, percent), loadAverage.getAsDouble());
        } finally {
            isSampling.set(false);
        }
    }
}
