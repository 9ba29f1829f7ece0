package org.rmqtt.core.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.rmqtt.core.cluster.failover.RejoinBarrier;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.node.LocalNode;
import org.rmqtt.core.node.Operations;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.StateObserver;
import org.rmqtt.state.StateObserver.Gone;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to join the cluster, from a standalone log or after being declared down. If it fails, nothing has changed.
 *
 * <ol>
 *   <li>The {@link NodeRegistration} gives the node a new incarnation.
 *   <li>A {@link SessionImport} seals the standalone log, and imports each session.
 *   <li>The cluster's state takes the place of the previous one, and commands flow again.
 * </ol>
 */
final class JoinOperation {
    private static final Logger LOG = LoggerFactory.getLogger(LocalNode.LOGGER);

    private final PublisherHold publishers;
    private final LocalNode node;
    private final MemberState state;
    private final StateReplica replica;
    private final NodeRegistration registration;
    private final JoinHeartbeat heartbeat;
    private final PeerHub hub;
    private final RejoinBarrier rejoinBarrier;
    private final StateSwitch stateSwitch;

    /** Nodes that have gone since this one came up; written by the applier. */
    private final List<GoneNode> departures = new ArrayList<>();

    private record GoneNode(NodeRef node, Gone how, long index) {}

    JoinOperation(
            PublisherHold publishers,
            LocalNode node,
            MemberState state,
            StateReplica replica,
            NodeRegistration registration,
            JoinHeartbeat heartbeat,
            PeerHub hub,
            RejoinBarrier rejoinBarrier,
            StateSwitch stateSwitch) {
        this.publishers = publishers;
        this.node = node;
        this.state = state;
        this.replica = replica;
        this.registration = registration;
        this.heartbeat = heartbeat;
        this.hub = hub;
        this.rejoinBarrier = rejoinBarrier;
        this.stateSwitch = stateSwitch;
    }

    /**
     * Completes with whether the node is a member. The caller has closed the gate for commands.
     *
     * @param isReturning whether the node was declared down, and was not standalone
     * @param imports creates the import for the new incarnation
     */
    CompletableFuture<Boolean> run(boolean isReturning, Function<NodeRef, SessionImport> imports) {
        replica.with(shared -> {
            replica.observe(new Departures(), null);
            return null;
        });
        return registration
                .run(isReturning)
                .thenComposeAsync(
                        registered -> registered
                                .map(self -> importAndInstall(self, isReturning, imports.apply(self)))
                                .orElseGet(() -> CompletableFuture.completedFuture(false)),
                        node.operations().thread());
    }

    private final class Departures implements StateObserver {
        private long index;

        @Override
        public void begin(long newIndex) {
            index = newIndex;
        }

        @Override
        public void nodeGone(NodeRef node, Gone how) {
            departures.add(new GoneNode(node, how, index));
        }
    }

    private CompletableFuture<Boolean> importAndInstall(NodeRef self, boolean isReturning, SessionImport sessions) {
        CompletableFuture<Boolean> installed = node.operations()
                .then(Operations.DONE, sessions::run)
                .thenComposeAsync(
                        isImported -> isImported
                                ? install(self, isReturning, sessions)
                                : CompletableFuture.completedFuture(false),
                        node.operations().thread());
        heartbeat.sendUntil(installed, state.settings().heartbeatMillis());
        return installed;
    }

    private CompletableFuture<Boolean> install(NodeRef self, boolean isReturning, SessionImport sessions) {
        if (!isReturning) {
            return CompletableFuture.completedFuture(becomeMember(self, sessions, () -> {}));
        }
        PublisherHold.Hold hold = publishers.begin(state.settings().nodeDownTimeout());
        // publishers continue when what they sent before has reached the nodes where the sessions are now
        Runnable releasePublishers = () -> rejoinBarrier.ask(self.incarnation(), () -> publishers.end(hold.number()));
        return node.standalone()
                .flushLoops()
                .thenApplyAsync(
                        flushed -> becomeMember(self, sessions, releasePublishers),
                        node.operations().thread());
    }

    private boolean becomeMember(NodeRef self, SessionImport sessions, Runnable asMember) {
        return replica.with(shared -> {
            if (!shared.isUp(self)) {
                LOG.warn("Joining the cluster failed; retrying: the node was declared down while joining");
                return false;
            }
            sessions.discardOutdated(shared);
            stateSwitch.becomeMember(shared, self, sessions.wills());
            departures.stream()
                    .filter(each ->
                            each.index() > self.incarnation() && each.node().id() != self.id())
                    .forEach(each -> hub.hasGone(each.node(), each.how(), each.index()));
            asMember.run();
            sessions.logResult();
            return true;
        });
    }
}
