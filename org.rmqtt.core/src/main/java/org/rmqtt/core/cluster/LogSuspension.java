package org.rmqtt.core.cluster;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.core.cluster.failover.PlacementScheduler;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.node.Operations;
import org.rmqtt.state.Command.NodeRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces the cluster's log with an {@link AbsentLog} while the plug-in is suspended. Publishers wait meanwhile. Thread-safe. */
record LogSuspension(
        Environment env,
        long nodeId,
        LogSwitch commands,
        Operations operations,
        MemberState state,
        StateReplica replica,
        PlacementScheduler placement,
        Liveness liveness,
        HeartbeatSender sender,
        MemberReadiness readiness,
        LeaveSteps steps) {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.cluster.Cluster");

    /** Blocks until the commands in flight have finished, and returns the placeholder for the log. */
    AbsentLog suspend(CommandLog oldLog) {
        AbsentLog absent = new AbsentLog(env);
        steps.await(
                () -> oldLog.equals(state.log()) ? holdCommands(oldLog, absent) : Operations.DONE,
                LeaveSteps.LEAVE_MILLIS);
        state.replaceLog(oldLog, absent);
        return absent;
    }

    private CompletableFuture<Void> holdCommands(CommandLog oldLog, AbsentLog absent) {
        LOG.info("Node {} remains a cluster member while the plug-in is stopped or updated", nodeId);
        state.setSuspended(true);
        sender.suspend(absent);
        placement.setPaused(true);
        return finishCommands().thenRun(() -> {
            state.replaceLog(oldLog, absent);
            Future<?> unused = operations
                    .thread()
                    .schedule(() -> timeOut(absent), AbsentLog.millisLeft(absent), TimeUnit.MILLISECONDS);
        });
    }

    /** Lets the commands in flight finish, and holds new ones at the gate. */
    private CompletableFuture<Void> finishCommands() {
        return operations.inOrder(List.of(steps::stepDown, () -> {
            commands.close();
            return steps.until(() -> replica.waiting() == 0, operations.in(LeaveSteps.STEP_DOWN_MILLIS));
        }));
    }

    private void timeOut(AbsentLog absent) {
        if (absent.equals(state.log())) {
            LOG.warn("The cluster plug-in has not restarted; refusing clients until it starts or on_stop applies");
            releaseCommands();
        }
    }

    /** The plug-in is running again; the cluster's thread. */
    void resume(CommandLog newLog) {
        sender.resume();
        placement.setPaused(false);
        releaseCommands().ifPresent(member -> {
            state.setSuspended(false);
            liveness.restart();
            readiness.await(newLog, member);
        });
    }

    /** Empty if the node has been declared down: commands then wait until it has rejoined. */
    private Optional<NodeRef> releaseCommands() {
        return replica.with(shared -> {
            Optional<NodeRef> member = Optional.ofNullable(state.member());
            member.ifPresent(self -> commands.reopen(replica));
            return member;
        });
    }
}
