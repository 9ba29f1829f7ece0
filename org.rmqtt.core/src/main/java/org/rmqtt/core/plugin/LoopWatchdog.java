package org.rmqtt.core.plugin;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.PluginMonitor.StuckLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts slow hook calls, and reports event loops that are blocked. Confined to its own thread.
 *
 * <p>Load must not look like a stuck loop. So time is counted in samples and not read from a clock, which ignores a pause of the
 * whole process. A loop that is running is charged only its CPU time, which ignores the time that it waits for a processor.
 */
public final class LoopWatchdog {
    /** The samples in a second. */
    public static final int SAMPLES_PER_SECOND = 20;

    /** After so long, the stack of a blocked loop is logged. */
    public static final int WARN_SECONDS = 5;

    /** After so long, a blocked loop is stuck. */
    public static final int STUCK_SECONDS = 20;

    private static final Logger LOG = LoggerFactory.getLogger(LoopWatchdog.class);
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A call that so many consecutive samples see has taken more than 100 ms. */
    private static final int SLOW_SAMPLES = 3;

    /** A runnable thread that uses less CPU time in a second is blocked in a system call. */
    private static final long MIN_RUNNING_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private enum State {
        RESPONSIVE,
        BLOCKED,
        STUCK
    }

    private final HookMonitor monitor;
    private final ToLongFunction<Thread> cpuNanos;
    private final List<Watch> watches;
    private long samples;

    /**
     * Watches loops whenever {@link #sample} is called.
     *
     * @param loops each runs a task at the end of its loop's current turn
     * @param cpuNanos the CPU time of a thread
     */
    public LoopWatchdog(HookMonitor monitor, List<? extends Executor> loops, ToLongFunction<Thread> cpuNanos) {
        this.monitor = monitor;
        this.cpuNanos = cpuNanos;
        watches = IntStream.range(0, loops.size())
                .mapToObj(index -> new Watch(index, loops.get(index)))
                .toList();
        watches.forEach(Watch::attach);
    }

    /** Samples on a new thread, until the returned executor is shut down. */
    public ScheduledExecutorService start() {
        ScheduledExecutorService thread = monitor.env().newExecutor("rmqtt-watchdog", 1);
        long period = SECOND_NANOS / SAMPLES_PER_SECOND;
        // a fixed rate would catch up after a pause
        Future<?> unused = thread.scheduleWithFixedDelay(this::sample, period, period, TimeUnit.NANOSECONDS);
        return thread;
    }

    /** Takes one sample of each loop. */
    public void sample() {
        watches.forEach(Watch::sampleCall);
        if (++samples % SAMPLES_PER_SECOND == 0) {
            watches.forEach(Watch::checkProgress);
            monitor.setStuckLoops(
                    watches.stream().flatMap(watch -> watch.stuck().stream()).toList());
        }
    }

    /** One loop. */
    private final class Watch {
        private final int index;
        private final Executor loop;

        /** Null until the loop has run its first task. */
        private volatile @Nullable CallMarker marker;

        private volatile boolean isProbePending;
        private State state = State.RESPONSIVE;
        private long call = CallMarker.NONE;
        private long callSamples;
        private long blockedNanos;

        /** The CPU time at the last check; -1 if the loop was responsive then. */
        private long lastCpuNanos = -1;

        Watch(int index, Executor loop) {
            this.index = index;
            this.loop = loop;
        }

        void attach() {
            loop.execute(() -> marker = monitor.attach());
        }

        void sampleCall() {
            CallMarker attached = marker;
            long now = attached == null ? CallMarker.NONE : attached.current();
            callSamples = now == call ? callSamples + 1 : 1;
            call = now;
            if (call != CallMarker.NONE && callSamples == SLOW_SAMPLES) {
                monitor.faultsOf(call).onSlowCall();
            }
        }

        void checkProgress() {
            CallMarker attached = marker;
            if (attached == null) {
                return;
            }
            if (isProbePending) {
                onBlocked(attached.thread());
                return;
            }
            if (state != State.RESPONSIVE) {
                LOG.info("Event loop {} has recovered after {} s", index, blockedSeconds());
            }
            state = State.RESPONSIVE;
            blockedNanos = 0;
            lastCpuNanos = -1;
            isProbePending = true;
            loop.execute(() -> isProbePending = false);
        }

        private void onBlocked(Thread thread) {
            blockedNanos += charge(thread);
            if (state == State.RESPONSIVE && blockedSeconds() >= WARN_SECONDS) {
                state = State.BLOCKED;
                LOG.warn("Blocked thread: {}; its clients are not served", describe(), stack(thread));
            } else if (state == State.BLOCKED && blockedSeconds() >= STUCK_SECONDS) {
                state = State.STUCK;
                LOG.error(
                        "Stuck thread: {}; the liveness and readiness probes fail until it recovers",
                        describe(),
                        stack(thread));
            }
        }

        /** How much of the last second counts as blocked. */
        private long charge(Thread thread) {
            long before = lastCpuNanos;
            lastCpuNanos = cpuNanos.applyAsLong(thread);
            if (before < 0) {
                return 0;
            }
            long used = lastCpuNanos - before;
            boolean isRunning = thread.getState() == Thread.State.RUNNABLE && used >= MIN_RUNNING_NANOS;
            return isRunning ? Math.min(used, SECOND_NANOS) : SECOND_NANOS;
        }

        private long blockedSeconds() {
            return blockedNanos / SECOND_NANOS;
        }

        private String bundle() {
            return call == CallMarker.NONE ? "" : monitor.faultsOf(call).bundle();
        }

        private String describe() {
            return "event loop " + index + " has been blocked for " + blockedSeconds() + " s"
                    + (bundle().isEmpty() ? "" : " by plug-in " + bundle());
        }

        Optional<StuckLoop> stuck() {
            return state == State.STUCK ? Optional.of(new StuckLoop(index, bundle(), describe())) : Optional.empty();
        }
    }

    /** The logger prints it as the stack trace of an exception. */
    private static Throwable stack(Thread thread) {
        Throwable trace = new Throwable("the stack of " + thread.getName() + ", which is " + thread.getState());
        trace.setStackTrace(thread.getStackTrace());
        return trace;
    }
}
