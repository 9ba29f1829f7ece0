package org.rmqtt.itest.arch;

import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Never runs. {@link ArchitectureIT} must find a violation in each method but {@link #allowed}. */
final class Nondeterministic {
    long nanoTime() {
        return System.nanoTime();
    }

    LongSupplier clockAsReference() {
        return System::currentTimeMillis;
    }

    Instant now() {
        return Instant.now();
    }

    Clock systemClock() {
        return Clock.systemUTC();
    }

    Thread thread() {
        return new Thread();
    }

    Executor executor() {
        return Executors.newSingleThreadExecutor();
    }

    Executor pool() {
        return new ScheduledThreadPoolExecutor(1);
    }

    Executor commonPool() {
        return ForkJoinPool.commonPool();
    }

    Executor delayed() {
        return CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);
    }

    void timeout(CompletableFuture<?> future) {
        future.orTimeout(1, TimeUnit.SECONDS);
    }

    void park() {
        LockSupport.park();
    }

    void sleep() throws InterruptedException {
        Thread.sleep(1);
    }

    void join(CompletableFuture<?> future) {
        future.join();
    }

    void get(Future<?> future) throws Exception {
        future.get();
    }

    void latch(CountDownLatch latch) throws InterruptedException {
        latch.await();
    }

    void monitor() throws InterruptedException {
        wait();
    }

    Random threadLocal() {
        return ThreadLocalRandom.current();
    }

    Supplier<Random> unseeded() {
        return Random::new;
    }

    Random secure() {
        return new SecureRandom();
    }

    UUID uuid() {
        return UUID.randomUUID();
    }

    DoubleSupplier math() {
        return Math::random;
    }

    void allowed(CompletableFuture<Instant> future) {
        future.getNow(Instant.ofEpochMilli(new Random(1).nextInt()));
    }
}
