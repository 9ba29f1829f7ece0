package org.rmqtt.http.api.node;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.rmqtt.api.config.ScopeLog;
import org.rmqtt.api.config.ScopeLog.Snapshot;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Caller;
import org.rmqtt.http.api.http.Failures;

/** Commits changes that are decided on the latest content of a scope of the Raft log. Thread-safe; committing blocks. */
public final class ScopeCommitter {
    /** How long a change that grants access waits for the quorum; it covers an election. */
    public static final Duration GRANT_TIMEOUT = Duration.ofSeconds(8);

    /** How long a change that takes access away waits for the quorum before it applies without one. */
    public static final Duration WITHDRAWAL_TIMEOUT = Duration.ofSeconds(2);

    /** Bounds the time for which one call holds up the others. */
    private static final int MAX_ATTEMPTS = 100;

    /** Keys and values to set as one configuration version. */
    public record Revision(String author, Map<String, String> values) {}

    /** The cluster has not confirmed a change. */
    public static final class NotCommittedException extends Exception {
        private static final long serialVersionUID = 1L;

        NotCommittedException(String reason) {
            super(reason);
        }
    }

    private final ScopeLog log;
    private final BooleanSupplier isRaftListed;
    /** Parallel requests to this node would only make each other's compare-and-set fail. */
    private final Semaphore turn = new Semaphore(1, true);

    /** {@code isRaftListed} says whether the node is configured to start the Raft plug-in. */
    public ScopeCommitter(ScopeLog log, BooleanSupplier isRaftListed) {
        this.log = log;
        this.isRaftListed = isRaftListed;
    }

    /** The name of a caller in the configuration history. */
    public static String author(Caller caller) {
        return caller.name().isEmpty() ? "(API)" : caller.name();
    }

    /** The refusal to remove something that an outdated node may only have missed. */
    public static ApiException unknownWithoutQuorum(String what, String reason) {
        return new ApiException(
                503,
                "this node has no " + what + ", but may be outdated: " + reason + ". Send the request to another node");
    }

    /** Whether only the log may grant access. That also holds for a cluster's node that has not reached the quorum since its start. */
    public boolean usesLog() {
        return log.isAvailable() || isRaftListed.getAsBoolean();
    }

    /** What this node has applied of a scope; empty while it is not a member. */
    public Optional<Snapshot> read(String scope) {
        return log.isAvailable() ? Optional.of(log.read(scope)) : Optional.empty();
    }

    /**
     * Catches up with the quorum, and commits revisions until none is left. {@code next} gets the scope again after each attempt, and
     * must find out from it whether its revision or another node's was applied.
     */
    public void commit(String scope, Duration timeout, Function<Snapshot, Optional<Revision>> next)
            throws NotCommittedException {
        try {
            if (!await(log.catchUp(timeout))) {
                throw new NotCommittedException("this node cannot reach the quorum");
            }
            if (!turn.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new NotCommittedException("earlier changes are still waiting for the quorum");
            }
            try {
                commitAll(scope, next);
            } finally {
                turn.release();
            }
        } catch (ExecutionException e) {
            throw new NotCommittedException(Failures.reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotCommittedException("the node is shutting down");
        }
    }

    private void commitAll(String scope, Function<Snapshot, Optional<Revision>> next)
            throws ExecutionException, InterruptedException, NotCommittedException {
        long version = -1;
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Snapshot snapshot = log.read(scope);
            if (snapshot.version() <= version) {
                throw new NotCommittedException("the cluster's state was replaced during the change");
            }
            version = snapshot.version();
            Optional<Revision> revision = next.apply(snapshot);
            if (revision.isEmpty()) {
                return;
            }
            await(log.compareAndSet(
                    revision.get().author(), snapshot, revision.get().values()));
        }
        throw new NotCommittedException("too many other changes are being committed");
    }

    /** The log's stages have their own timeouts. */
    private static <T> T await(CompletionStage<T> stage) throws ExecutionException, InterruptedException {
        return stage.toCompletableFuture().get();
    }
}
