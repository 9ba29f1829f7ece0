package org.rmqtt.core.cluster;

import java.util.concurrent.TimeUnit;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.state.BrokerState;
import org.rmqtt.core.state.Command;
import org.rmqtt.core.state.Command.NodeRef;
import org.rmqtt.core.state.StateObserver;
import org.rmqtt.wire.HeartbeatProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a member does five times in each failure detection time, and once a second at least. Confined to the cluster's thread. */
final class Heartbeat implements StateObserver {
    private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);
    private static final int BEATS_PER_TIMEOUT = 5;

    /** The time may be lowered while nodes run, here or at another node first: then a beat must not be far off. */
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Cluster cluster;
    private final Reconciler reconciler;
    private final Isolation isolation;
    private long lastQuorumNanos;

    /** When no session had one copy only, as far as this node has seen. */
    private volatile long twoCopiesNanos = System.nanoTime();

    Heartbeat(Cluster cluster, Reconciler reconciler) {
        this.cluster = cluster;
        this.reconciler = reconciler;
        this.isolation = new Isolation(cluster);
        cluster.replica.beforeEntry(isolation::check);
    }

    /** Begins, and goes on as long as the node has this place in the cluster. */
    void start(NodeRef member) {
        lastQuorumNanos = System.nanoTime();
        twoCopiesNanos = lastQuorumNanos;
        isolation.begin();
        beat(member);
    }

    private void beat(NodeRef member) {
        CommandLog log = cluster.log();
        if (cluster.member() != member || log == null) {
            return;
        }
        long timeout = cluster.settings().nodeDownTimeout().toNanos();
        if (isolation.beat(cluster.liveness.hearsMajority(timeout / 2))) {
            // this node itself stood still: what it has not heard says nothing about the others
            cluster.liveness.restart();
        }
        try {
            tell(AbsentLog.millisLeft(log));
            for (NodeRef dead : cluster.liveness.dead(log.status(), timeout)) {
                cluster.replica.submit(new Command.NodeDown(dead, System.currentTimeMillis()), ReplyHandler.NONE);
            }
            if (cluster.liveness.isDeafLeader(log.status(), timeout)) {
                LOG.warn("this node leads but hears no majority of the nodes: another one is to lead");
                log.stepDown();
            }
            raiseLevel(log);
            sayStore();
            cluster.inboxes.look();
            if (cluster.copyFigures().one() == 0) {
                twoCopiesNanos = System.nanoTime();
            }
            watchQuorum(log, timeout);
            reconciler.reconcile(cluster.replica, member);
        } catch (RuntimeException e) {
            LOG.error("the look at the cluster failed", e);
        }
        cluster.thread.schedule(
                () -> beat(member), Math.min(timeout / BEATS_PER_TIMEOUT, LONGEST_PAUSE_NANOS), TimeUnit.NANOSECONDS);
    }

    /** Tells all nodes that this one is alive, and for how long it may be silent without being declared down. */
    void tell(long silentMillis) {
        cluster.liveness.tell(
                heartbeat().setAwayMillis(silentMillis),
                cluster.settings().nodeDownTimeout().toNanos());
    }

    private HeartbeatProto.Builder heartbeat() {
        long[] position = cluster.replica.position();
        return HeartbeatProto.newBuilder()
                .setDigestIndex(position[0])
                .setDigest(position[1])
                .setRetainedDigest(cluster.parts.retained().digest())
                .setRetainedSettled(cluster.retainedSync.settle());
    }

    /** New rules apply as soon as every node that is up knows them. */
    private void raiseLevel(CommandLog log) {
        int next = log.status().isLeader() ? cluster.replica.with(BrokerState::nextLevel) : 0;
        if (next > 0) {
            LOG.info("every node that is up knows level {}: the cluster goes there", next);
            cluster.replica.submit(new Command.SetLevel(next), ReplyHandler.NONE);
        }
    }

    /** The next level, and the second copies of sessions, do not wait for a beat. */
    @Override
    public void levelReached(int level) {
        cluster.thread.execute(() -> {
            CommandLog log = cluster.log();
            if (log != null) {
                raiseLevel(log);
                sayStore();
            }
        });
    }

    /** What is said of the store when a node comes up counts from the level on that has copies. */
    private void sayStore() {
        long own = cluster.parts.nodeId();
        boolean isUnknown =
                cluster.replica.with(state -> state.level() >= BrokerState.KEEPS_INBOXES && state.store(own) == 0);
        if (isUnknown) {
            cluster.replica.submit(cluster.nodeUp(cluster.instance), ReplyHandler.NONE);
        }
    }

    private void watchQuorum(CommandLog log, long timeout) {
        long now = System.nanoTime();
        if (log.status().leaderId() != 0 || AbsentLog.millisLeft(log) > 0) {
            lastQuorumNanos = now;
        } else if (cluster.settings().closeOnIsolation() && now - lastQuorumNanos > timeout) {
            LOG.warn("there has been no leader for {} ms; clients are disconnected", timeout / 1_000_000);
            lastQuorumNanos = now;
            cluster.parts.closeClients().accept(ReasonCode.USE_ANOTHER_SERVER);
        }
    }

    /** For how long there have been sessions with one copy only, if there are any; any thread. */
    long oneCopySeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - twoCopiesNanos);
    }
}
