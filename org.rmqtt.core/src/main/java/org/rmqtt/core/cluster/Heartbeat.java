package org.rmqtt.core.cluster;

import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.state.Command.NodeRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a member's periodic work: first failure detection, and then each duty in order. Confined to the cluster's thread. */
final class Heartbeat {
    private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);

    /** Work for each heartbeat. */
    interface Duty {
        /** The node has become a member. */
        default void start() {}

        void run(NodeRef member, CommandLog log, LogStatus status);
    }

    private final ScheduledExecutorService thread;
    private final MemberState state;
    private final FailureDetector detector;
    private final List<Duty> duties;

    Heartbeat(ScheduledExecutorService thread, MemberState state, FailureDetector detector, List<Duty> duties) {
        this.thread = thread;
        this.state = state;
        this.detector = detector;
        this.duties = duties;
    }

    /** Continues for as long as the node has this incarnation. */
    void start(NodeRef member) {
        duties.forEach(Duty::start);
        detector.start();
        beat(member);
    }

    private void beat(NodeRef member) {
        CommandLog log = state.log();
        if (state.member() != member || log == null) {
            return;
        }
        detector.checkIsolation(log);
        try {
            LogStatus status = detector.check(log);
            duties.forEach(duty -> duty.run(member, log, status));
        } catch (RuntimeException e) {
            LOG.error("Periodic cluster health check failed", e);
        }
        thread.schedule(() -> beat(member), state.settings().heartbeatMillis(), TimeUnit.MILLISECONDS);
    }
}
