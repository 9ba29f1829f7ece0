package org.rmqtt.core.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.cluster.failover.InboxMover;
import org.rmqtt.core.cluster.failover.LeaveBarrier;
import org.rmqtt.core.cluster.peer.MovedClient;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.log.WillPublisher;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.node.Imports;
import org.rmqtt.core.node.LocalNode;
import org.rmqtt.core.node.RouteSweeper;
import org.rmqtt.core.node.StandaloneLog;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.Obligation;
import org.rmqtt.state.StateObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Switches the running broker between the standalone state and the cluster's, and expels the node when the log declares it down. Runs on the
 * cluster's thread or on the applier.
 */
final class StateSwitch implements StateReplica.Watcher {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.cluster.Cluster");

    private final ClusterParts parts;
    private final LocalNode node;
    private final MemberState memberState;
    private final StateReplica replica;
    private final PeerHub hub;
    private final InboxMover inboxes;
    private final Liveness liveness;
    private final RetainedSync retainedSync;
    private final CapacityMonitor capacity;
    private final QueueConflicts conflicts;
    private final ClientDrain clientDrain;
    private final UnconfirmedDisconnects disconnects;

    /** Starts to rejoin once the given hold is in effect. */
    private final Consumer<PublisherHold.Hold> rejoin;

    StateSwitch(
            ClusterParts parts,
            LocalNode node,
            MemberState memberState,
            StateReplica replica,
            PeerHub hub,
            InboxMover inboxes,
            Liveness liveness,
            RetainedSync retainedSync,
            CapacityMonitor capacity,
            QueueConflicts conflicts,
            ClientDrain clientDrain,
            UnconfirmedDisconnects disconnects,
            Consumer<PublisherHold.Hold> rejoin) {
        this.parts = parts;
        this.node = node;
        this.memberState = memberState;
        this.replica = replica;
        this.hub = hub;
        this.inboxes = inboxes;
        this.liveness = liveness;
        this.retainedSync = retainedSync;
        this.capacity = capacity;
        this.conflicts = conflicts;
        this.clientDrain = clientDrain;
        this.disconnects = disconnects;
        this.rejoin = rejoin;
    }

    /** The last step of joining; inside {@link StateReplica#with}. */
    void becomeMember(BrokerState state, NodeRef ref, List<Obligation> leftBehind) {
        Membership before = memberState.transition(now -> new Membership.Member(ref, false));
        installReplica(
                state,
                ref,
                leftBehind,
                before instanceof Membership.Expelled expelled ? Optional.of(expelled.former()) : Optional.empty());
        parts.retained().replica().replicate(parts.nodeId());
        retainedSync.joined(inboxes.kept().identity().isSuspect());
        parts.side().setLeftBehind(Set.of());
        parts.side().setEverywhere(this::whenAppliedEverywhere);
        parts.side().setInboxes(inboxes);
        parts.log().open(replica, ref);
        clientDrain.undo();
    }

    /** Inside {@link StateReplica#with}. */
    private void installReplica(
            BrokerState state, NodeRef ref, List<Obligation> leftBehind, Optional<FormerPlaces> former) {
        parts.nodeDelivery().journal().setReplicated(true);
        Optional<List<MovedClient>> moved = former.map(places -> places.movedBy(state));
        // before sessions leave: what this node has not passed on goes to where they are now
        Runnable tellMoves = () -> moved.ifPresent(clients -> hub.haveMoved(clients, state.nodes()));
        Map<String, WillPublisher> wills = parts.obligations().publishersFor(state);
        RouteSweeper sweeper = new RouteSweeper(parts.routing(), this::runBetweenCommands, parts.env());
        observe(node.installer()
                .install(
                        state,
                        inboxes,
                        List.of(hub.early(), inboxes),
                        List.of(inboxes.late(), node.reaper(), new OwnFate(), liveness, hub, sweeper, disconnects),
                        tellMoves));
        sweeper.attach();
        disconnects.retain(state.nodes());
        inboxes.follow(state, ref);
        hub.join(ref, state.nodes());
        replica.joined();
        inboxes.joined();
        liveness.restart();
        // wills go to all nodes, so not before the loops know the way there
        parts.obligations().reset(state, leftBehind, wills);
    }

