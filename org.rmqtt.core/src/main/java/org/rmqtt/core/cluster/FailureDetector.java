package org.rmqtt.core.cluster;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.log.StateLog;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Declares silent nodes down, and acts on the failures of this one. Confined to the cluster's thread. */
final class FailureDetector {
    private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);

    /** A loop that lags for so long is stuck rather than busy: the node stops its heartbeats, so that its sessions fail over. */
    private static final long STUCK_MILLIS = 60_000;

    private final Environment env;
    private final MemberState state;
    private final StateLog commands;
    private final Liveness liveness;
    private final Isolation isolation;
    private final LoopProbe loops;
    private final HeartbeatSender sender;

    FailureDetector(
            Environment env,
            MemberState state,
            StateLog commands,
            Liveness liveness,
            Isolation isolation,
            LoopProbe loops,
            HeartbeatSender sender) {
        this.env = env;
        this.state = state;
        this.commands = commands;
        this.liveness = liveness;
        this.isolation = isolation;
        this.loops = loops;
        this.sender = sender;
    }

    /** The node has become a member. */
    void start() {
        isolation.begin();
    }

    /** Notices that this node was paused or cut off. */
    void checkIsolation(CommandLog log) {
        if (isolation.beat(liveness.hearsMajority(log.status(), timeoutNanos() / 2))) {
            // this node was paused, so the silence says nothing about the others
            liveness.restart();
        }
    }

    /** Sends a heartbeat and judges those of the others; returns the status that it has used. */
    LogStatus check(CommandLog log) {
        long timeout = timeoutNanos();
        OptionalLong unreached = liveness.giveWay(log.status(), timeout);
        if (checkLoops()) {
            sender.sendPeriodic(log.status().isRestarting() ? TimeUnit.NANOSECONDS.toMillis(timeout) : 0);
        }
        unreached.ifPresent(node -> {
            LOG.warn("Node {} is alive, but its Raft port is unreachable from here; transferring leadership", node);
            log.stepDown();
        });
        LogStatus status = log.status();
        liveness.updatePeerLimit(status, timeout);
        liveness.dead(status, timeout).forEach(this::declareDown);
        if (liveness.isDeafLeader(status, timeout)) {
            LOG.warn("Leader lost contact with the quorum; stepping down");
            log.stepDown();
        }
        return status;
    }

    private long timeoutNanos() {
        return state.settings().nodeDownTimeout().toNanos();
    }

    /** Returns false if a session loop is stuck. */
    private boolean checkLoops() {
        long intervalMillis = state.settings().heartbeatMillis();
        long lag = loops.lagMillis(intervalMillis);
        if (lag > 0 && lag < STUCK_MILLIS) {
            liveness.onLoopLag();
        } else if (lag >= STUCK_MILLIS && lag - intervalMillis < STUCK_MILLIS) {
            LOG.warn("A session loop has been unresponsive for {} ms; sending no heartbeats until it recovers", lag);
        }
        return lag < STUCK_MILLIS;
    }

    private void declareDown(NodeRef node) {
        commands.submit(new Command.NodeDown(node, env.currentTimeMillis()), ReplyHandler.NONE);
    }
}
