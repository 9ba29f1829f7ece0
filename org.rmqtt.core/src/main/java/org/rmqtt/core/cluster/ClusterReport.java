package org.rmqtt.core.cluster;

import java.util.HashMap;
import java.util.Map;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.state.BrokerState;

/** The status and the metrics of this node's membership. Any thread. */
final class ClusterReport {
    private final Cluster cluster;

    ClusterReport(Cluster cluster) {
        this.cluster = cluster;
    }

    ClusterView view(BrokerState state) {
        return Views.cluster(
                state,
                cluster.finalizer.level(),
                cluster.parts.nodeId(),
                cluster.member() != null,
                cluster.log(),
                cluster.readiness.trouble(),
                cluster.heartbeat.oneCopySeconds(),
                cluster.settings().replicas().replicas(),
                cluster.unreplicated.nodes(),
                cluster.membership().hasLeft());
    }

    ReplicaMetrics replicas() {
        return ReplicaMetrics.of(cluster.replica.copies(), cluster.member(), cluster.hub.peers());
    }

    Map<String, Long> gauges() {
        Map<String, Long> all = new HashMap<>();
        all.put("cluster.member", cluster.member() == null ? 0L : 1L);
        all.put(
                "cluster.nodes",
                cluster.member() == null ? 1L : cluster.hub.peers().size() + 1L);
        all.put("cluster.applied", cluster.hub.applied());
        all.put("disk.latency.millis", cluster.disks().latencyMillis());
        all.put("cluster.detours", cluster.hub.detours());

        // a session leaves a node in one step; the metric remains for those who read it
        all.put("cluster.sessions.departing", 0L);
        all.put("cluster.sessions.arriving", (long) cluster.inboxes.recovering());
        ReplicaMetrics copies = replicas();
        all.put("cluster.copies.one", copies.one());
        all.put("cluster.copies.one.seconds", copies.one() == 0 ? 0 : cluster.heartbeat.oneCopySeconds());
        all.put("cluster.copies.none", copies.none());
        all.put("cluster.copies.lost", cluster.losses.recent());
        all.put("cluster.commands.waiting", (long) cluster.replica.waiting());
        all.put("cluster.commands.refused.clock", cluster.replica.ahead());
        return all;
    }
}
