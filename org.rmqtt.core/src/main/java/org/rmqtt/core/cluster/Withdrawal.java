package org.rmqtt.core.cluster;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.client.ClientControl;
import org.rmqtt.core.cluster.DiskWatch.Failure;
import org.rmqtt.core.cluster.peer.OneWayLinks.Direction;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.log.StateLog;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.DiskReplyProto;
import org.rmqtt.wire.DiskReportProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a member out of service that still sends heartbeats, but has a failed disk or a blocked node port. It disconnects its clients and
 * has itself declared down, so the rest is an ordinary failover and rejoin, which need nothing from its disk. Its Raft server keeps running
 * as a follower, and stands for no election. {@link #check} is confined to the cluster's thread.
 */
final class Withdrawal {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.cluster.DiskWithdrawal");

    /** One slow write or lost reply of another node changes nothing. */
    private static final long SETTLE_MILLIS = 3000;

    private static final long BARRIER_MILLIS = 15_000;

    /** After a restart or a partition, one direction may connect this much later than the other. */
    private static final long RECONNECT_MILLIS = 5000;

    private final long nodeId;
    private final ClientControl clients;
    private final MemberState node;
    private final DiskReports reports;
    private final PeerHub hub;
    private final StateLog commands;
    private volatile State state = new Serving();
    private boolean isDispensable;

    /** Null unless the node port is blocked. */
    private @Nullable CompletableFuture<Boolean> hasLogContact;

    /** A {@code NodeDown} for this node is in flight. */
    private volatile boolean isSubmitting;

    /** For how long the replies have contradicted {@link #isDispensable}. */
    private long contraryMillis;

    private sealed interface State {}

    private record Serving() implements State {}

    /** SUBACK waits for this node until it is declared down, so it asks for that only when it has no publishers left. */
    private record Withdrawn(String reason, CompletableFuture<Void> disconnected) implements State {}

    /** It admits no client before it has caught up with the log, and so knows whether it must rejoin. */
    private record Returning(CompletableFuture<Boolean> hasCaughtUp) implements State {}

    Withdrawal(
            long nodeId, ClientControl clients, MemberState node, DiskReports reports, PeerHub hub, StateLog commands) {
        this.nodeId = nodeId;
        this.clients = clients;
        this.node = node;
        this.reports = reports;
        this.hub = hub;
        this.commands = commands;
    }

    /** With each sample. */
    void check(DiskWatch journal, DiskWatch logDisk) {
        CommandLog log = node.log();
        String blocked = log != null && node.isInCluster() ? blockedPort(log.status()) : "";
        if (log != null && !blocked.isEmpty()) {
            withdrawForPort(log, blocked);
        } else {
            hasLogContact = null;
            checkDisks(log, journal, logDisk);
        }
    }

    /** Describes a node port that works in one direction only with a majority of the voters; otherwise empty. */
    private String blockedPort(LogStatus status) {
        long timeoutMillis = Math.max(node.settings().nodeDownTimeout().toMillis(), RECONNECT_MILLIS);
        List<Long> voters = voters(status);
        for (Direction direction : Direction.values()) {
            List<Long> blocked = voters.stream()
                    .filter(voter -> hub.isBlocked(voter, direction, timeoutMillis))
                    .sorted()
                    .toList();
            if (2 * blocked.size() > voters.size()) {
                return direction == Direction.INBOUND
                        ? "nodes " + blocked + " cannot connect to its node port"
                        : "it cannot connect to the node port of nodes " + blocked;
            }
        }
        return "";
    }

    private void withdrawForPort(CommandLog log, String reason) {
        // without the log it is on the minority side of a partition, where clients stay connected
        if (hasLogContact == null || (hasLogContact.isDone() && !hasLogContact.getNow(false))) {
            hasLogContact = barrier(log);
        }
        if (!hasLogContact.getNow(false)) {
            return;
        }
        log.setAbstaining(true);
        log.stepDown();
        withdraw(reason);
        NodeRef self = node.member();
        if (self != null && isDisconnected() && !isSubmitting) {
            isSubmitting = true;
            commands.submit(new Command.NodeDown(self, hub.env().currentTimeMillis()), reply -> isSubmitting = false);
        }
    }

    private void checkDisks(@Nullable CommandLog log, DiskWatch journal, DiskWatch logDisk) {
        long slowMillis = Math.max(journal.slowMillis(), logDisk.slowMillis());
        if (log == null || !node.isInCluster() || (slowMillis == 0 && state instanceof Serving)) {
            state = new Serving();
            isDispensable = false;
            contraryMillis = 0;
            if (log != null) {
                log.setAbstaining(false);
            }
            return;
        }
        List<Failure> failures = Stream.of(journal, logDisk)
                .flatMap(watch -> Stream.ofNullable(watch.failure()))
                .toList();
        String reason = failures.stream().map(Failure::text).collect(Collectors.joining("; "));
        Map<Long, DiskReplyProto> faster = reports.fasterNodes();
        boolean hasQuorum = !faster.isEmpty() && isQuorum(log.status(), faster, logDisk.slowMillis() == 0);
        // if the quorum needs this node, it may have the only log that can win an election
        log.setAbstaining(!failures.isEmpty() && isQuorum(log.status(), faster, false));
        if (hasQuorum && !failures.isEmpty()) {
            log.stepDown();
        }
        // a stalled disk serves no replica either
        settle(hasQuorum
                && (failures.stream().anyMatch(Failure::isStalled)
                        || faster.values().stream().allMatch(DiskReplyProto::getHasReplicas)));
        if (isDispensable && !failures.isEmpty()) {
            withdraw(reason);
        } else {
            resume(log, failures.isEmpty());
        }
        if (slowMillis > 0) {
            report(slowMillis, reason, node.member());
        }
    }

    private boolean isQuorum(LogStatus status, Map<Long, DiskReplyProto> faster, boolean countsItself) {
        List<Long> voters = voters(status);
        long fast = voters.stream()
                .filter(id -> id == nodeId ? countsItself : faster.containsKey(id))
                .count();
        return 2 * fast > voters.size();
    }

    private static List<Long> voters(LogStatus status) {
        return status.members().stream()
                .filter(LogStatus.Member::voting)
                .map(LogStatus.Member::nodeId)
                .toList();
    }

    private void settle(boolean seemsDispensable) {
        contraryMillis = seemsDispensable == isDispensable ? 0 : contraryMillis + DiskWatch.SAMPLE_MILLIS;
        if (contraryMillis >= SETTLE_MILLIS) {
            contraryMillis = 0;
            isDispensable = seemsDispensable;
        }
    }

    private void withdraw(String reason) {
        if (!(state instanceof Withdrawn)) {
            // first, so that no client connects behind the disconnects
            state = new Withdrawn(reason, new CompletableFuture<>());
            state = new Withdrawn(reason, clients.disconnect(ReasonCode.USE_ANOTHER_SERVER));
            LOG.warn("This node withdraws from the cluster and disconnects its clients: {}", reason);
        }
    }

    private void resume(CommandLog log, boolean hasRecovered) {
        switch (state) {
            case Withdrawn _ -> {
                LOG.info(
                        "This node returns to the cluster: {}",
                        hasRecovered ? "its disks and its node port work" : "the other nodes need it");
                catchUp(log);
            }
            case Returning returning
            when returning.hasCaughtUp().isDone() -> {
                if (!returning.hasCaughtUp().getNow(false)) {
                    catchUp(log);
                } else if (node.member() != null) {
                    state = new Serving();
                }
            }
            case Returning _, Serving _ -> {}
        }
    }

    private void catchUp(CommandLog log) {
        state = new Returning(barrier(log));
    }

    private CompletableFuture<Boolean> barrier(CommandLog log) {
        CompletableFuture<Boolean> barrier =
                log.barrier().handle((reached, failure) -> failure == null).toCompletableFuture();
        return hub.env().withTimeout(barrier, false, BARRIER_MILLIS);
    }

    private void report(long latencyMillis, String failure, @Nullable NodeRef self) {
        DiskReportProto.Builder report =
                DiskReportProto.newBuilder().setLatencyMillis(latencyMillis).setFailure(failure);
        if (self != null && isDisconnected()) {
            report.setWithdrawnIncarnation(self.incarnation());
        }
        reports.send(report.build());
    }

    private boolean isDisconnected() {
        return state instanceof Withdrawn withdrawn && withdrawn.disconnected().isDone();
    }

    boolean mayJoin() {
        return !(state instanceof Withdrawn);
    }

    boolean isServing() {
        return state instanceof Serving;
    }

    /** Why the node is not serving. */
    String trouble() {
        return state instanceof Withdrawn withdrawn
                ? "this node has withdrawn from the cluster: " + withdrawn.reason()
                : "this node is rejoining after a withdrawal";
    }
}
