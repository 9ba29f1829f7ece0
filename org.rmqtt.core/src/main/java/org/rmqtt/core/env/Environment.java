package org.rmqtt.core.env;

import java.lang.ref.WeakReference;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;

/**
 * The only source of time, randomness and threads in the core, so that the simulator can replace all of them. Thread-safe.
 */
public interface Environment {
    /** The monotonic clock. */
    long nanoTime();

    /** The broker's time, which a step of the system clock does not move. Below {@link ClusterClock} it is the system clock. */
    long currentTimeMillis();

    /** How far {@link #currentTimeMillis} is ahead of the system clock. */
    default long clockCorrectionMillis() {
        return 0;
    }

    /** The system clock, for comparisons with a date from outside. */
    default long systemMillis() {
        return currentTimeMillis() - clockCorrectionMillis();
    }

    /** The system clock without the steps since the process was launched. */
    default long launchClockMillis() {
        return systemMillis();
    }

    /** A random number; not for secrets. */
    long randomLong();

    /** A random number from 0 to before {@code bound}. */
    default int randomInt(int bound) {
        return Math.floorMod(randomLong(), bound);
    }

    /** An identifier that cannot be guessed. */
    UUID randomUuid();

    /** The largest heap that this process may have. */
    long maxHeapBytes();

    /**
     * The value to use for a limit that only splits work, such as the size of a batch. The simulator lowers it, down to 1, so that
     * little data reaches the code that handles several batches.
     */
    default int batchLimit(int standard) {
        return standard;
    }

    /** A weak reference for a cache. In the simulator the seed decides when it is cleared, so that a run can be replayed. */
    default <T> WeakReference<T> weakReference(T value) {
        return new WeakReference<>(value);
    }

    /** A new executor. With one thread it runs tasks in order. After its shutdown it discards them. */
    ScheduledExecutorService newExecutor(String name, int threads);

    /** Runs a task after a delay, on a shared timer. The task must not block. */
    Future<?> schedule(Runnable task, long delayMillis);

    /**
     * Blocks until a future is done. Never call it on a session loop.
     *
     * @return false after a timeout or an interrupt
     */
    boolean await(CompletableFuture<?> future, long timeoutMillis);

    /** Blocks until a future is done, and returns its result or throws its failure. Never call it on a session loop. */
    <T> T join(CompletableFuture<T> future);

    /** Completes a future with a fallback value after a timeout, and returns it. */
    default <T> CompletableFuture<T> withTimeout(CompletableFuture<T> future, T fallback, long timeoutMillis) {
        return onTimeout(future, () -> future.complete(fallback), timeoutMillis);
    }

    /** Fails a future with a {@link TimeoutException} after a timeout, and returns it. */
    default <T> CompletableFuture<T> failOnTimeout(CompletableFuture<T> future, long timeoutMillis) {
        return onTimeout(future, () -> future.completeExceptionally(new TimeoutException()), timeoutMillis);
    }

    private <T> CompletableFuture<T> onTimeout(CompletableFuture<T> future, Runnable action, long timeoutMillis) {
        if (!future.isDone()) {
            Future<?> timer = schedule(action, timeoutMillis);
            future.whenComplete((result, failure) -> timer.cancel(false));
        }
        return future;
    }
}
