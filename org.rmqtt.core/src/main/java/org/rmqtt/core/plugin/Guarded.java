package org.rmqtt.core.plugin;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.overload.PendingResult;

/**
 * An object of a plug-in, and the only way for the core to call it. Any {@link Throwable}, invalid result or timeout is recorded for
 * its bundle, and the caller gets a fallback. To validate a result, throw inside the function that makes the call. Thread-safe.
 *
 * @param <T> the interface of the hook
 */
public final class Guarded<T> {
    private final HookMonitor monitor;
    private final BundleFaults faults;
    private final String hook;
    private final T service;

    /** Counts the first calls of a registered service down, until it is negative; null for another object. */
    private final @Nullable AtomicInteger firstCalls;

    /** Null while the service is registered. */
    private volatile @Nullable Replacement<T> replacement;

    /** Whether the service belongs to a revision or activation that has ended. */
    private volatile boolean isRetired;

    Guarded(HookMonitor monitor, BundleFaults faults, String hook, T service, @Nullable AtomicInteger firstCalls) {
        this.monitor = monitor;
        this.faults = faults;
        this.hook = hook;
        this.service = service;
        this.firstCalls = firstCalls;
    }

    /** The symbolic name of the bundle. */
    public String name() {
        return faults.bundle();
    }

    /** Guards an object that this one has returned. */
    public <U> Guarded<U> with(U other) {
        return new Guarded<>(monitor, faults, hook, other, firstCalls);
    }

    /** From now on, an error of a call in flight says nothing about the version of the bundle that runs. */
    public void retire() {
        isRetired = true;
        if (firstCalls != null) {
            firstCalls.set(-1);
        }
    }

    /** The service has been unregistered. */
    void replaceBy(Replacement<T> next) {
        retire();
        replacement = next;
    }

    @Nullable
    Replacement<T> replacement() {
        return replacement;
    }

    /** Whether the service is gone, and a successor is awaited. */
    boolean isMissing() {
        Replacement<T> next = replacement;
        return next != null && !next.isDecided();
    }

    /** This service, or the one that has replaced it; null if it has been removed for good. */
    public @Nullable Guarded<T> current() {
        Replacement<T> next = replacement;
        if (next == null || !next.isDecided()) {
            return this;
        }
        Guarded<T> successor = next.successor();
        return successor == null ? null : successor.current();
    }

    /** Returns the result, or the fallback if the call throws or returns null. */
    public <R> R call(Function<? super T, ? extends R> call, R fallback) {
        R result = invoke(call, false);
        return result == null ? fallback : result;
    }

    /** For a method that may return null. Also returns null if the call throws. */
    public <R> @Nullable R callOrNull(Function<? super T, ? extends @Nullable R> call) {
        return invoke(call, true);
    }

    /** Returns false if the call throws. */
    public boolean run(Consumer<? super T> call) {
        return call(
                each -> {
                    call.accept(each);
                    return true;
                },
                false);
    }

    private <R> @Nullable R invoke(Function<? super T, ? extends @Nullable R> call, boolean allowsNull) {
        if (firstCalls != null && firstCalls.get() >= 0) {
            firstCalls.decrementAndGet();
        }
        CallMarker marker = monitor.marker();
        long outer = marker == null ? CallMarker.NONE : marker.enter(faults.id());
        try {
            R result = call.apply(service);
            return allowsNull ? result : Objects.requireNonNull(result, "the hook returned null");
        } catch (Throwable failure) {
            onError(failure);
            return null;
        } finally {
            if (marker != null) {
                marker.leave(outer);
            }
        }
    }

    private void onError(Throwable failure) {
        if (isRetired) {
            faults.onLateError(hook, failure.getClass().getName());
        } else {
            faults.onError(hook, failure, firstCalls != null && firstCalls.get() >= 0);
        }
    }

    private void onTimeout() {
        if (isRetired) {
            faults.onLateError(hook, "a timeout");
        } else {
            faults.onTimeout(hook);
        }
    }

    /** The deadline, on the monotonic clock, of an asynchronous call that starts now. */
    public long deadline() {
        return deadline(Long.MAX_VALUE);
    }

    /** The same for a hook that has a timeout of its own; the shorter one applies. */
    public long deadline(long maxMillis) {
        return monitor.env().nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(maxMillis, monitor.timeoutMillis()));
    }

    /**
     * Awaits an asynchronous result. The stage is not cancelled at the deadline, because a plug-in may share it among clients.
     *
     * @param check returns a valid result, and throws for an invalid one
     * @return a future that never fails: it completes with the checked result, or with the fallback
     */
    public <R> CompletableFuture<R> await(CompletionStage<R> stage, long deadline, UnaryOperator<R> check, R fallback) {
        long remainingMillis =
                TimeUnit.NANOSECONDS.toMillis(deadline - monitor.env().nanoTime());
        if (remainingMillis < 0) {
            // each stage of a chain has completed with another one
            onTimeout();
            return CompletableFuture.completedFuture(fallback);
        }
        CompletableFuture<R> result = new CompletableFuture<>();
        boolean isSubscribed = run(unused -> stage.whenComplete((value, failure) -> {
            if (result.isDone()) {
                return;
            }
            if (failure != null && !PendingResult.wasDropped(stage)) {
                onError(failure);
            }
            result.complete(failure == null ? checked(value, check, fallback) : fallback);
        }));
        if (!isSubscribed) {
            result.complete(fallback);
        } else if (!result.isDone()) {
            expire(result, remainingMillis, fallback);
        }
        return result;
    }

    private <R> R checked(R value, UnaryOperator<R> check, R fallback) {
        return call(unused -> check.apply(Objects.requireNonNull(value, "the stage completed with null")), fallback);
    }

    private <R> void expire(CompletableFuture<R> result, long millis, R fallback) {
        Runnable onTimeout = () -> {
            if (!result.isDone()) {
                onTimeout();
                result.complete(fallback);
            }
        };
        Future<?> timer = monitor.env().schedule(onTimeout, millis);
        CompletionStage<?> unused = result.thenRun(() -> timer.cancel(false));
    }
}
