package org.rmqtt.simulator.kernel;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SessionLoops;
import org.rmqtt.core.env.Environment;

/** One process: its clocks, its randomness, its threads and its session loops. It can be paused and killed. */
public final class SimProcess implements Environment, SessionLoops {
    /** The wall clock at the start of every run. */
    public static final long EPOCH_MILLIS = 1_800_000_000_000L;

    private static final long HEAP_BYTES = 512L << 20;

    final Scheduler scheduler;
    private final String name;
    private final Dice dice;
    private final Dice collector;
    private final long nanoOrigin;
    private final List<SimExecutor> threads = new ArrayList<>();
    private final List<SimLoop> loops = new ArrayList<>();
    private final SimExecutor timer;
    private IntUnaryOperator batchLimits = IntUnaryOperator.identity();
    private long clockOffsetMillis;
    private long suspendedMillis;
    private boolean isPaused;
    private boolean isAlive = true;

    /** Unwinds a thread that was blocked when its process died. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1;

        Killed() {
            super("killed", null, false, false);
        }
    }

    /** A running process with so many session loops. */
    public SimProcess(Scheduler scheduler, String name, int loopCount) {
        this.scheduler = scheduler;
        this.name = name;
        this.dice = scheduler.dice().split();
        this.nanoOrigin = dice.next() >> 2;
        this.collector = new Dice(nanoOrigin);
        for (int i = 0; i < loopCount; i++) {
            loops.add(new SimLoop(this, i));
            threads.add(loops.get(i).thread());
        }
        timer = newThread("timer");
    }

    /** Names it in logs. */
    public String name() {
        return name;
    }

    /** One of its loops. */
    public SimLoop loop(int index) {
        return loops.get(index);
    }

    /** A new thread. */
    public SimExecutor newThread(String threadName) {
        return add(new SimExecutor(this, threadName, false));
    }

    /** A new thread on which system calls take time, see {@link Scheduler#block}. */
    public SimExecutor newBlockingThread(String threadName) {
        return add(new SimExecutor(this, threadName, true));
    }

    private SimExecutor add(SimExecutor thread) {
        threads.add(thread);
        return thread;
    }

    /** Whether it has not been killed. */
    public boolean isAlive() {
        return isAlive;
    }

    /** Whether it is alive and not paused. */
    public boolean isRunning() {
        return isAlive && !isPaused;
    }

    /** Whether no thread is about to run a task. */
    public boolean isIdle() {
        return threads.stream().noneMatch(SimExecutor::isRunnable);
    }

    /** Stalls or continues the threads with a name. */
    public void setStalled(String threadName, boolean isStalled) {
        threads.stream()
                .filter(thread -> thread.name().equals(name + "/" + threadName))
                .forEach(thread -> thread.setStalled(isStalled));
    }

    /** Whether any of its threads is stalled. */
    public boolean hasStalledThread() {
        return threads.stream().anyMatch(SimExecutor::isStalled);
    }

    /** Unwinds the calling thread of this process if the process has been killed. */
    public void unwindIfKilled() {
        if (!isAlive) {
            throw new Killed();
        }
    }

    /** As SIGSTOP and SIGCONT. */
    public void setPaused(boolean paused) {
        isPaused = paused;
        threads.forEach(SimExecutor::wake);
    }

    /** As SIGKILL. */
    public void kill() {
        isAlive = false;
        threads.forEach(thread -> thread.tasks.clear());
    }

    /** Sets how far its wall clock is ahead of the true time. */
    public void setClockOffset(long millis) {
        clockOffsetMillis = millis;
    }

    /** The same by a suspend of the machine: the time really passes for the process. */
    public void suspendUntilOffset(long millis) {
        suspendedMillis += millis - clockOffsetMillis;
        clockOffsetMillis = millis;
    }

    /** For how long the machine has been suspended. */
    public long suspendedMillis() {
        return suspendedMillis;
    }

    /** Sets what {@link #batchLimit} returns. */
    public void setBatchLimits(IntUnaryOperator limits) {
        batchLimits = limits;
    }

    boolean blockUntil(BooleanSupplier condition, long timeoutMillis) {
        boolean isOwnThread = scheduler.current != null && scheduler.current.process == this;
        scheduler.runUntil(() -> !isAlive || condition.getAsBoolean(), timeoutMillis);
        if (isOwnThread) {
            scheduler.runUntil(() -> !isAlive || !isPaused, Long.MAX_VALUE);
        }
        unwindIfKilled();
        return condition.getAsBoolean();
    }

    // ---- as an environment

    @Override
    public long nanoTime() {
        return nanoOrigin + scheduler.now();
    }

    @Override
    public long currentTimeMillis() {
        return EPOCH_MILLIS + scheduler.millis() + clockOffsetMillis;
    }

    @Override
    public long randomLong() {
        return dice.next();
    }

    @Override
    public UUID randomUuid() {
        return new UUID(dice.next(), dice.next());
    }

    @Override
    public long maxHeapBytes() {
        return HEAP_BYTES;
    }

    @Override
    public int batchLimit(int standard) {
        return batchLimits.applyAsInt(standard);
    }

    @Override
    public <T> WeakReference<T> weakReference(T value) {
        return new SimWeakReference<>(value, collector);
    }

    @Override
    public ScheduledExecutorService newExecutor(String threadName, int threadCount) {
        return newThread(threadName);
    }

    @Override
    public Future<?> schedule(Runnable task, long delayMillis) {
        return timer.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public boolean await(CompletableFuture<?> future, long timeoutMillis) {
        if (loops.stream().anyMatch(SimLoop::isInside)) {
            throw new AssertionError("a session loop blocks");
        }
        return blockUntil(future::isDone, timeoutMillis);
    }

    @Override
    public <T> T join(CompletableFuture<T> future) {
        if (!future.isDone() && !await(future, Long.MAX_VALUE)) {
            throw new AssertionError("deadlock: nothing is left that could complete a future");
        }
        return future.join();
    }

    // ---- as the loops of a broker

    @Override
    public List<SessionLoop> all() {
        return List.copyOf(loops);
    }

    @Override
    public SessionLoop current() {
        return loops.stream().filter(SimLoop::isInside).findAny().orElseThrow(IllegalStateException::new);
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        return type.cast(this);
    }

    @Override
    public String mechanism() {
        return "simulated";
    }
}
