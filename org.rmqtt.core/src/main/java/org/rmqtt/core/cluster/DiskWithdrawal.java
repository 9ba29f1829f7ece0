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
import org.rmqtt.core.cluster.DiskWatch.Failure;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.DiskReplyProto;
import org.rmqtt.wire.DiskReportProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a member with a failed disk out of service while the others can do without it. It disconnects its clients and has itself declared
 * down, so the rest is an ordinary failover and rejoin, which need nothing from its disk. Its Raft server keeps running as a follower,
 * and stands for no election. {@link #check} is confined to the cluster's thread.
 */
final class DiskWithdrawal {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWithdrawal.class);

    /** One slow write or lost reply of another node changes nothing. */
    private static final long SETTLE_MILLIS = 3000;

    private static final long BARRIER_MILLIS = 15_000;

    private final ClusterParts parts;
    private final MemberState node;
    private final DiskReports reports;
    private volatile State state = new Serving();
    private boolean isDispensable;

    /** For how long the replies have contradicted {@link #isDispensable}. */
    private long contraryMillis;

    private sealed interface State {}

    private record Serving() implements State {}

    /** SUBACK waits for this node until it is declared down, so it asks for that only when it has no publishers left. */
    private record Withdrawn(String reason, CompletableFuture<Void> disconnected) implements State {}

    /** It admits no client before it has caught up with the log, and so knows whether it must rejoin. */
    private record Returning(CompletableFuture<Boolean> hasCaughtUp) implements State {}

    DiskWithdrawal(ClusterParts parts, MemberState node, DiskReports reports) {
        this.parts = parts;
        this.node = node;
        this.reports = reports;
    }

    /** With each sample. */
    void check(DiskWatch journal, DiskWatch logDisk) {
        CommandLog log = node.log();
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
        List<Long> voters = status.members().stream()
                .filter(LogStatus.Member::voting)
                .map(LogStatus.Member::nodeId)
                .toList();
        long fast = voters.stream()
                .filter(id -> id == parts.nodeId() ? countsItself : faster.containsKey(id))
                .count();
        return 2 * fast > voters.size();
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
            state = new Withdrawn(reason, parts.closeClients().apply(ReasonCode.USE_ANOTHER_SERVER));
            LOG.warn("This node withdraws from the cluster and disconnects its clients: {}", reason);
        }
    }

    private void resume(CommandLog log, boolean hasRecovered) {
        if (state instanceof Withdrawn) {
            LOG.info(
                    "This node returns to the cluster: {}",
                    hasRecovered ? "its disks are fast again" : "the other nodes need it");
            catchUp(log);
        } else if (state instanceof Returning returning
                && returning.hasCaughtUp().isDone()) {
            if (!returning.hasCaughtUp().getNow(false)) {
                catchUp(log);
            } else if (node.member() != null) {
                state = new Serving();
            }
        }
    }

    private void catchUp(CommandLog log) {
        CompletableFuture<Boolean> barrier =
                log.barrier().handle((reached, failure) -> failure == null).toCompletableFuture();
        state = new Returning(parts.env().withTimeout(barrier, false, BARRIER_MILLIS));
    }

    private void report(long latencyMillis, String failure, @Nullable NodeRef self) {
        DiskReportProto.Builder report =
                DiskReportProto.newBuilder().setLatencyMillis(latencyMillis).setFailure(failure);
        if (self != null
                && state instanceof Withdrawn withdrawn
                && withdrawn.disconnected().isDone()) {
            report.setWithdrawnIncarnation(self.incarnation());
        }
        reports.send(report.build());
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
                : "this node is rejoining after a disk failure";
    }
}
