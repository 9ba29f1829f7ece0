package org.rmqtt.core.cluster;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.state.Command.NodeRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says when this node is what it is to be in the cluster: a member that has caught up and has the retained messages. Until
 * then clients would miss some, and whoever stops another node might take the last copies away.
 */
final class MemberReadiness {
    private static final Logger LOG = LoggerFactory.getLogger(MemberReadiness.class);
    private static final long POLL_MILLIS = 50;

    private final Cluster cluster;
    private volatile Supplier<String> plugIn = () -> "";
    private volatile boolean hasPlugInStarted;

    MemberReadiness(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Sets who says why there is no log although there is to be one; an empty text if there need be none. */
    void explainedBy(Supplier<String> text) {
        plugIn = text;
        hasPlugInStarted = true;
    }

    /** The node has a place in the cluster. Runs on the cluster's thread, again and again until it is complete. */
    void await(CommandLog log, NodeRef ref) {
        if (cluster.member() != ref) {
            return;
        }
        if (cluster.retainedSync.isWhole()) {
            LOG.info("Node {} is a member of the cluster, incarnation {}", ref.id(), ref.incarnation());
            log.inUse();
        } else {
            cluster.thread.schedule(() -> await(log, ref), POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Why the node cannot admit clients, unless the log reports that itself; empty if it can. Any thread. */
    String trouble() {
        CommandLog log = cluster.log();
        Membership membership = cluster.membership();
        if (log == null) {
            String reported = plugIn.get();
            if (!reported.isEmpty()) {
                return reported;
            } else if (membership instanceof Membership.Waiting) {
                return hasPlugInStarted
                        ? "this node is waiting for its cluster"
                        : "the cluster plug-in has not started";
            }
            return membership.hasLeft() && cluster.drainsOnStop()
                    ? "this node has left the cluster, and refuses clients because on_stop is \"drain\""
                    : "";
        } else if (cluster.isWithdrawn()) {
            return cluster.withdrawal.trouble();
        } else if (!cluster.conflicts.reason().isEmpty()) {
            return cluster.conflicts.reason();
        } else if (membership instanceof Membership.Expelled) {
            return "this node was declared down, and is rejoining";
        } else if (membership instanceof Membership.Joining || membership instanceof Membership.Waiting) {
            return "this node is joining the cluster";
        } else if (!(membership instanceof Membership.Member)) {
            return "";
        } else if (cluster.probe.isStalled()) {
            long leader = log.status().leaderId();
            return leader == 0
                    ? "no leader is elected"
                    : "the leader, node " + leader + ", has committed no command of this node for 10 s";
        }
        return cluster.retainedSync.wasWhole() ? "" : "retained messages are still being replicated from other nodes";
    }
}
