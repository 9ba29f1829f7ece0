package org.rmqtt.core.cluster;

import java.util.concurrent.TimeUnit;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.state.Command.NodeRef;

/** Tracks whether, and for how long, sessions have had too few replicas. Thread-safe. */
final class ReplicaHealth implements Heartbeat.Duty {
    private final Environment env;
    private final MemberState state;
    private final StateReplica replica;
    private final PeerHub hub;

    /** When this node last saw no session with only one replica. */
    private volatile long healthyNanos;

    ReplicaHealth(Environment env, MemberState state, StateReplica replica, PeerHub hub) {
        this.env = env;
        this.state = state;
        this.replica = replica;
        this.hub = hub;
        this.healthyNanos = env.nanoTime();
    }

    @Override
    public void start() {
        healthyNanos = env.nanoTime();
    }

    @Override
    public void run(NodeRef member, CommandLog log, LogStatus status) {
        if (metrics().one() == 0) {
            healthyNanos = env.nanoTime();
        }
    }

    ReplicaMetrics metrics() {
        return ReplicaMetrics.of(replica.copies(), state.member(), hub.peers());
    }

    /** For how long there have been sessions with only one replica, if there are any. */
    long singleReplicaSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(env.nanoTime() - healthyNanos);
    }
}
