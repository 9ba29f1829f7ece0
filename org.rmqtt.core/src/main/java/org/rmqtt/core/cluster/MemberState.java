package org.rmqtt.core.cluster;

import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.state.Command.NodeRef;

/** This node's current {@link Membership}, with the log and the settings of its cluster. Thread-safe. */
final class MemberState {
    private final StateReplica replica;
    private volatile Membership membership = new Membership.Standalone(false);
    private volatile ClusterSettings settings = ClusterSettings.DEFAULT;
    private volatile @Nullable CommandLog log;
    private volatile MembershipMarks marks = MembershipMarks.inMemory();

    /** The plug-in has been stopped on a member, whose routing table has not been current since. */
    private volatile boolean isSuspended;

    MemberState(StateReplica replica) {
        this.replica = replica;
    }

    Membership membership() {
        return membership;
    }

    /** Replaces the membership, atomically with respect to the applier; returns the previous one. */
    @SuppressWarnings("ReferenceEquality")
    Membership transition(UnaryOperator<Membership> change) {
        return replica.with(state -> {
            Membership before = membership;
            Membership next = change.apply(before);
            if (next != before && !before.mayBecome(next)) {
                throw new IllegalStateException("invalid membership transition from "
                        + before.getClass().getSimpleName() + " to "
                        + next.getClass().getSimpleName());
            }
            membership = next;
            return before;
        });
    }

    /** The incarnation of a {@link Membership.Member}; otherwise null. */
    @Nullable
    NodeRef member() {
        return membership instanceof Membership.Member member ? member.self() : null;
    }

    boolean isInCluster() {
        return membership.isInCluster();
    }

    MembershipMarks marks() {
        return marks;
    }

    void useMarks(MembershipMarks newMarks) {
        marks = newMarks;
    }

    /** Whether the node has joined a cluster, and no operator has made it standalone since. */
    boolean belongsToCluster() {
        return marks.has(MembershipMarks.Mark.MEMBER);
    }

    void setBelongsToCluster(boolean belongs) {
        var unused = marks.set(MembershipMarks.Mark.MEMBER, belongs);
    }

    boolean isSuspended() {
        return isSuspended;
    }

    void setSuspended(boolean newIsSuspended) {
        isSuspended = newIsSuspended;
    }

    ClusterSettings settings() {
        return settings;
    }

    void configure(ClusterSettings newSettings) {
        settings = newSettings;
    }

    /** The cluster's log, or an {@link AbsentLog} while the plug-in is suspended. */
    @Nullable
    CommandLog log() {
        return log;
    }

    Optional<LogStatus> logStatus() {
        return Optional.ofNullable(log).map(CommandLog::status);
    }

    /** The members in the log's configuration; empty while that is unknown. */
    Set<Long> members() {
        return logStatus().stream()
                .flatMap(status -> status.members().stream())
                .map(LogStatus.Member::nodeId)
                .collect(Collectors.toSet());
    }

    /** Returns the previous log. */
    synchronized @Nullable CommandLog useLog(@Nullable CommandLog newLog) {
        CommandLog before = log;
        log = newLog;
        replica.use(newLog);
        if (before instanceof AbsentLog absent) {
            absent.end();
        }
        return before;
    }

    /** Does nothing if another log has replaced {@code oldLog} already. */
    synchronized void replaceLog(CommandLog oldLog, AbsentLog absent) {
        if (oldLog.equals(log)) {
            useLog(absent);
        }
    }
}
