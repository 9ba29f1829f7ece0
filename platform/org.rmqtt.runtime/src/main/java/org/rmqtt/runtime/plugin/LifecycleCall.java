package org.rmqtt.runtime.plugin;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.rmqtt.api.time.BrokerTime;

/** One start or stop of a bundle. It runs plug-in code, which may block for good. Thread-safe. */
public final class LifecycleCall {
    /** After this, a slow call continues in the background, and a cancelled one counts as stuck. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private static final long POLL_MILLIS = 20;

    enum Kind {
        ACTIVATION,
        DEACTIVATION
    }

    final Bundle bundle;
    final Kind kind;
    final Duration timeout;

    /** Whether someone else makes the call, such as the web console or the framework's shutdown. */
    final boolean isExternal;

    final long beganMillis = BrokerTime.millis();

    /** Completes with the failure, if there is one. */
    final CompletableFuture<Optional<PluginStatus>> result = new CompletableFuture<>();

    private final LongSupplier nanoTime;
    private final long beganNanos;

    // guarded by this
    private @Nullable Thread thread;
    private OptionalLong cancelledNanos = OptionalLong.empty();
    private @Nullable String timeoutReason;

    LifecycleCall(Bundle bundle, Kind kind, boolean isExternal, LongSupplier nanoTime) {
        this.bundle = bundle;
        this.kind = kind;
        this.isExternal = isExternal;
        this.nanoTime = nanoTime;
        timeout = PluginHeaders.timeout(bundle);
        beganNanos = nanoTime.getAsLong();
    }

    synchronized void runsOn(Thread caller) {
        thread = caller;
    }

    synchronized boolean isOnCurrentThread() {
        return Thread.currentThread().equals(thread);
    }

    void finish(Optional<PluginStatus> failure) {
        synchronized (this) {
            if (cancelledNanos.isPresent() && isOnCurrentThread()) {
                // the thread of an external call goes on to other work
                boolean unused = Thread.interrupted();
            }
            thread = null;
        }
        result.complete(failure);
    }

    boolean isRunning() {
        return !result.isDone();
    }

    Duration age() {
        return Duration.ofNanos(nanoTime.getAsLong() - beganNanos);
    }

    boolean isOverdue() {
        return age().compareTo(timeout) >= 0;
    }

    /** Whether the deadline has passed, and so has the time for an interrupt to take effect. */
    public boolean isGivenUp() {
        return age().compareTo(timeout.plus(PATIENCE)) >= 0;
    }

    /** Interrupts the call, once. The end of an external activation is reported late, when its thread may be doing something else. */
    synchronized void cancel() {
        if (cancelledNanos.isEmpty()) {
            cancelledNanos = OptionalLong.of(nanoTime.getAsLong());
            if (thread != null && !(isExternal && kind == Kind.ACTIVATION)) {
                thread.interrupt();
            }
        }
    }

    /** Whether it was cancelled, and has not returned. */
    public synchronized boolean isStuck() {
        return isRunning()
                && cancelledNanos.isPresent()
                && nanoTime.getAsLong() - cancelledNanos.getAsLong() >= PATIENCE.toNanos();
    }

    /** Waits for a call that has just begun or was just cancelled, so that quick calls stay in order. Returns whether it has finished. */
    public boolean awaitBriefly() {
        long since;
        synchronized (this) {
            since = cancelledNanos.orElse(beganNanos);
        }
        return await(since, PATIENCE);
    }

    /** Waits for the deadline, and for the effect of an interrupt at that time. Returns whether the call has finished. */
    boolean await() {
        return await(beganNanos, timeout.plus(PATIENCE));
    }

    private boolean await(long sinceNanos, Duration limit) {
        boolean isInterrupted = false;
        while (isRunning()
                && Duration.ofNanos(nanoTime.getAsLong() - sinceNanos).compareTo(limit) < 0) {
            try {
                result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                // the plug-in that stops may own this thread
                isInterrupted = true;
            } catch (ExecutionException | TimeoutException e) {
                // the loop reads the state again
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        return !isRunning();
    }

    /** Does not change, so that it is logged once. */
    synchronized String timeoutReason() {
        if (timeoutReason == null) {
            long millis = Math.min(timeout.toMillis(), age().toMillis());
            timeoutReason =
                    "the " + kind.name().toLowerCase(Locale.ROOT) + " timed out after " + millis + " ms" + location();
        }
        return timeoutReason;
    }

    /** The innermost frame outside the JDK, as " at FRAME"; or empty. */
    private String location() {
        return Stream.ofNullable(thread)
                .flatMap(each -> Arrays.stream(each.getStackTrace()))
                .filter(frame -> frame.getModuleName() == null)
                .findFirst()
                .map(frame -> " at " + frame)
                .orElse("");
    }
}
