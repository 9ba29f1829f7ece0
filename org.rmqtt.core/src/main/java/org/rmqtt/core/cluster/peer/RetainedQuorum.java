package org.rmqtt.core.cluster.peer;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.env.Backoff;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.CopiesProto;
import org.rmqtt.wire.RetainedProto;

/**
 * Delays the acknowledgement of each retained message until {@code min_replicas} nodes have fsynced it or a newer one. Any nodes of two zones
 * will do, so one slow disk delays nobody. Confined to the publisher's loop.
 *
 * <p>A peer first accepts the change on the message lane, and appends it to its journal. It then gets an empty batch on the replication
 * lane, which every release acknowledges after an fsync. One such batch is in flight per peer, and covers all changes accepted before it.
 */
final class RetainedQuorum {
    private static final int FIRST_RETRY_MILLIS = 1000;
    private static final int MAX_RETRY_MILLIS = 8000;

    private final LaneSet lanes;
    private final PeerHub hub;

    /** By id. Callbacks hold only the id, so that a stalled node pins no payloads. */
    private final Map<Long, Write> pending = new LinkedHashMap<>();

    private final Map<NodeRef, Replica> replicas = new LinkedHashMap<>();
    private long lastId;
    private long bytes;

    private record Write(RetainedProto change, Ticket ticket, Set<Long> syncedNodes) {}

    /** The progress of one incarnation of a node, which may be this node. */
    private final class Replica {
        final NodeRef node;
        final Set<Long> unsent = new LinkedHashSet<>();
        final Set<Long> unsynced = new LinkedHashSet<>();
        final Backoff backoff = new Backoff(hub.env(), FIRST_RETRY_MILLIS, MAX_RETRY_MILLIS);
        long retryNanos = hub.env().nanoTime();
        boolean isSyncing;

        Replica(NodeRef node) {
            this.node = node;
            unsent.addAll(pending.keySet());
        }

        boolean isLocal() {
            return node.id() == hub.ownId();
        }

        boolean isUp() {
            return node.equals(isLocal() ? hub.own() : hub.peer(node.id()));
        }

        void onAccepted(long id, boolean isStored) {
            if (pending.containsKey(id)) {
                (isStored ? unsynced : unsent).add(id);
                scheduleSync();
            }
        }

        void scheduleSync() {
            if (!isSyncing && !unsynced.isEmpty()) {
                isSyncing = true;
                lanes.loop().execute(this::sync);
            }
        }

        void sync() {
            List<Long> batch = List.copyOf(unsynced);
            unsynced.clear();
            if (isLocal()) {
                lanes.delivery().persistence().journal().whenKept(() -> onSynced(batch));
            } else {
                lanes.sendCopies(node.id(), CopiesProto.getDefaultInstance(), 0, applied -> onSynced(batch));
            }
        }

        void onSynced(List<Long> batch) {
            isSyncing = false;
            // the next incarnation may have answered, which never had the batch
            if (isUp()) {
                backoff.reset();
                batch.forEach(id -> confirm(id, node.id()));
                scheduleSync();
            }
        }

        void retry(long nowNanos) {
            if (unsent.isEmpty() || nowNanos - retryNanos < 0) {
                return;
            }
            retryNanos = nowNanos + backoff.nextNanos();
            pending.forEach((id, write) -> {
                if (unsent.remove(id)) {
                    resend(id, write);
                }
            });
        }

        void resend(long id, Write write) {
            if (isLocal()) {
                onAccepted(id, true);
            } else {
                lanes.sendRetained(
                        node, Items.retained(write.change(), 0), 0, null, isStored -> onAccepted(id, isStored));
            }
        }
    }

    RetainedQuorum(LaneSet lanes, PeerHub hub) {
        this.lanes = lanes;
        this.hub = hub;
    }

    /** Sends a change that this node has stored to all peers. The ticket also waits until those that respond have accepted it. */
    void replicate(RetainedProto change, long index, Ticket ticket) {
        updateReplicas();
        long id = ++lastId;
        ticket.add();
        pending.put(id, new Write(change, ticket, new HashSet<>()));
        charge(change.getSerializedSize());
        byte[] item = Items.retained(change, index);
        for (Replica replica : replicas.values()) {
            if (replica.isLocal()) {
                replica.onAccepted(id, true);
            } else {
                lanes.sendRetained(replica.node, item, index, ticket, isStored -> replica.onAccepted(id, isStored));
            }
        }
    }

    private void updateReplicas() {
        replicas.values().removeIf(replica -> !replica.isUp());
        replicas.computeIfAbsent(hub.own(), Replica::new);
        hub.peers().forEach(peer -> replicas.computeIfAbsent(peer, Replica::new));
    }

    private void confirm(long id, long node) {
        Write write = pending.get(id);
        if (write != null && write.syncedNodes().add(node) && hasQuorum(write)) {
            complete(id);
        }
    }

    private boolean hasQuorum(Write write) {
        return write.syncedNodes().size() >= hub.items().minReplicas()
                && hub.items().spansZones(write.syncedNodes());
    }

    private void complete(long id) {
        Write write = pending.remove(id);
        if (write != null) {
            for (Replica replica : replicas.values()) {
                replica.unsent.remove(id);
                replica.unsynced.remove(id);
            }
            charge(-write.change().getSerializedSize());
            write.ticket().settle();
        }
    }

    private void charge(long delta) {
        bytes += delta;
        lanes.delivery().memory().lanes().add(delta);
    }

    /** Applies a lowered {@code min_replicas}, and sends pending changes to nodes that have come up or could not store them. */
    void tick() {
        if (isIdle()) {
            return;
        }
        pending.entrySet().stream()
                .filter(entry -> hasQuorum(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::complete);
        updateReplicas();
        replicas.values().forEach(replica -> replica.retry(hub.env().nanoTime()));
    }

    boolean isIdle() {
        return pending.isEmpty();
    }

    /** Whether publishers of retained messages must be paused. */
    boolean isFull() {
        return OutLane.isOverLimit(pending.size(), bytes, lanes.delivery().memory());
    }

    /** This node has become standalone, so its own disk is enough. */
    void end() {
        new ArrayList<>(pending.keySet()).forEach(this::complete);
        replicas.clear();
    }
}
