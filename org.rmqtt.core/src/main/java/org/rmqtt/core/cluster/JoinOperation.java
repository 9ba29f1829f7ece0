package org.rmqtt.core.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.rmqtt.core.env.Futures;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.node.Imports;
import org.rmqtt.core.node.LocalNode;
import org.rmqtt.core.node.Operations;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.CommandReply.Reason;
import org.rmqtt.state.Obligation;
import org.rmqtt.state.StateObserver;
import org.rmqtt.state.StateObserver.Gone;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to join the cluster, from a standalone log or after being declared down. If it fails, nothing has changed.
 *
 * <ol>
 *   <li>The {@link Witnesses} are consulted. {@code NodeUp} gives the node a new incarnation. A new or upgraded cluster is raised to the current state level.
 *   <li>The standalone log is sealed, so that its sessions no longer change.
 *   <li>Each session is imported.
 *   <li>The cluster's state takes the place of the previous one, and commands flow again.
 * </ol>
 */
final class JoinOperation {
    private static final Logger LOG = LoggerFactory.getLogger(LocalNode.LOGGER);
    private static final long REPLY_MILLIS = 10_000;
    private static final long BATCH_MILLIS = 30_000;
    private static final long GIVE_UP_MILLIS = 1000;
    private static final int BATCH_SIZE = 2000;
    private static final int IMPORT_ATTEMPTS = 5;

    private final Cluster cluster;
    private final ClusterParts parts;
    private final Operations operations;
    private final long instance;

    /** The connected sessions of a node that was declared down; null for a standalone node. */
    private final List<Imports.Session> returning;

    /** Nodes that have gone since this one came up; written by the applier. */
    private final List<GoneNode> departures = new ArrayList<>();

    /** Sessions of an earlier process that the cluster has continued without this node. They are dropped, never merged. */
    private final List<Imports.Session> outdated = new ArrayList<>();

    private List<Obligation> wills = List.of();
    private NodeRef self;
    private int imported;
    private int lost;

    private record GoneNode(NodeRef node, Gone how, long index) {}

    JoinOperation(Cluster cluster, List<Imports.Session> returning) {
        this.cluster = cluster;
        this.parts = cluster.parts;
        this.operations = cluster.operations;
        this.returning = returning;
        this.instance = parts.env().randomLong();
    }

    /** Completes with whether the node is a member. */
    CompletableFuture<Boolean> run() {
        parts.log().close();
        cluster.replica.with(state -> {
            cluster.replica.observe(new Departures(), null);
            return null;
        });
        CompletableFuture<Boolean> registered = returning == null
                ? cluster.witnesses
                        .consult(cluster.replica.with(BrokerState::timeMillis))
                        .thenComposeAsync(consulted -> register(), cluster.thread)
                : register();
        return ifSuccessful(registered, () -> {
            CompletableFuture<Boolean> installed =
                    ifSuccessful(operations.then(Operations.DONE, this::importSessions), this::install);
            cluster.joinHeartbeat.sendUntil(installed, cluster.heartbeat.intervalMillis());
            return installed;
        });
    }

