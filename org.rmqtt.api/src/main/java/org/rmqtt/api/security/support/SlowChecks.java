package org.rmqtt.api.security.support;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.overload.ClientSource;
import org.rmqtt.api.overload.FairSlots;
import org.rmqtt.api.overload.PendingResult;
import org.rmqtt.api.security.AuthDecision;

/**
 * Checks credentials beside the loops, on one thread per processor. Clients take turns, as in {@link FairSlots}.
 * Its threads end when they are idle, so what is under way when a
 * plug-in stops is still answered. Thread-safe.
 */
public final class SlowChecks {
    private static final int MAX_BYTES = 16 << 20;

    /** What a check counts as beside its credentials, which bounds their number. */
    private static final int BYTES_OF_ONE = 2048;

    /** Its client has given up by then. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private static final ClientSource UNKNOWN_CLIENT = new ClientSource("", "", "");
    private static final CompletionStage<?> NOTHING = CompletableFuture.completedFuture(null);
    private static final AuthDecision BUSY =
            new AuthDecision.Deny(ReasonCode.SERVER_BUSY, "too many authentication requests are pending");

    private final ThreadPoolExecutor threads;
    private final FairSlots slots;

    /** Bounds the checks that wait for something else before they join the queue. */
    private final Semaphore deferredBytes = new Semaphore(MAX_BYTES);

    private final LongAdder refused = new LongAdder();

    /** The threads get this name. */
    public SlowChecks(String name) {
        int processors = Runtime.getRuntime().availableProcessors();
        threads = threads(name, processors);
        slots = new FairSlots(processors, MAX_BYTES);
    }

    /** Sets how many checks run at a time; for checks that wait for a server rather than compute. */
    public void setThreads(int count) {
        threads.setCorePoolSize(count);
        slots.setLimit(count);
    }

    /** Daemon threads that end when nothing has been to do or scheduled for some seconds. */
    public static ScheduledThreadPoolExecutor threads(String name, int count) {
        ScheduledThreadPoolExecutor threads = new ScheduledThreadPoolExecutor(count, task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
        threads.setKeepAliveTime(5, TimeUnit.SECONDS);
        threads.allowCoreThreadTimeOut(true);
        threads.setRemoveOnCancelPolicy(true);
        return threads;
    }

    /** Runs a check without naming its client. All such checks share one turn. */
    public CompletionStage<AuthDecision> run(int bytes, Supplier<AuthDecision> check) {
        return run(bytes, NOTHING, check);
    }

    /** The same, once {@code after} has completed. */
    public CompletionStage<AuthDecision> run(int bytes, CompletionStage<?> after, Supplier<AuthDecision> check) {
        return run(UNKNOWN_CLIENT, bytes, after, check);
    }

    /** Checks {@code bytes} of credentials in the client's turn, unless it has left by then. A full queue denies with Server busy. */
    public PendingResult<AuthDecision> run(ClientSource client, int bytes, Supplier<AuthDecision> check) {
        return run(client, bytes, NOTHING, check);
    }

    /** The same, once {@code after} has completed. */
    public PendingResult<AuthDecision> run(
            ClientSource client, int bytes, CompletionStage<?> after, Supplier<AuthDecision> check) {
        Job job = new Job(check);
        if (after instanceof CompletableFuture && after.toCompletableFuture().isDone()) {
            job.submit(client, bytes);
        } else if (deferredBytes.tryAcquire(bytes + BYTES_OF_ONE)) {
            after.whenComplete((value, failure) -> {
                deferredBytes.release(bytes + BYTES_OF_ONE);
                job.submit(client, bytes);
            });
        } else {
            job.refuse();
        }
        return job.result;
    }

    private final class Job {
        private final PendingResult<AuthDecision> result = new PendingResult<>();
        private final long sinceNanos = System.nanoTime();
        private final Supplier<AuthDecision> check;

        Job(Supplier<AuthDecision> check) {
            this.check = check;
        }

        void submit(ClientSource client, int bytes) {
            FairSlots.Request request = slots.request(client, this::start, this::refuse);
            if (request.acquire(bytes)) {
                start(request);
            } else if (request.waitsForOwnUser()) {
                result.markThrottled();
            }
            result.onAbandoned(() -> {
                if (request.abandon()) {
                    result.cancel(false);
                }
            });
        }

        void start(FairSlots.Request slot) {
            threads.execute(() -> {
                try {
                    AuthDecision decision = decide(slot);
                    slot.release();
                    result.complete(decision);
                } catch (RuntimeException | Error e) {
                    slot.release();
                    result.completeExceptionally(e);
                }
            });
        }

        AuthDecision decide(FairSlots.Request slot) {
            if (System.nanoTime() - sinceNanos > MAX_WAIT_NANOS) {
                slot.abandon();
                refused.increment();
                return BUSY;
            }
            AuthDecision decision = check.get();
            if (decision instanceof AuthDecision.Deny) {
                slot.failed();
            } else {
                slot.succeeded();
            }
            return decision;
        }

        void refuse() {
            refused.increment();
            result.complete(BUSY);
        }
    }

    /** How many were not checked. */
    public long refused() {
        return refused.sum();
    }
}
