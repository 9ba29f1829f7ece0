package org.rmqtt.core.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.cluster.failover.LeaveBarrier;
import org.rmqtt.core.env.Futures;
import org.rmqtt.core.node.Imports;
import org.rmqtt.core.node.LocalNode;
import org.rmqtt.core.node.Operations;
import org.rmqtt.core.peer.LaneSet;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a member out of the cluster. Every step has a deadline.
 *
 * <ol>
 *   <li>If the process is ending, its clients finish what they have in flight and are disconnected.
 *   <li>Inboxes that only this node has are replicated to another one.
 *   <li>{@code NodeLeft} gives the sessions of offline clients to other nodes.
 *   <li>Messages that are on their way to or from this node are delivered.
 *   <li>The node continues with a standalone log and its connected clients.
 * </ol>
 */
final class LeaveOperation {
    private static final Logger LOG = LoggerFactory.getLogger(LocalNode.LOGGER);

    /** The whole operation must fit into five seconds, or fifteen if the process is ending. */
    private static final long LEAVE_MILLIS = 4500;

    private static final long DRAIN_MILLIS = 14_500;
    private static final long REPLICATE_MILLIS = 3000;
    private static final long NOTICE_MILLIS = 5000;

    /** So long before its deadline the hand-over stops waiting for the barriers of other nodes. */
    private static final long HURRY_MILLIS = 1500;

    /** The last acknowledgements, of this node and then of the others, arrive within this time. */
    private static final long LAST_ACKS_MILLIS = 500;

    private static final long MARK_MILLIS = 200;
    private static final long STEP_DOWN_MILLIS = 2000;
    private static final long CLIENTS_MILLIS = 5000;

    private final Cluster cluster;
    private final ClusterParts parts;
    private final Operations operations;
    private NodeRef self;
    private boolean isEnding;
    private long deadline;
    private LeaveBarrier barrier;
    private List<Imports.Session> staying;

    LeaveOperation(Cluster cluster) {
        this.cluster = cluster;
        this.parts = cluster.parts;
        this.operations = cluster.operations;
    }

    /** The process is about to end: lets clients reach a point from which they can continue elsewhere without a wait or a duplicate. */
    CompletableFuture<Void> finishClients() {
        return operations.inOrder(List.of(
                // first, or clients that connect elsewhere would wait for an election
                this::stepDown, () -> operations.within(parts.finishClients().get(), CLIENTS_MILLIS), () -> {
                    // what this node does not acknowledge follows its client, even if the client has it already
                    cluster.hub.forEachLoop(LaneSet::mark);
                    return untilLanes(LaneSet::hasAcknowledgedMark, operations.in(MARK_MILLIS));
                }));
    }

    /** The log is about to be replaced by its next version: lets pending commands finish, and holds new ones at the gate. */
    CompletableFuture<Void> suspend() {
        return operations.inOrder(List.of(this::stepDown, () -> {
            parts.log().close();
            return until(() -> cluster.replica.waiting() == 0, operations.in(STEP_DOWN_MILLIS));
        }));
    }

    private CompletableFuture<?> stepDown() {
        CommandLog log = cluster.log();
        return log == null ? Operations.DONE : operations.within(log.stepDown(), STEP_DOWN_MILLIS);
    }

    /** Completes when the node is standalone. */
    CompletableFuture<Void> run(NodeRef member, boolean processEnds) {
        self = member;
        isEnding = processEnds;
        deadline = operations.in(isEnding ? DRAIN_MILLIS : LEAVE_MILLIS);
        return operations.inOrder(List.of(this::disconnectClients, this::replicate, this::announce, this::goAlone));
    }

    private CompletableFuture<?> disconnectClients() {
        if (!isEnding) {
            return stepDown();
        }
        return operations.inOrder(List.of(
                cluster.clientDrain::finish,
                () -> operations.within(parts.closeClients().apply(ReasonCode.SERVER_SHUTTING_DOWN), CLIENTS_MILLIS),
                () -> operations.within(Futures.flush(parts.loops()), operations.millisUntil(deadline))));
    }

    private CompletableFuture<?> replicate() {
        // heartbeats have ended with the membership
        cluster.heartbeat.tell(Math.min(REPLICATE_MILLIS + NOTICE_MILLIS, operations.millisUntil(deadline)));
        long limit = operations.in(Math.min(REPLICATE_MILLIS, operations.millisUntil(deadline)));
        return until(() -> !cluster.inboxes.hasOnlyCopies(), limit);
    }

