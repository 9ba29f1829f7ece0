package org.rmqtt.core.cluster;

import java.util.List;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.broker.ZoneReport;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.core.cluster.failover.InboxMover;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.state.BrokerState;

/** The status of the cluster as this node sees it. Any thread, while nothing is applied. */
final class ClusterReport {
    private final long nodeId;
    private final MemberState state;
    private final MemberReadiness readiness;
    private final ReplicaHealth health;
    private final UnreplicatedData unreplicated;
    private final Finalizer finalizer;
    private final NodeZone zone;
    private final InboxMover inboxes;
    private final PeerHub hub;

    ClusterReport(
            long nodeId,
            MemberState state,
            MemberReadiness readiness,
            ReplicaHealth health,
            UnreplicatedData unreplicated,
            Finalizer finalizer,
            NodeZone zone,
            InboxMover inboxes,
            PeerHub hub) {
        this.nodeId = nodeId;
        this.state = state;
        this.readiness = readiness;
        this.health = health;
        this.unreplicated = unreplicated;
        this.finalizer = finalizer;
        this.zone = zone;
        this.inboxes = inboxes;
        this.hub = hub;
    }

    ClusterView view(BrokerState shared) {
        return Views.cluster(
                shared,
                finalizer.level(),
                nodeId,
                state.member() != null,
                state.log(),
                readiness.trouble(),
                health.singleReplicaSeconds(),
                state.settings().replicas().replicas(),
                unreplicated.nodes(),
                hub.silentNodes(),
                state.membership().hasLeft());
    }

    ZoneReport zones(BrokerState shared) {
        if (state.member() == null) {
            return zone.name().isEmpty()
                    ? ZoneReport.NONE
                    : new ZoneReport(List.of(), "this node is not a member of a Raft cluster");
        } else if (zone.awaitsFinalization()) {
            return new ZoneReport(List.of(), NodeZone.NOT_FINALIZED);
        }
        return ZoneRisks.of(shared, state.logStatus().map(LogStatus::members).orElse(List.of()), inboxes.policy())
                .report();
    }
}
