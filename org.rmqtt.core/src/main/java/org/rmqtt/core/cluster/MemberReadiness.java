package org.rmqtt.core.cluster;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.state.Command.NodeRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says when this node is what it is to be in the cluster: a member with all sessions and retained messages. Until
 * then clients would miss some, and whoever stops another node might take the last copies away.
 */
final class MemberReadiness {
    private static final Logger LOG = LoggerFactory.getLogger(MemberReadiness.class);
    private static final long POLL_MILLIS = 50;

    private final ScheduledExecutorService thread;
    private final MemberState state;
    private final RetainedSync retained;
    private final Withdrawal withdrawal;
    private final QueueConflicts conflicts;
    private final CommitProbe probe;
    private final FoundingBarrier founding;
    private volatile Supplier<String> plugIn = () -> "";
    private volatile boolean hasPlugInStarted;

    MemberReadiness(
            ScheduledExecutorService thread,
            MemberState state,
            RetainedSync retained,
            Withdrawal withdrawal,
            QueueConflicts conflicts,
            CommitProbe probe,
            FoundingBarrier founding) {
        this.thread = thread;
        this.state = state;
        this.retained = retained;
        this.withdrawal = withdrawal;
        this.conflicts = conflicts;
        this.probe = probe;
        this.founding = founding;
    }

    /** Sets who says why there is no log although there is to be one; an empty text if there need be none. */
    void explainedBy(Supplier<String> text) {
        plugIn = text;
        hasPlugInStarted = true;
    }

    /** The node has a place in the cluster. Runs on the cluster's thread, again and again until it is complete. */
    void await(CommandLog log, NodeRef ref) {
        if (state.member() != ref) {
            return;
        }
        if (founding.tryOpen() && retained.isWhole()) {
            LOG.info("Node {} is a member of the cluster, incarnation {}", ref.id(), ref.incarnation());
            log.inUse();
        } else {
            thread.schedule(() -> await(log, ref), POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Why the node cannot admit clients, unless the log reports that itself; empty if it can. Any thread. */
    String trouble() {
        CommandLog log = state.log();
        Membership membership = state.membership();
        if (log == null) {
            String reported = plugIn.get();
            if (!reported.isEmpty()) {
                return reported;
            } else if (membership instanceof Membership.Waiting) {
                return hasPlugInStarted
                        ? "this node is waiting for its cluster"
                        : "the cluster plug-in has not started" + remedy();
            }
            return membership.hasLeft() && state.belongsToCluster()
                    ? "this node has left the cluster, and refuses clients" + remedy()
                    : "";
        } else if (!withdrawal.isServing()) {
            return withdrawal.trouble();
        } else if (!conflicts.reason().isEmpty()) {
            return conflicts.reason();
        }
        return switch (membership) {
            case Membership.Expelled _ -> "this node was declared down, and is rejoining";
            case Membership.Joining _, Membership.Waiting _ -> "this node is joining the cluster";
            case Membership.Standalone _, Membership.Leaving _, Membership.HandingOver _ -> "";
            case Membership.Member _ -> memberTrouble(log);
        };
    }

    private String remedy() {
        return state.belongsToCluster()
                ? ". Start rmqtt-cluster-raft. To make this member a standalone broker instead, delete "
                        + state.marks().location(MembershipMarks.Mark.MEMBER) + " and restart it without that plug-in"
                : "";
    }

    private String memberTrouble(CommandLog log) {
        if (probe.isStalled()) {
            long leader = log.status().leaderId();
            return leader == 0
                    ? "no leader is elected"
                    : "the leader, node " + leader + ", has committed no command of this node for 10 s";
        }
        if (founding.isClosed()) {
            return founding.trouble();
        }
        return retained.wasWhole() ? "" : "retained messages are still being replicated from other nodes";
    }
}
