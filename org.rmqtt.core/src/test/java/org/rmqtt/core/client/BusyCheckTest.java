package org.rmqtt.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.env.SeededEnvironment;

class BusyCheckTest {

    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final int MANY = BusyCheck.HANDSHAKES_WHILE_OVERLOADED;

    private long nanos;
    private long cpuNanos;
    private double loadAverage;

    private final BusyCheck check = new BusyCheck(
            new SeededEnvironment(1) {
                @Override
                public long nanoTime() {
                    return nanos;
                }

                @Override
                public Future<?> schedule(Runnable task, long delayMillis) {
                    return CompletableFuture.runAsync(task, Runnable::run);
                }
            },
            new BusyCheck.Thresholds(true, INTERVAL, 80, 90, 0),
            () -> cpuNanos,
            () -> loadAverage);

    private void runInterval(int cpuPercent) {
        nanos += INTERVAL.toNanos();
        cpuNanos += INTERVAL.toNanos() / 100 * cpuPercent;
    }

    @Test
    void slowsManyHandshakesWhileTheProcessIsSaturated() {
        runInterval(95);
        assertThat(check.isBusy(MANY)).isTrue();
        assertThat(check.isBusy(MANY - 1)).isFalse();
        runInterval(85);
        assertThat(check.isBusy(MANY)).isFalse();
    }

    @Test
    void theLoadAverageCountsFromTheNextSample() {
        loadAverage = 81;
        assertThat(check.isBusy(MANY)).isFalse();
        runInterval(0);
        assertThat(check.isBusy(MANY)).isTrue();
    }

    @Test
    void theHandshakeThresholdAppliesWithoutLoadUnlessTheCheckIsOff() {
        check.configure(new BusyCheck.Thresholds(true, INTERVAL, 80, 90, 5));
        assertThat(check.isBusy(4)).isFalse();
        assertThat(check.isBusy(5)).isTrue();
        check.configure(new BusyCheck.Thresholds(false, INTERVAL, 80, 90, 5));
        runInterval(100);
        assertThat(check.isBusy(MANY)).isFalse();
    }
}
