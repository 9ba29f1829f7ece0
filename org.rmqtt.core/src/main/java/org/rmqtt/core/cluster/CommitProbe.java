package org.rmqtt.core.cluster;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.log.StateLog;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures whether this member can commit commands. While it has none to submit, it sends one without an effect along the path of a
 * CONNECT. {@link #check} is confined to the cluster's thread.
 */
final class CommitProbe {
    private static final Logger LOG = LoggerFactory.getLogger(CommitProbe.class);
    private static final Duration IDLE = Duration.ofSeconds(2);
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final Environment env;
    private final StateReplica replica;
    private final StateLog commands;
    private final AtomicBoolean isInFlight = new AtomicBoolean();
    private long steppedDownNanos;

    CommitProbe(Environment env, StateReplica replica, StateLog commands) {
        this.env = env;
        this.replica = replica;
        this.commands = commands;
        this.steppedDownNanos = env.nanoTime();
    }

    private boolean hasElapsed(Duration time, long sinceNanos) {
        return env.nanoTime() - sinceNanos >= time.toNanos();
    }

    /** Runs with each heartbeat. */
    void check(NodeRef member, CommandLog log) {
        if (isStalled() && log.status().leadsForMillis() >= LIMIT.toMillis() && hasElapsed(LIMIT, steppedDownNanos)) {
            LOG.warn("Leader has committed none of its commands for {} s; transferring leadership", LIMIT.toSeconds());
            steppedDownNanos = env.nanoTime();
            log.stepDown();
        }
        if (hasElapsed(IDLE, replica.committedNanos()) && isInFlight.compareAndSet(false, true)) {
            // no obligation has the id 0
            commands.submit(new Command.Done(member, 0), reply -> isInFlight.set(false));
        }
    }

    boolean isStalled() {
        return hasElapsed(LIMIT, replica.committedNanos());
    }
}
