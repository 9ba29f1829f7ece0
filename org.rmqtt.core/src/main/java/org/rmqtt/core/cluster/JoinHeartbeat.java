package org.rmqtt.core.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.core.env.Environment;

/**
 * Tells the other nodes that this one is alive while it joins, which may take longer than the failure detection timeout. A regular
 * heartbeat would claim that the node follows the cluster's state. Thread-safe.
 */
final class JoinHeartbeat {
    private static final String SUBJECT = "rmqtt.joining";

    private final Environment env;
    private final Liveness liveness;
    private volatile @Nullable PeerNetwork network;

    JoinHeartbeat(Environment env, Liveness liveness) {
        this.env = env;
        this.liveness = liveness;
    }

    void use(@Nullable PeerNetwork newNetwork) {
        network = newNetwork;
        if (newNetwork != null) {
            newNetwork.answer(SUBJECT, request -> {
                liveness.onJoining(request.fromNode());
                return new byte[0];
            });
        }
    }

    /** Runs on the timer, because installing a large state occupies the cluster's thread. */
    void sendUntil(CompletableFuture<?> done, long intervalMillis) {
        if (done.isDone()) {
            return;
        }
        // null while the network's bundle restarts
        PeerNetwork current = network;
        if (current != null) {
            current.peers().forEach(node -> current.ask(node, SUBJECT, new byte[0]));
        }
        Future<?> unused = env.schedule(() -> sendUntil(done, intervalMillis), intervalMillis);
    }
}
