package org.rmqtt.core.cluster;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.api.packet.Will;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.Subscription;

/** The shared state as operators see it. Read while nothing is applied. */
public final class Views {
    /** The order in which operators see subscriptions. */
    public static final Comparator<RouteView> ORDER = Comparator.comparing(RouteView::filter)
            .thenComparing(RouteView::clientId)
            .thenComparing(RouteView::text);

    private Views() {}

    /** The subscriptions of one client, unsorted: each CONNECT may ask, and the applier waits meanwhile. */
    public static List<RouteView> subscriptions(BrokerState state, String clientId) {
        List<RouteView> routes = new ArrayList<>();
        ClientRecord client = state.client(clientId);
        if (client != null) {
            addTo(client, routes::add);
        }
        return routes;
    }

    static void addTo(ClientRecord client, Consumer<RouteView> sink) {
        for (Subscription subscription : client.subscriptions()) {
            sink.accept(new RouteView(
                    subscription.matched(),
                    subscription.text(),
                    client.clientId(),
                    client.owner().id(),
                    client.isOnline(),
                    subscription.options()));
        }
    }

    /** The wills of those clients that have one. */
    public static Map<String, Will> wills(BrokerState state, Collection<String> clientIds) {
        Map<String, Will> wills = new HashMap<>();
        for (String clientId : clientIds) {
            ClientRecord client = state.client(clientId);
            if (client != null && client.will() != null) {
                wills.put(clientId, client.will());
            }
        }
        return wills;
    }

    /** The cluster; the trouble is what the log does not say itself. */
    static ClusterView cluster(
            BrokerState state,
            int level,
            long ownNode,
            boolean member,
            CommandLog log,
            String trouble,
            long oneCopySeconds,
            int replicas,
            long unreplicatedNodes,
            List<Long> unresponsiveNodes,
            boolean hasLeft) {
        LogStatus status = log == null
                ? new LogStatus("", trouble.isEmpty() ? "none" : "down", "", 0, 0, -1, List.of(), Map.of(), Map.of())
                : log.status();
        Map<String, Long> figures = figures(status, ReplicaMetrics.of(state), oneCopySeconds);
        if (member) {
            figures.put(
                    "sessions_under_replicated",
                    ReplicaMetrics.underReplicated(
                            state, replicas, status.members().size()));
            figures.put("nodes_with_unreplicated_data", unreplicatedNodes);
            figures.put("sessions_backfilling", (long) state.backfilling());
        }
        if (status.leaderId() == 0) {
            // nobody can declare them down
            unresponsiveNodes.forEach(node -> figures.put("node_" + node + "_unresponsive", 1L));
        }
        if (hasLeft) {
            figures.put("left_cluster", 1L);
        }
        return new ClusterView(
                ownNode,
                member,
                state.nodes().stream().map(NodeRef::id).toList(),
                status.leaderId(),
                status.clusterId(),
                status.state(),
                status.reason().isEmpty() ? trouble : status.reason(),
                state.appliedIndex(),
                state.digest(),
                level,
                figures);
    }

    private static Map<String, Long> figures(LogStatus status, ReplicaMetrics copies, long oneCopySeconds) {
        Map<String, Long> figures = new LinkedHashMap<>(status.figures());
        if (copies.one() > 0) {
            figures.put("sessions_with_one_copy", copies.one());
            figures.put("sessions_with_one_copy_for_seconds", oneCopySeconds);
        }
        copies.waiting().forEach((nodes, count) -> figures.put("sessions_waiting_for_" + nodes, count));
        if (status.term() > 0) {
            figures.put("term", status.term());
        }
        if (status.isLeader()) {
            figures.put("leads_for_ms", status.leadsForMillis());
            status.silentMillis().forEach((node, millis) -> figures.put("node_" + node + "_silent_for_ms", millis));
        }
        return figures;
    }
}