    private CompletableFuture<Boolean> ifSuccessful(
            CompletableFuture<Boolean> step, Supplier<CompletableFuture<Boolean>> next) {
        return step.thenComposeAsync(
                isSuccessful -> isSuccessful ? next.get() : CompletableFuture.completedFuture(false), cluster.thread);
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

    // ---- 1. registration

    private CompletableFuture<Boolean> register() {
        if (cluster.replica.level() >= BrokerState.KEEPS_INBOXES) {
            return ifSuccessful(nodeUp(), this::announceStore);
        }
        // the log plug-in does not start while a node of such a release answers, so these are left over from before the
        // upgrade
        for (NodeRef old : cluster.replica.with(state -> state.nodesBelow(BrokerState.KEEPS_INBOXES))) {
            cluster.replica.submit(new Command.NodeDown(old, parts.env().currentTimeMillis()), ReplyHandler.NONE);
        }
        return ifSuccessful(ifSuccessful(nodeUp(), this::raiseLevel), this::announceStore);
    }

    private CompletableFuture<Boolean> nodeUp() {
        Command command = cluster.nodeUp(instance, cluster.replicas().identity().announce());
        return operations.ask(cluster.replica, command, REPLY_MILLIS).thenApply(reply -> {
            self = reply instanceof CommandReply.Up up ? up.node() : null;
            if (self == null) {
                LOG.warn("Joining the cluster failed; retrying: {}", reply == null ? "timeout" : reply);
            }
            return self != null;
        });
    }

    private CompletableFuture<Boolean> raiseLevel() {
        // a new cluster does not finalize the update of the node that founds it
        int limit = cluster.replica.level() == BrokerState.FIRST_LEVEL
                ? cluster.finalizer.storedLevel()
                : BrokerState.LEVEL;
        int level =
                Math.max(BrokerState.KEEPS_INBOXES, Math.min(limit, cluster.replica.with(BrokerState::commonLevel)));
        return operations
                .ask(cluster.replica, new Command.SetLevel(level), REPLY_MILLIS)
                .thenApply(reply -> {
                    boolean isRaised = cluster.replica.level() >= BrokerState.KEEPS_INBOXES;
                    if (!isRaised) {
                        LOG.warn(
                                "Raising the cluster to state level {} failed ({}). Stop all nodes of older releases",
                                level,
                                reply == null ? "timeout" : reply);
                    }
                    return isRaised;
                });
    }

    /** A {@code NodeUp} below level 3 does not record the node's store. */
    private CompletableFuture<Boolean> announceStore() {
        boolean isKnown = cluster.replica.with(state -> state.store(parts.nodeId()) != 0);
        return isKnown ? CompletableFuture.completedFuture(true) : nodeUp();
    }

    // ---- 2. and 3. import

    private CompletableFuture<Boolean> importSessions() {
        if (returning != null) {
            // the news that a client has disconnected may have come while this node was down, and so reached nobody
            return importAll(returning.stream()
                    .filter(each -> cluster.standalone.leaving(each.client().clientId()) == null)
                    .toList());
        }
        return operations.then(cluster.standalone.seal(), () -> {
            wills = cluster.standalone.dueWills();
            List<Imports.Session> sessions = new ArrayList<>();
            for (Imports.Session each : cluster.standalone.sessions()) {
                boolean isKnown = cluster.replica.client(each.client().clientId()) != null;
                (isKnown && cluster.standalone.isUnclaimed(each) ? outdated : sessions).add(each);
            }
            // a queue may have been created since the check before this attempt
            return cluster.conflicts
                    .check()
                    .thenComposeAsync(isClear -> isClear ? importAll(sessions) : giveUp(), cluster.thread);
        });
    }

    private CompletableFuture<Boolean> importAll(List<Imports.Session> sessions) {
        imported = sessions.size();
        return importAll(sessions, IMPORT_ATTEMPTS);
    }

    private CompletableFuture<Boolean> importAll(List<Imports.Session> sessions, int attempts) {
        if (sessions.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        if (attempts == 0) {
            return giveUp();
        }
        List<Imports.Session> failed = new ArrayList<>();
        CompletableFuture<Void> batches = Operations.DONE;
        for (int from = 0; from < sessions.size(); from += BATCH_SIZE) {
            List<Imports.Session> batch = sessions.subList(from, Math.min(sessions.size(), from + BATCH_SIZE));
            batches = operations.then(batches, () -> importBatch(batch, failed));
        }
        return operations.then(batches, () -> importAll(failed, attempts - 1));
    }

    private CompletableFuture<Boolean> giveUp() {
        Command left = new Command.NodeLeft(self, true, parts.env().currentTimeMillis());
        return operations.ask(cluster.replica, left, GIVE_UP_MILLIS).thenApply(reply -> false);
    }

    private CompletableFuture<Void> importBatch(List<Imports.Session> batch, List<Imports.Session> failed) {
        long now = parts.env().currentTimeMillis();
        Map<String, CommandReply> replies = new ConcurrentHashMap<>();
        CompletableFuture<Void> answered = Futures.forAll(
                batch,
                (session, done) -> cluster.replica.submit(session.joining(self, returning != null, now), reply -> {
                    replies.put(session.client().clientId(), reply);
                    done.run();
                }));
        return operations
                .within(answered, BATCH_MILLIS)
                .thenRunAsync(
                        () -> batch.forEach(each -> {
                            if (!isSettled(each, replies.get(each.client().clientId()))) {
                                failed.add(each);
                            }
                        }),
                        cluster.thread);
    }

    private boolean isSettled(Imports.Session session, CommandReply reply) {
        if (reply instanceof CommandReply.Imported result) {
            boolean isElsewhere = result.owner() != self.id();
            if (isElsewhere && returning == null && cluster.standalone.isUnclaimed(session)) {
                outdated.add(session);
            } else if (isElsewhere) {
                lost++;
            }
            return true;
        }
        // other nodes have continued with its replicas
        boolean isTaken = reply instanceof CommandReply.Refused refused && refused.reason() == Reason.NOT_APPLICABLE;
        lost += isTaken ? 1 : 0;
        return isTaken;
    }

    // ---- 4. installation

    private CompletableFuture<Boolean> install() {
        if (returning == null) {
            return CompletableFuture.completedFuture(install(0));
        }
        PublisherHold.Hold hold = parts.publishers().begin(cluster.settings().nodeDownTimeout());
        return cluster.standalone.flushLoops().thenApplyAsync(flushed -> install(hold.number()), cluster.thread);
    }

    private boolean install(long hold) {
        return cluster.replica.with(state -> {
            if (!state.isUp(self)) {
                LOG.warn("Joining the cluster failed; retrying: the node was declared down while joining");
                return false;
            }
            outdated.stream()
                    .filter(each -> !cluster.inboxes.isImportUnfinished(
                            state.client(each.client().clientId())))
                    .forEach(this::discard);
            cluster.becomeMember(state, self, wills);
            departures.stream()
                    .filter(each ->
                            each.index() > self.incarnation() && each.node().id() != self.id())
                    .forEach(each -> cluster.hub.hasGone(each.node(), each.how(), each.index()));
            if (returning != null) {
                // publishers continue when what they sent before has reached the nodes where the sessions are now
                cluster.rejoinBarrier.ask(
                        self.incarnation(), () -> parts.publishers().end(hold));
            }
            if (lost > 0) {
                LOG.warn("{} sessions of this node were taken over by other nodes and remain there", lost);
            }
            LOG.info("Imported {} sessions of this node into the cluster", imported - lost);
            return true;
        });
    }

    private void discard(Imports.Session each) {
        Session session = parts.registry().get(each.client().clientId());
        if (session != null) {
            parts.registry().remove(session);
            session.loop().execute(session::discard);
        }
    }
}