    private CompletableFuture<?> announce() {
        if (cluster.unreplicated.isHere()) {
            LOG.warn(
                    "Leaving the cluster with retained or delayed messages that other nodes may lack; start this node again before you remove it");
        }
        parts.log().close();
        barrier = new LeaveBarrier(cluster.hub.peers().stream().map(NodeRef::id).toList());
        LeaveWatch watch =
                new LeaveWatch(self, () -> cluster.replica.with(state -> Imports.of(state, self, true)), barrier);
        cluster.watchLeave(self, watch, barrier);
        Command left = new Command.NodeLeft(self, !isEnding, parts.env().currentTimeMillis());
        long limit = operations.in(Math.min(NOTICE_MILLIS, operations.millisUntil(deadline)));
        return mayAnnounce(limit)
                .thenComposeAsync(
                        may -> may
                                ? operations.ask(cluster.replica, left, operations.millisUntil(limit))
                                : CompletableFuture.<CommandReply>completedFuture(null),
                        cluster.thread)
                .thenComposeAsync(reply -> announced(reply, watch), cluster.thread);
    }

    /** Without a quorum, NodeLeft could be committed much later, and give away the sessions that this node has continued alone. */
    private CompletableFuture<Boolean> mayAnnounce(long limit) {
        CommandLog log = cluster.log();
        if (isEnding || log == null || log instanceof AbsentLog) {
            return CompletableFuture.completedFuture(true);
        }
        return parts.env()
                .withTimeout(
                        log.barrier()
                                .handle((reached, failure) -> failure == null)
                                .toCompletableFuture(),
                        false,
                        operations.millisUntil(limit));
    }

    private CompletableFuture<Void> announced(CommandReply reply, LeaveWatch watch) {
        staying = watch.staying();
        if (staying == null) {
            LOG.warn(
                    "Failed to notify the cluster that this node is leaving ({}); the cluster will detect it",
                    reply == null ? "timeout" : reply);
            // NodeLeft may still be applied, and removes the connected clients from the state
            staying = cluster.replica.with(
                    state -> Objects.requireNonNullElseGet(watch.staying(), () -> Imports.of(state, self, false)));
        }
        return reply instanceof CommandReply.Accepted ? handOver() : Operations.DONE;
    }

    private CompletableFuture<Void> handOver() {
        long limit = isEnding ? operations.in(NOTICE_MILLIS) : deadline - nanos(2 * LAST_ACKS_MILLIS);
        return operations.inOrder(List.of(
                () -> until(barrier::isDone, limit - nanos(HURRY_MILLIS)),
                () -> untilLanes(LaneSet::isIdle, limit).thenAccept(isIdle -> {
                    if (!isIdle) {
                        LOG.warn("Hand-over timed out: other nodes have not confirmed all messages");
                    }
                }),
                () -> untilLanes(LaneSet::hasAcknowledged, operations.in(LAST_ACKS_MILLIS))));
    }

    private CompletableFuture<?> goAlone() {
        if (isEnding) {
            cluster.becomeStandalone(List.of());
            return Operations.DONE;
        }
        // other nodes accept what the clients have published, before nobody waits for that any more
        PublisherHold.Hold hold = parts.publishers().begin(Duration.ofMillis(LEAVE_MILLIS));
        return operations
                .then(operations.within(hold.inEffect(), LAST_ACKS_MILLIS), () -> untilLanes(LaneSet::isIdle, deadline))
                .thenRunAsync(
                        () -> {
                            cluster.becomeStandalone(staying);
                            parts.publishers().end(hold.number());
                        },
                        cluster.thread);
    }

    private static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private CompletableFuture<Boolean> until(BooleanSupplier condition, long limit) {
        return operations.until(() -> CompletableFuture.completedFuture(condition.getAsBoolean()), limit);
    }

    private CompletableFuture<Boolean> untilLanes(Predicate<LaneSet> condition, long limit) {
        return operations.until(
                () -> {
                    AtomicBoolean holds = new AtomicBoolean(true);
                    CompletableFuture<Void> asked = Futures.forAll(
                            parts.loops(),
                            (loop, done) -> loop.execute(() -> {
                                holds.compareAndSet(true, condition.test(cluster.hub.lanes(loop)));
                                done.run();
                            }));
                    return operations.within(asked, LAST_ACKS_MILLIS).thenApply(isInTime -> isInTime && holds.get());
                },
                limit);
    }
}
