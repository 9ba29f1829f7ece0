package org.rmqtt.core.env;

import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.rmqtt.core.loop.SystemEnvironment;

/** The real threads and monotonic clock, with seeded randomness and a wall clock that the test controls. */
public class SeededEnvironment implements Environment {
    private final Environment system = SystemEnvironment.INSTANCE;
    private final Random random;
    private final LongSupplier wallClock;

    /** Processes that share a journal need different seeds: they name their records with random numbers. */
    public SeededEnvironment(long seed, LongSupplier wallClock) {
        this.random = new Random(seed);
        this.wallClock = wallClock;
    }

    /** One whose wall clock does not advance. */
    public SeededEnvironment(long seed) {
        this(seed, () -> 1_800_000_000_000L);
    }

    @Override
    public long nanoTime() {
        return system.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
        return wallClock.getAsLong();
    }

    @Override
    public long randomLong() {
        return random.nextLong();
    }

    @Override
    public UUID randomUuid() {
        return new UUID(randomLong(), randomLong());
    }

    @Override
    public long maxHeapBytes() {
        return system.maxHeapBytes();
    }

    @Override
    public ScheduledExecutorService newExecutor(String name, int threads) {
        return system.newExecutor(name, threads);
    }

    @Override
    public Future<?> schedule(Runnable task, long delayMillis) {
        return system.schedule(task, delayMillis);
    }

    @Override
    public boolean await(CompletableFuture<?> future, long timeoutMillis) {
        return system.await(future, timeoutMillis);
    }

    @Override
    public <T> T join(CompletableFuture<T> future) {
        return system.join(future);
    }
}
