package org.rmqtt.core.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.core.plugin.LoopWatchdog.SAMPLES_PER_SECOND;
import static org.rmqtt.core.plugin.LoopWatchdog.STUCK_SECONDS;
import static org.rmqtt.test.support.Await.until;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.broker.PluginMonitor;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.loop.ManualLoop;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.metrics.Counters;

/** What counts as a stuck loop. The test's own thread plays a loop that is runnable, and whose CPU time the test sets. */
class LoopWatchdogTest {
    private final HookMonitor monitor =
            new HookMonitor(SystemEnvironment.INSTANCE, new Counters(SystemEnvironment.INSTANCE, 1));
    private final ManualLoop loop = ManualLoop.queueing();
    private long cpuNanos;
    private final LoopWatchdog watchdog = new LoopWatchdog(monitor, List.of(loop), thread -> cpuNanos);

    @BeforeEach
    void attach() {
        loop.runTasks();
    }

    private void elapse(int seconds, int cpuPercent) {
        for (int i = 0; i < seconds * SAMPLES_PER_SECOND; i++) {
            cpuNanos += cpuPercent * 10_000_000L / SAMPLES_PER_SECOND;
            watchdog.sample();
        }
    }

    @Test
    void aLoopThatSpinsIsStuckUntilItsNextTurn() {
        elapse(STUCK_SECONDS, 100);
        assertThat(monitor.stuckLoops()).isEmpty();
        elapse(2, 100);
        assertThat(monitor.stuckLoops())
                .containsExactly(new PluginMonitor.StuckLoop(0, "", "event loop 0 has been blocked for 20 s"));

        loop.runTasks();
        elapse(1, 100);
        assertThat(monitor.stuckLoops()).isEmpty();
    }

    @Test
    void aLoopThatIsBlockedInASystemCallIsStuck() {
        elapse(STUCK_SECONDS + 2, 0);
        assertThat(monitor.stuckLoops()).hasSize(1);
    }

    @Test
    void aLoopThatWaitsForAProcessorIsNotStuck() {
        elapse(10 * STUCK_SECONDS, 2);
        assertThat(monitor.stuckLoops()).isEmpty();
    }

    @Test
    void longTurnsDoNotAddUp() {
        for (int turn = 0; turn < 5; turn++) {
            elapse(STUCK_SECONDS / 2, 100);
            assertThat(monitor.stuckLoops()).isEmpty();
            loop.runTasks();
        }
    }

    @Test
    void aPauseOfTheProcessCountsAsOneSample() {
        AtomicLong nanos = new AtomicLong();
        Environment env = new SeededEnvironment(1) {
            @Override
            public long nanoTime() {
                return nanos.get();
            }
        };
        HookMonitor paused = new HookMonitor(env, new Counters(env, 1));
        LoopWatchdog sampler = new LoopWatchdog(paused, List.of(loop), thread -> 0);
        loop.runTasks();
        for (int i = 0; i < 3 * SAMPLES_PER_SECOND; i++) {
            paused.guard("hook", "plug-in").run(plugin -> {
                sampler.sample();
                nanos.addAndGet(Duration.ofHours(1).toNanos());
                sampler.sample();
            });
        }
        assertThat(paused.stuckLoops()).isEmpty();
        assertThat(paused.faults()).extracting(PluginMonitor.Faults::slowCalls).containsExactly(0L);
    }

    @Test
    void aNettyLoopAnswersTheProbeWhenItIsIdleAndAheadOfItsBacklog() {
        try (NettyLoops loops = new NettyLoops(1, "auto")) {
            Executor turnEnd = loops.turnEnds().get(0);
            CompletableFuture<Boolean> idle = new CompletableFuture<>();
            turnEnd.execute(() -> idle.complete(true));
            until("the idle loop answers", idle::isDone);

            CompletableFuture<Boolean> busy = new CompletableFuture<>();
            SessionLoop real = loops.all().get(0);
            CompletableFuture<Boolean> drained = new CompletableFuture<>();
            real.execute(() -> {
                turnEnd.execute(() -> busy.complete(true));
                keepBusy(real, busy, drained);
            });
            until("the busy loop answers", drained::isDone);
        }
    }

    /** The task queue is never empty until the probe has run. */
    private static void keepBusy(SessionLoop loop, Future<?> probe, CompletableFuture<Boolean> drained) {
        if (probe.isDone()) {
            drained.complete(true);
        } else {
            loop.execute(() -> keepBusy(loop, probe, drained));
        }
    }
}
