package org.rmqtt.core.node;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.log.StateLog;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the operations that change the node's state or membership, one after the other. An operation is a chain of steps on the
 * cluster's thread; no step blocks, so heartbeats and queries continue in between. Thread-safe.
 */
public final class Operations {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.cluster.Cluster");
    private static final long POLL_MILLIS = 10;

    /** A step without a result that is done already. */
    public static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final Environment env;
    private final ScheduledExecutorService thread;
    private CompletableFuture<?> last = DONE;

    public Operations(Environment env, ScheduledExecutorService thread) {
        this.env = env;
        this.thread = thread;
    }

    /** The thread of the steps. */
    public ScheduledExecutorService thread() {
        return thread;
    }

    /** Starts an operation when all earlier ones have finished. */
    public synchronized CompletableFuture<Void> submit(Supplier<CompletableFuture<Void>> operation) {
        CompletableFuture<Void> done = then(last, operation);
        last = done.exceptionally(failure -> {
            LOG.error("A change of this node's cluster membership failed", failure);
            return null;
        });
        return done;
    }

    /** The same for an operation of one step. */
    public CompletableFuture<Void> run(Runnable step) {
        return submit(() -> {
            step.run();
            return DONE;
        });
    }

    /** Continues on the cluster's thread after a step. */
    public <T> CompletableFuture<T> then(CompletableFuture<?> step, Supplier<CompletableFuture<T>> next) {
        return step.thenComposeAsync(ignored -> next.get(), thread);
    }

    /** Runs steps in order. */
    public CompletableFuture<Void> inOrder(List<Supplier<CompletableFuture<?>>> steps) {
        CompletableFuture<?> chain = DONE;
        for (Supplier<CompletableFuture<?>> step : steps) {
            chain = then(chain, () -> step.get().thenRun(() -> {}));
        }
        return chain.thenRun(() -> {});
    }

    /** Completes when a stage does, however it does, or after a timeout. */
    public CompletableFuture<Boolean> within(CompletionStage<?> stage, long timeoutMillis) {
        return env.withTimeout(stage.handle((result, failure) -> true).toCompletableFuture(), false, timeoutMillis);
    }

    /** Polls a condition; false if it does not hold by the deadline. */
    public CompletableFuture<Boolean> until(Supplier<CompletableFuture<Boolean>> condition, long deadlineNanos) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        poll(condition, deadlineNanos, result);
        return result;
    }

    private void poll(
            Supplier<CompletableFuture<Boolean>> condition, long deadline, CompletableFuture<Boolean> result) {
        then(DONE, condition).whenComplete((holds, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (holds || env.nanoTime() - deadline >= 0) {
                result.complete(holds);
            } else {
                thread.schedule(() -> poll(condition, deadline, result), POLL_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    /** Submits a command; completes with its reply, or with null after a timeout. */
    public CompletableFuture<CommandReply> ask(StateLog log, Command command, long timeoutMillis) {
        CompletableFuture<CommandReply> reply = new CompletableFuture<>();
        log.submit(command, reply::complete);
        return env.withTimeout(reply, null, timeoutMillis);
    }

    /** The deadline after so many milliseconds. */
    public long in(long millis) {
        return env.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** The milliseconds until a deadline; not negative. */
    public long millisUntil(long deadlineNanos) {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - env.nanoTime()));
    }
}