    /** The delay lets a waiting applier take the lock, which is not fair. */
    private void runBetweenCommands(Runnable task) {
        Runnable locked = () -> replica.with(state -> {
            task.run();
            return null;
        });
        Future<?> unused = node.operations().thread().schedule(locked, 1, TimeUnit.MILLISECONDS);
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
                        () -> parts.counters().add(Counter.SUBSCRIBE_ACK_TIMEOUT));
    }

    /** This node is about to submit {@code NodeLeft}. */
    void watchLeave(NodeRef self, LeaveWatch watch, LeaveBarrier barrier) {
        replica.with(state -> {
            memberState.transition(now -> new Membership.HandingOver(self, watch, barrier, now.hasLeft()));
            observe(replica.observer());
            return null;
        });
    }

    /** Inside {@link StateReplica#with}. */
    private void observe(StateObserver followers) {
        replica.observe(
                memberState.membership() instanceof Membership.HandingOver leaving
                        ? leaving.watch().around(followers)
                        : followers,
                this);
    }

    /** The last step of leaving: continues with a standalone log and these sessions. See {@link StandaloneLog#reset}. */
    void becomeStandalone(List<Imports.Session> staying, boolean isPresumedDown) {
        StandaloneLog standalone = node.standalone();
        parts.side().setInboxes(standalone);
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
            parts.side()
                    .setLeftBehind(behind.stream().map(ClientRecord::clientId).collect(Collectors.toSet()));
            return null;
        });
        standalone.install();
        inboxes.leave();
        capacity.refresh();
        parts.registry().all().forEach(session -> session.residence().resetOwnership());
        replica.takeBack(parts.log()::submit);
        retainedSync.forget();
        inboxes.kept().identity().setHasPeers(false);
        parts.env().forgetPeers();
        standalone.open();
        memberState.transition(now -> new Membership.Standalone(now.hasLeft()));
        LOG.info("Node {} continues in standalone mode", parts.nodeId());
    }

    /** Notices that the log declares this node down. */
    private final class OwnFate implements StateObserver {
        @Override
        public void nodeGone(NodeRef gone, Gone how) {
            if (gone.equals(memberState.member()) && how == Gone.DOWN) {
                replica.with(state -> {
                    declaredDown(state, gone);
                    return null;
                });
            }
        }
    }

    /** Clean sessions that miss nothing keep their connections, and are imported again. */
    private void declaredDown(BrokerState before, NodeRef ref) {
        List<Imports.Session> connected = Imports.of(before, ref, true);
        connected.stream().filter(Imports.Session::missesMessages).forEach(each -> node.reaper()
                .missedMessages(each.client()));
        List<Imports.Session> returning =
                connected.stream().filter(each -> !each.missesMessages()).toList();
        memberState.transition(now -> new Membership.Expelled(returning, new FormerPlaces(before), now.hasLeft()));
        LOG.warn("The cluster has declared this node down; rejoining with {} connected clients", returning.size());
        parts.log().close();
        // the current table may know who has got a client, but not what its previous node has not passed on
        PublisherHold.Hold hold =
                parts.publishers().begin(memberState.settings().nodeDownTimeout());
        replica.observeNothing();
        rejoin.accept(hold);
    }

    @Override
    public void replaced(BrokerState before, BrokerState now) {
        NodeRef ref = memberState.membership().incarnation().orElse(null);
        // a log that begins again with an earlier state knows nothing of what sessions have gone by since
        if (ref != null && now.isUp(ref) && now.appliedIndex() >= before.appliedIndex()) {
            installReplica(now, ref, List.of(), Optional.of(new FormerPlaces(before)));
        } else if (ref != null && memberState.member() != null) {
            declaredDown(before, ref);
        } else {
            // the routing table stays at its index, so acknowledgements that depend on the skipped commands never count
            if (memberState.membership() instanceof Membership.HandingOver leaving) {
                leaving.watch().goneAfter(before);
            }
            observe(new StateObserver() {});
        }
    }

    @Override
    public void orphaned(Command.Claim claim, CommandReply.Claimed granted) {
        if (memberState.membership() instanceof Membership.HandingOver) {
            // NodeLeft ends the claim
            return;
        }
        parts.log()
                .submit(
                        new Command.Disconnected(
                                claim.origin(),
                                claim.clientId(),
                                granted.epoch(),
                                claim.expirySeconds(),
                                false,
                                parts.env().currentTimeMillis()),
                        ReplyHandler.NONE);
    }
}
