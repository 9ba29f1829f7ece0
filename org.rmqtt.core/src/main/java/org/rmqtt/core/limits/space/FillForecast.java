package org.rmqtt.core.limits.space;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.rmqtt.core.limits.capacity.StoreUsage;

/**
 * Predicts when a store is full. Only growth in each of three successive intervals counts, so that a single burst predicts nothing. Not
 * thread-safe.
 */
public final class FillForecast {
    private static final int INTERVALS = 3;
    private static final int SAMPLES_PER_INTERVAL = 10;

    /** A forecast outlasts a pause of the publishers by this long, unless the store shrinks. */
    private static final long HOLD_MILLIS = Duration.ofMinutes(5).toMillis();

    /** Half a minute says too little about a store that is nearly empty. The longest interval covers periodic batches. */
    private final List<Trend> trends = List.of(
            new Trend(Duration.ofSeconds(10), 10),
            new Trend(Duration.ofMinutes(5), 0),
            new Trend(Duration.ofHours(2), 0));

    private double heldRate;
    private long heldMillis;
    private long heldBytes;

    private static final class Trend {
        final long intervalMillis;
        final int minPercent;
        final NavigableMap<Long, Long> samples = new TreeMap<>();

        Trend(Duration interval, int minPercent) {
            this.intervalMillis = interval.toMillis();
            this.minPercent = minPercent;
        }

        void sample(long millis, long bytes) {
            if (samples.isEmpty() || millis - samples.lastKey() >= intervalMillis / SAMPLES_PER_INTERVAL) {
                samples.put(millis, bytes);
            }
            if (samples.size() > (INTERVALS + 1) * SAMPLES_PER_INTERVAL) {
                samples.pollFirstEntry();
            }
        }

        /** The slowest growth of the last intervals, in bytes per millisecond. */
        double rate(long millis, long bytes) {
            double slowest = Double.MAX_VALUE;
            Map.Entry<Long, Long> end = Map.entry(millis, bytes);
            for (int i = 0; i < INTERVALS; i++) {
                Map.Entry<Long, Long> start = samples.floorEntry(end.getKey() - intervalMillis);
                if (start == null) {
                    return 0;
                }
                slowest = Math.min(
                        slowest, (double) (end.getValue() - start.getValue()) / (end.getKey() - start.getKey()));
                end = start;
            }
            return slowest;
        }
    }

    /**
     * Adds a sample, and returns the time until the store is full; empty unless it is growing.
     *
     * @param millis of a monotonic clock
     */
    public Optional<Duration> update(long millis, StoreUsage usage) {
        double rate = 0;
        for (Trend trend : trends) {
            if (usage.isAbove(trend.minPercent)) {
                rate = Math.max(rate, trend.rate(millis, usage.used()));
            }
            trend.sample(millis, usage.used());
        }
        if (rate >= heldRate || millis - heldMillis > HOLD_MILLIS || usage.used() < heldBytes - heldBytes / 10) {
            heldRate = rate;
            heldMillis = millis;
            heldBytes = usage.used();
        }
        return heldRate > 0 && usage.used() < usage.limit()
                ? Optional.of(Duration.ofMillis((long) ((usage.limit() - usage.used()) / heldRate)))
                : Optional.empty();
    }
}
