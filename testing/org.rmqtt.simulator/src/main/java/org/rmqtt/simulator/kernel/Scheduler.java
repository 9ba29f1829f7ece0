package org.rmqtt.simulator.kernel;

import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.rmqtt.test.support.history.ClientHistory;

/** Simulated time, and the one queue of events from which everything runs. One seed decides the whole order. Single-threaded. */
public final class Scheduler {
    /** A millisecond in nanoseconds. */
    public static final long MILLIS = 1_000_000;

    /** The time, in milliseconds, of something that has not happened. Durations can be added to it. */
    public static final long NEVER = ClientHistory.NEVER;

    /** More events than this at the speed of ordinary tasks mean that something spins. */
    private static final long MAX_EVENTS = 20_000_000;

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Dice dice;
    private long now;
    private long sequence;
    private long trace;
    private int jitterMicros = 50;
    private Throwable failure;

    /** The executor whose task is running, or null. */
    SimExecutor current;

    private record Event(long time, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return time == other.time ? Long.compare(sequence, other.sequence) : Long.compare(time, other.time);
        }
    }

    /** Something has thrown, or a check has failed. */
    public static final class Failure extends Error {
        private static final long serialVersionUID = 1;

        Failure(Throwable cause) {
            super(cause.toString(), cause);
        }
    }

    static {
        System.setProperty("rmqtt.topic.hash.seed", "1");
    }

    /** Time starts at 0. */
    public Scheduler(long seed) {
        dice = new Dice(seed);
    }

    /** The random numbers of this run. */
    public Dice dice() {
        return dice;
    }

    /** Nanoseconds since the start. */
    public long now() {
        return now;
    }

    /** Milliseconds since the start. */
    public long millis() {
        return now / MILLIS;
    }

    /** Sets how long a thread usually takes to be scheduled. */
    public void setJitterMicros(int micros) {
        jitterMicros = micros;
    }

    /** A scheduling delay: short as a rule, and now and then much longer. */
    public long jitter() {
        return 1000L * dice.between(1, dice.oneIn(50) ? 30 * jitterMicros : jitterMicros);
    }

    /** Runs an action after so many nanoseconds, on no thread of any process. */
    public void after(long nanos, Runnable action) {
        events.add(new Event(now + Math.max(0, Math.min(nanos, Long.MAX_VALUE / 2)), sequence++, action));
    }

    /** The same in milliseconds. */
    public void afterMillis(long millis, Runnable action) {
        after(TimeUnit.MILLISECONDS.toNanos(millis), action);
    }

    /** Adds something that has happened to the trace hash. */
    public void trace(long value) {
        trace = Dice.mix(trace + now) ^ value;
    }

    /** The hash of everything that has happened. */
    public long traceHash() {
        return trace;
    }

    /** Ends the run with a failure; the first one counts. */
    public void fail(Throwable cause) {
        failure = failure == null ? cause : failure;
    }

    /** The name of the thread whose task is running; empty outside of any. */
    public String currentThread() {
        return current == null ? "" : current.name();
    }

    /**
     * The running task blocks in a system call for so long: what it submits from now on arrives that much later.
     *
     * @return the time at which the call returns; -1 if this thread does not model blocking, so that the call is instant
     */
    public long block(long nanos) {
        return current == null ? -1 : current.block(nanos);
    }

    /** Runs events for so long. */
    public void runFor(long millis) {
        runUntil(() -> false, millis);
    }

    /**
     * Runs events until a condition holds. A task may call this: its own thread is blocked meanwhile, and all others go on.
     *
     * @return false after the timeout
     * @throws Failure if any task has thrown
     */
    public boolean runUntil(BooleanSupplier condition, long timeoutMillis) {
        long deadline = now + Math.min(TimeUnit.MILLISECONDS.toNanos(timeoutMillis), Long.MAX_VALUE / 2);
        SimExecutor caller = current;
        current = null;
        try {
            while (failure == null && !condition.getAsBoolean()) {
                if (events.isEmpty() || events.peek().time() > deadline) {
                    now = Math.max(now, deadline);
                    return false;
                }
                step();
            }
        } finally {
            current = caller;
        }
        if (failure != null) {
            throw new Failure(failure);
        }
        return true;
    }

    private void step() {
        Event next = events.poll();
        now = Math.max(now, next.time());
        try {
            next.action().run();
        } catch (RuntimeException | AssertionError | StackOverflowError | Failure e) {
            fail(e);
        }
        if (sequence > MAX_EVENTS) {
            fail(new AssertionError("livelock: more than " + MAX_EVENTS + " events"));
        }
    }
}
