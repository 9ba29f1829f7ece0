package org.rmqtt.core.cluster;

import java.util.List;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.broker.ZoneReport;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.core.cluster.failover.ReplicaManager;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.state.BrokerState;

/** The status of the cluster as this node sees it. Any thread, while nothing is applied. */
record ClusterReport(
        long nodeId,
        MemberState state,
        MemberReadiness readiness,
        ReplicaHealth health,
        UnreplicatedData unreplicated,
        FoundingBarrier founding,
        Finalizer finalizer,
        NodeZone zone,
        ReplicaManager replicas,
        PeerHub hub) {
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
                Math.max(unreplicated.nodes(), founding.missing().size()),
                hub.silentNodes(),
                state.membership().hasLeft());
    }

    ZoneReport zones(BrokerState shared) {
        if (state.member() == null) {
            return zone.name().isEmpty()
                    ? ZoneReport.NONE
                    : new ZoneReport(List.of(), "this node is not a member of a Raft cluster");
        }
        return ZoneRisks.of(shared, state.logStatus().map(LogStatus::members).orElse(List.of()), replicas.policy())
                .report();
    }
}
