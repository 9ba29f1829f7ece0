package org.rmqtt.core.cluster;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.rmqtt.core.cluster.failover.ReplicaManager;
import org.rmqtt.core.env.Futures;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.node.LocalNode;
import org.rmqtt.core.node.Operations;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.InnerIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a standalone node from joining while it and the cluster each have a work queue or bridge queue with the same client id. Sessions
 * are never merged, so the import would drop one of the two. Confined to the cluster's thread, except for {@link #reason}.
 */
final class QueueConflicts {
    private static final Logger LOG = LoggerFactory.getLogger(LocalNode.LOGGER);
    private static final long TIMEOUT_MILLIS = 10_000;

    private final long nodeId;
    private final SessionRegistry registry;
    private final StateReplica replica;
    private final ReplicaManager replicas;
    private final Operations operations;

    /** The queues that this process took along when it left the cluster. Without a quorum, the cluster has kept replicas of them. */
    private Set<String> takenAlong = Set.of();

    private volatile String reason = "";

    QueueConflicts(
            long nodeId,
            SessionRegistry registry,
            StateReplica replica,
            ReplicaManager replicas,
            Operations operations) {
        this.nodeId = nodeId;
        this.registry = registry;
        this.replica = replica;
        this.replicas = replicas;
        this.operations = operations;
    }

    /** The node leaves the cluster with these clients. */
    void onLeave(Set<String> clientIds) {
        takenAlong = clientIds.stream().filter(InnerIds::isReserved).collect(Collectors.toSet());
    }

    /** Why the last check has failed; empty if it has passed. */
    String reason() {
        return reason;
    }

    /** Completes with whether the node may import its sessions. */
    CompletableFuture<Boolean> check() {
        List<Session> candidates = StreamSupport.stream(registry.all().spliterator(), false)
                .filter(session -> hasOtherContent(session.clientId()))
                .toList();
        Set<String> conflicts = new ConcurrentSkipListSet<>();
        CompletableFuture<Void> inspected = Futures.forAll(
                candidates,
                (session, done) -> session.loop().execute(() -> {
                    // the cluster's queue replaces an offline one; a connected one can get a message at any moment
                    if (session.isOnline() || session.outbound().feed().view().messages() > 0) {
                        conflicts.add(session.clientId());
                    }
                    done.run();
                }));
        return operations
                .within(inspected, TIMEOUT_MILLIS)
                .thenApplyAsync(
                        isInTime -> {
                            report(conflicts);
                            return isInTime && conflicts.isEmpty();
                        },
                        operations.thread());
    }

    /** Whether the cluster has a queue with this id that the local one does not simply continue. */
    private boolean hasOtherContent(String clientId) {
        long node = InnerIds.nodeOfFeed(clientId);
        ClientRecord known = node < 0 ? null : replica.client(clientId);
        if (known == null || replicas.hasNoReplica(known)) {
            return false;
        }
        // the queue of one node gets only that node's messages
        boolean isUnchanged = known.owner().id() == nodeId || (node == nodeId && !known.isOnline());
        return !(isUnchanged && takenAlong.contains(clientId));
    }

    private void report(Set<String> conflicts) {
        String next = conflicts.isEmpty()
                ? ""
                : "this node and the cluster both have the queues " + conflicts
                        + ", and joining would drop one of each pair. Consume or delete them in the cluster, or"
                        + " consume them on this node in standalone mode and restart it with the cluster plug-in";
        if (!next.isEmpty() && !next.equals(reason)) {
            LOG.warn("Joining the cluster is postponed: {}", next);
        }
        reason = next;
    }
}
