package org.rmqtt.core.cluster.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.env.Backoff;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.kernel.SimProcess;

/** The building blocks of flow control, on simulated time. */
class FlowTest {
    private final Scheduler scheduler = new Scheduler(1);
    private final SimProcess env = new SimProcess(scheduler, "node", 1);
    private long linkBusyUntilNanos;
    private long arrivedBytes;

    @Test
    void delaysDoubleUpToTheMaximumWithJitter() {
        Backoff backoff = new Backoff(env, 100, 400);
        List<Long> millis = Stream.generate(backoff::nextNanos)
                .map(TimeUnit.NANOSECONDS::toMillis)
                .limit(10)
                .toList();

        assertThat(millis.get(0)).isBetween(80L, 120L);
        assertThat(millis.get(1)).isBetween(160L, 240L);
        assertThat(millis.stream().skip(2).distinct())
                .hasSizeGreaterThan(4)
                .allMatch(each -> each >= 320 && each <= 480);
    }

    @Test
    void onlyTheProgressOfEarlierOperationsRestartsATimeout() {
        ProgressClock clock = new ProgressClock(env);
        long start = env.nanoTime();
        scheduler.runFor(1000);
        clock.onProgress(start - 1);
        long lastProgress = env.nanoTime();
        scheduler.runFor(1000);
        clock.onProgress(start + 1);

        assertThat(clock.stalledNanos(start))
                .isEqualTo(env.nanoTime() - lastProgress)
                .isPositive();
    }

    /** Sends without end over a link with a round-trip time of 50 ms. */
    private void saturate(BulkWindow window, long[] bytesPerSecond) {
        window.whenReady(() -> {
            int bytes = window.chunkBytes();
            Runnable arrived = window.onSent(bytes);
            linkBusyUntilNanos =
                    Math.max(linkBusyUntilNanos, scheduler.now()) + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond[0];
            scheduler.after(linkBusyUntilNanos - scheduler.now() + 50_000_000, () -> {
                arrivedBytes += bytes;
                arrived.run();
            });
            saturate(window, bytesPerSecond);
        });
    }

    @Test
    void theWindowsOfSeveralLoopsLeaveANarrowLinkRoomForHeartbeats() {
        TransferRate rate = new TransferRate(env, () -> 1L << 30);
        for (int loop = 0; loop < 4; loop++) {
            saturate(new BulkWindow(env, rate, (task, nanos) -> scheduler.after(nanos, task)), new long[] {64 << 10});
        }

        for (int i = 0; i < 100; i++) {
            scheduler.runFor(100);
            assertThat(TimeUnit.NANOSECONDS.toMillis(linkBusyUntilNanos - scheduler.now()))
                    .isLessThan(2000);
        }
    }

    @Test
    void theBulkWindowFillsALinkAndShrinksWithIt() {
        long[] bytesPerSecond = {20_000_000};
        saturate(
                new BulkWindow(
                        env,
                        new TransferRate(env, () -> Long.MAX_VALUE),
                        (task, nanos) -> scheduler.after(nanos, task)),
                bytesPerSecond);
        scheduler.runFor(5000);
        assertThat(arrivedBytes).isGreaterThan(85_000_000);

        bytesPerSecond[0] = 1_000_000;
        scheduler.runFor(10_000);
        assertThat(TimeUnit.NANOSECONDS.toMillis(linkBusyUntilNanos - scheduler.now()))
                .isLessThan(200);
    }
}
