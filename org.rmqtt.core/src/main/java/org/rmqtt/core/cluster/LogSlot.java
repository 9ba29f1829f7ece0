package org.rmqtt.core.cluster;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.core.node.Operations;
import org.rmqtt.state.Command.NodeRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces the cluster's log with an {@link AbsentLog} while the plug-in is suspended. Thread-safe. */
final class LogSlot {
    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);

    private final Cluster cluster;

    LogSlot(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Blocks until the commands in flight have finished, and returns the placeholder for the log. */
    AbsentLog suspend(CommandLog oldLog) {
        AbsentLog absent = new AbsentLog(cluster.parts.env());
        cluster.await(
                () -> oldLog.equals(cluster.log()) ? holdCommands(oldLog, absent) : Operations.DONE,
                Cluster.LEAVE_MILLIS);
        cluster.memberState.replaceLog(oldLog, absent);
        return absent;
    }

    private CompletableFuture<Void> holdCommands(CommandLog oldLog, AbsentLog absent) {
        LOG.info("Node {} remains a cluster member while the plug-in is stopped or updated", cluster.parts.nodeId());
        cluster.heartbeat.suspend(absent);
        cluster.inboxes.rest(true);
        return new LeaveOperation(cluster).suspend().thenRun(() -> {
            cluster.memberState.replaceLog(oldLog, absent);
            Future<?> unused =
                    cluster.thread.schedule(() -> timeOut(absent), AbsentLog.millisLeft(absent), TimeUnit.MILLISECONDS);
        });
    }

    private void timeOut(AbsentLog absent) {
        if (absent.equals(cluster.log())) {
            LOG.warn("The cluster plug-in has not restarted; refusing clients until it starts or on_stop applies");
            releaseCommands();
        }
    }

    /** The plug-in is running again; the cluster's thread. */
    void resume(CommandLog newLog) {
        cluster.heartbeat.resume();
        cluster.inboxes.rest(false);
        releaseCommands().ifPresent(member -> {
            cluster.liveness.restart();
            cluster.readiness.await(newLog, member);
        });
    }

    /** Empty if the node has been declared down: commands then wait until it has rejoined. */
    private Optional<NodeRef> releaseCommands() {
        return cluster.replica.with(state -> {
            Optional<NodeRef> member = Optional.ofNullable(cluster.member());
            member.ifPresent(self -> cluster.parts.log().reopen(cluster.replica));
            return member;
        });
    }
}
