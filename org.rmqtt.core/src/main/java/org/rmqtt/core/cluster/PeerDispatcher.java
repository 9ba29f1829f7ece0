package org.rmqtt.core.cluster;

import java.util.Collection;
import java.util.function.Supplier;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.cluster.failover.LeaveBarrier;
import org.rmqtt.core.cluster.failover.RejoinBarrier;
import org.rmqtt.core.cluster.failover.ReplicaManager;
import org.rmqtt.core.cluster.failover.ReplicationHandler;
import org.rmqtt.core.cluster.peer.PeerItems;
import org.rmqtt.core.cluster.peer.RetainedCopies;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.BarrierProto;
import org.rmqtt.wire.ContentsProto;
import org.rmqtt.wire.CopiesProto;
import org.rmqtt.wire.FollowProto;
import org.rmqtt.wire.HeartbeatProto;
import org.rmqtt.wire.RetainedProto;
import org.rmqtt.wire.RetainedRepairProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes what other nodes tell to those whom it concerns. */
record PeerDispatcher(
        Supplier<LeaveBarrier> leaving,
        RejoinBarrier rejoining,
        ReplicaManager replicas,
        ReplicationHandler inboxes,
        RetainedSync retained,
        RetainedCopies retainedCopies,
        Liveness liveness,
        Witnesses witnesses,
        UnreplicatedData unreplicated,
        CapacityMonitor capacityMonitor,
        Finalizer finalizer,
        FoundingBarrier founding,
        UnconfirmedDisconnects disconnects,
        StateReplica replica,
        Counters counters)
        implements PeerItems {
    private static final Logger LOG = LoggerFactory.getLogger(PeerDispatcher.class);

    @Override
    public void onBarrier(long fromNode, int lane, BarrierProto barrier, LoopDelivery delivery) {
        LeaveBarrier leaveBarrier = leaving.get();
        if (barrier.getAsks() || barrier.getAnswers()) {
            rejoining.onBarrier(fromNode, lane, barrier, delivery);
        } else if (leaveBarrier != null) {
            leaveBarrier.onBarrier(fromNode, lane, barrier);
        }
    }

    @Override
    public void onRetained(RetainedProto change, long index, LoopDelivery delivery) {
        retainedCopies.merge(change, message -> {
            if (index > 0) {
                delivery.deliverRetained(message, index);
            }
        });
    }

    @Override
    public boolean isRetainedBacklogged() {
        return retained.isBacklogged();
    }

    @Override
    public long retainedDeferred() {
        return retainedCopies.deferred();
    }

    @Override
    public int minReplicas() {
        return replicas.policy().minReplicas();
    }

    @Override
    public boolean spansZones(Collection<Long> nodes) {
        return replicas.placement().placement().spansZones(nodes);
    }

    @Override
    public void onRetainedRepair(long fromNode, RetainedRepairProto step) {
        retained.onRepair(fromNode, step, retainedCopies);
    }

    @Override
    public void onCopies(CopiesProto copies, Runnable applied) {
        inboxes.onCopies(copies, applied);
    }

    @Override
    public void onContents(long fromNode, ContentsProto contents, LoopDelivery delivery) {
        inboxes.onContents(fromNode, contents, delivery);
    }

    @Override
    public void onFollow(FollowProto follow, long index, Message message, LoopDelivery delivery) {
        inboxes.onFollow(follow, index, message, delivery);
    }

    @Override
    public void onStorageReport(long fromNode, Capacity capacity) {
        capacityMonitor.onReport(fromNode, capacity);
    }

    @Override
    public void onHeartbeat(NodeRef from, HeartbeatProto heartbeat, long applied) {
        long fromNode = from.id();
        witnesses.onHeartbeat(fromNode, heartbeat);
        liveness.onHeartbeat(fromNode, heartbeat);
        retained.onHeartbeat(fromNode, heartbeat);
        unreplicated.onHeartbeat(fromNode, heartbeat);
        finalizer.onHeartbeat(fromNode, heartbeat);
        founding.onHeartbeat(fromNode, heartbeat);
        disconnects.confirm(from, applied);
        if (replica.contradicts(heartbeat.getDigestIndex(), heartbeat.getDigest())) {
            counters.add(Counter.STATE_MISMATCH);
            LOG.error(
                    "Replicated state diverged from node {} at index {}, which indicates a bug; restart the node"
                            + " that differs from the majority with an empty storage.dir",
                    fromNode,
                    heartbeat.getDigestIndex());
        }
    }
}
