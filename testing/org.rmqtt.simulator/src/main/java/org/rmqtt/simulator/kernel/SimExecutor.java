package org.rmqtt.simulator.kernel;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RunnableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One thread of a simulated process. It runs its tasks in order, at times that the seed decides. */
public class SimExecutor extends AbstractExecutorService implements ScheduledExecutorService {
    private static final int MAX_TASKS_IN_A_TURN = 64;

    final Scheduler scheduler;
    final SimProcess process;
    final Queue<Runnable> tasks = new ArrayDeque<>();
    private final String name;
    private final boolean modelsBlocking;
    private boolean isAwake;
    private boolean isStalled;
    private boolean isShutDown;
    private long blockedUntil;

    /** How many more tasks it runs before it stalls; 0 if it is not going to. */
    private int tasksUntilStall;

    SimExecutor(SimProcess process, String name, boolean modelsBlocking) {
        this.scheduler = process.scheduler;
        this.process = process;
        this.name = process.name() + "/" + name;
        this.modelsBlocking = modelsBlocking;
    }

    String name() {
        return name;
    }

    /** A stalled thread runs nothing, while the rest of its process goes on. */
    public final void setStalled(boolean stalled) {
        isStalled = stalled;
        tasksUntilStall = 0;
        wake();
    }

    /** Stalls in the middle of some work: after so many more tasks that leave others queued. */
    public final void stallAfter(int taskCount) {
        tasksUntilStall = taskCount;
    }

    final boolean isStalled() {
        return isStalled;
    }

    /** Whether it has nothing to run now; timers do not count. */
    public boolean isIdle() {
        return tasks.isEmpty();
    }

    /** Whether it is about to run tasks. */
    final boolean isRunnable() {
        return !isIdle() && mayRun();
    }

    private boolean mayRun() {
        return !isStalled && process.isRunning();
    }

    long block(long nanos) {
        if (!modelsBlocking) {
            return -1;
        }
        blockedUntil = Math.max(blockedUntil, scheduler.now()) + nanos;
        return blockedUntil;
    }

    @Override
    public final void execute(Runnable task) {
        SimExecutor caller = scheduler.current;
        if (caller != null && caller.blockedUntil > scheduler.now()) {
            scheduler.after(caller.blockedUntil - scheduler.now(), () -> enqueue(task));
        } else if (!isShutDown) {
            enqueue(task);
        }
    }

    private void enqueue(Runnable task) {
        if (process.isAlive()) {
            tasks.add(task);
            wake();
        }
    }

    final void wake() {
        if (!isAwake && isRunnable()) {
            isAwake = true;
            scheduler.after(Math.max(0, blockedUntil - scheduler.now()) + scheduler.jitter(), this::turn);
        }
    }

    private void turn() {
        if (mayRun()) {
            scheduler.current = this;
            scheduler.trace(name.hashCode());
            try {
                beginTurn();
                int count = scheduler.dice().oneIn(4) ? 1 : MAX_TASKS_IN_A_TURN;
                while (count-- > 0 && !tasks.isEmpty() && mayRun() && blockedUntil <= scheduler.now()) {
                    tasks.remove().run();
                    if (tasksUntilStall > 0 && !tasks.isEmpty() && --tasksUntilStall == 0) {
                        isStalled = true;
                    }
                }
            } catch (SimProcess.Killed e) {
                // the process has died while this thread was blocked
            } finally {
                scheduler.current = null;
            }
        }
        isAwake = false;
        wake();
    }

    /** Runs before the tasks of each turn. */
    void beginTurn() {}

    private final class Timer<T> extends FutureTask<T> implements ScheduledFuture<T> {
        private final long due;

        Timer(Callable<T> task, long delayNanos) {
            super(task);
            due = scheduler.now() + delayNanos;
        }

        @Override
        protected void setException(Throwable failure) {
            if (!(failure instanceof SimProcess.Killed)) {
                scheduler.fail(failure);
            }
            super.setException(failure);
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            process.blockUntil(this::isDone, Long.MAX_VALUE);
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            process.blockUntil(this::isDone, unit.toMillis(timeout));
            return super.get(0, unit);
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(due - scheduler.now(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }

        void repeat(long periodNanos) {
            if (runAndReset()) {
                later(() -> repeat(periodNanos), periodNanos);
            }
        }
    }

    final void later(Runnable task, long delayNanos) {
        if (delayNanos <= 0) {
            execute(task);
        } else {
            scheduler.after(delayNanos, () -> execute(task));
        }
    }

    @Override
    protected final <T> RunnableFuture<T> newTaskFor(Runnable task, T result) {
        return new Timer<>(Executors.callable(task, result), 0);
    }

    @Override
    protected final <T> RunnableFuture<T> newTaskFor(Callable<T> task) {
        return new Timer<>(task, 0);
    }

    @Override
    public final ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return schedule(Executors.callable(task), delay, unit);
    }

    @Override
    public final <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        Timer<V> timer = new Timer<>(task, unit.toNanos(delay));
        later(timer, unit.toNanos(delay));
        return timer;
    }

    @Override
    public final ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period, TimeUnit unit) {
        return scheduleWithFixedDelay(task, delay, period, unit);
    }

    @Override
    public final ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long delay, long period, TimeUnit unit) {
        Timer<Object> timer = new Timer<>(Executors.callable(task), unit.toNanos(delay));
        later(() -> timer.repeat(unit.toNanos(period)), unit.toNanos(delay));
        return timer;
    }

    @Override
    public final void shutdown() {
        isShutDown = true;
    }

    @Override
    public final List<Runnable> shutdownNow() {
        isShutDown = true;
        List<Runnable> left = List.copyOf(tasks);
        tasks.clear();
        return left;
    }

    @Override
    public final boolean isShutdown() {
        return isShutDown;
    }

    @Override
    public final boolean isTerminated() {
        return isShutDown && tasks.isEmpty();
    }

    @Override
    public final boolean awaitTermination(long timeout, TimeUnit unit) {
        return process.blockUntil(this::isTerminated, unit.toMillis(timeout));
    }
}
