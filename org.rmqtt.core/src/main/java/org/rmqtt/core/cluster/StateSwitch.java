package org.rmqtt.core.cluster;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.cluster.failover.InboxInstaller;
import org.rmqtt.core.cluster.failover.ReplicatedInboxes;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.env.ClusterClock;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.node.Imports;
import org.rmqtt.core.node.StandaloneLog;
import org.rmqtt.core.session.SessionServices;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.Obligation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Switches the running broker between the standalone state and the cluster's. Confined to the cluster's thread. */
record StateSwitch(
        ClusterClock clock,
        SessionServices services,
        Counters counters,
        StandaloneLog standalone,
        MemberState memberState,
        StateReplica replica,
        PeerHub hub,
        SharedStateInstaller installer,
        InboxInstaller inboxes,
        RetainedSync retainedSync,
        CapacityMonitor capacity,
        QueueConflicts conflicts,
        ClientDrain clientDrain) {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.cluster.Cluster");

    /** The last step of joining; inside {@link StateReplica#with}. */
    void becomeMember(BrokerState state, NodeRef ref, List<Obligation> leftBehind) {
        Membership before = memberState.transition(now -> new Membership.Member(ref, false));
        installer.install(
                state,
                ref,
                leftBehind,
                before instanceof Membership.Expelled expelled ? Optional.of(expelled.former()) : Optional.empty());
        services.retained().replica().replicate(inboxes.replicas().ownNode());
        retainedSync.joined(inboxes.replicas().stored().identity().isSuspect());
        services.cluster().setLeftBehind(Set.of());
        services.cluster().setEverywhere(this::whenAppliedEverywhere);
        services.cluster().setInboxes(new ReplicatedInboxes(inboxes.replicas(), replica, hub));
        services.log().open(replica, ref);
        clientDrain.undo();
    }

    private void whenAppliedEverywhere(long index, SessionLoop loop, Runnable then) {
        List<Long> others = hub.peers().stream().map(NodeRef::id).toList();
        hub.reports()
                .whenAll(
                        others,
                        index,
                        loop,
                        then,
                        memberState.settings().subscribeAckLimit().toMillis(),
                        () -> counters.add(Counter.SUBSCRIBE_ACK_TIMEOUT));
    }

    /** The last step of leaving: continues with a standalone log and these sessions. See {@link StandaloneLog#reset}. */
    void becomeStandalone(List<Imports.Session> staying, boolean isPresumedDown) {
        services.cluster().setInboxes(standalone);
        standalone.reset(staying, isPresumedDown);
        hub.leave();
        Set<String> stay =
                staying.stream().map(each -> each.client().clientId()).collect(Collectors.toSet());
        conflicts.onLeave(stay);
        replica.with(shared -> {
            replica.observeNothing();

            List<ClientRecord> behind = shared.clients().stream()
                    .filter(client -> client.inbox() != null && !stay.contains(client.clientId()))
                    .toList();
            inboxes.leaveBehind(behind);
            services.cluster()
                    .setLeftBehind(behind.stream().map(ClientRecord::clientId).collect(Collectors.toSet()));
            return null;
        });
        standalone.install();
        inboxes.leave();
        capacity.refresh();
        services.registry().all().forEach(session -> session.residence().resetOwnership());
        replica.takeBack(services.log()::submit);
        retainedSync.forget();
        inboxes.replicas().stored().identity().setHasPeers(false);
        clock.forgetPeers();
        standalone.open();
        memberState.transition(now -> new Membership.Standalone(now.hasLeft()));
        LOG.info(
                memberState.belongsToCluster()
                        ? "Node {} has left the cluster, and refuses clients"
                        : "Node {} continues in standalone mode",
                inboxes.replicas().ownNode());
    }
}
