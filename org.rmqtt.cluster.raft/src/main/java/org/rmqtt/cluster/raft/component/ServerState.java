package org.rmqtt.cluster.raft.component;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.cluster.raft.server.RaftNode;

/**
 * The lifecycle of this node's Raft server. Each state is immutable, and has the data that exists only in that state.
 *
 * <pre>
 * Unloaded -> Stopped -> CatchingUp -> Serving -> HandingOver -> Stopped
 * </pre>
 *
 * A server that fails goes to {@link Stopped} from any state. A node whose storage fails the check is {@link Damaged} until it has another log.
 */
sealed interface ServerState {
    /** The identity has not been read from the storage directory. */
    record Unloaded() implements ServerState {}

    /** The identity is known. */
    sealed interface Loaded extends ServerState {
        Identity identity();
    }

    /** No server runs. If the identity has no cluster, the node is forming or discovering one. */
    record Stopped(Identity identity) implements Loaded {}

    /** The storage has lost data, so no server may run with this identity. */
    record Damaged(Identity identity, StorageRepair repair) implements Loaded {}

    /** A server runs. */
    sealed interface Running extends Loaded {
        RaftNode server();
    }

    /** The server is joining, or applying committed entries until {@code readIndex} succeeds. */
    record CatchingUp(Identity identity, RaftNode server, CompletableFuture<Void> readIndex) implements Running {
        /** Before the first attempt. */
        CatchingUp(Identity identity, RaftNode server) {
            this(identity, server, CompletableFuture.failedFuture(new CancellationException()));
        }
    }

    /** The server has caught up. */
    record Serving(Identity identity, RaftNode server) implements Running {}

    /** The server restarts when it has transferred its leadership, or has failed to. */
    record HandingOver(Identity identity, RaftNode server, CompletableFuture<Void> transfer) implements Running {}

    /** The plug-in has stopped; {@code terminated} completes when the threads of its last server have ended. */
    record Closed(CompletableFuture<Void> terminated) implements ServerState {}

    default boolean mayBecome(ServerState next) {
        return switch (this) {
            case Unloaded _, Damaged _ -> !(next instanceof Running);
            case Stopped _ -> !(next instanceof Running) || next instanceof CatchingUp;
            case HandingOver _ -> next instanceof Stopped;
            case Running running ->
                next instanceof Running other ? running.server().equals(other.server()) : next instanceof Stopped;
            case Closed _ -> false;
        };
    }
}
