package org.rmqtt.core.cluster;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.memory.StateBudget;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.HeartbeatProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a member does five times in each failure detection time, and once a second at least. Confined to the cluster's thread. */
final class Heartbeat {
    private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);
    private static final int BEATS_PER_TIMEOUT = 5;

    /** The time may be lowered while nodes run, here or at another node first: then a beat must not be far off. */
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A loop that lags for so long is stuck rather than busy: the node stops its heartbeats, so that its sessions fail over. */
    private static final long STUCK_MILLIS = 60_000;

    private final Cluster cluster;
    private final LoopProbe loops;
    private final Reconciler reconciler;
    private final Isolation isolation;
    private final SessionHandover handover;
    private long lastQuorumNanos;

    /** Stands for the log from the start of a plug-in update; null otherwise. */
    private volatile AbsentLog update;

    /** When no session had one copy only, as far as this node has seen. */
    private volatile long twoCopiesNanos;

    Heartbeat(Cluster cluster, Reconciler reconciler) {
        this.cluster = cluster;
        this.reconciler = reconciler;
        this.loops = new LoopProbe(cluster.parts.loops());
        this.twoCopiesNanos = cluster.parts.env().nanoTime();
        this.isolation = new Isolation(cluster.parts.env(), cluster.memberState, cluster.parts.publishers());
        this.handover = new SessionHandover(cluster.parts, cluster.replica, cluster.hub);
        cluster.replica.beforeEntry(isolation::check);
    }

    /** Begins, and goes on as long as the node has this place in the cluster. */
    void start(NodeRef member) {
        lastQuorumNanos = cluster.parts.env().nanoTime();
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
        if (isolation.beat(cluster.liveness.hearsMajority(log.status(), timeout / 2))) {
            // this node itself stood still: what it has not heard says nothing about the others
            cluster.liveness.restart();
        }
        try {
            OptionalLong unreached = cluster.liveness.giveWay(log.status(), timeout);
            if (checkLoops()) {
                tell(Math.max(AbsentLog.millisLeft(update), log.status().isRestarting() ? timeout / 1_000_000 : 0));
            }
            unreached.ifPresent(node -> {
                LOG.warn("Node {} is alive, but its Raft port is unreachable from here; transferring leadership", node);
                log.stepDown();
            });
            LogStatus status = log.status();
            cluster.liveness.updatePeerLimit(status, timeout);
            cluster.liveness.dead(status, timeout).forEach(this::declareDown);
            boolean hasPeers = !cluster.hub.peers().isEmpty();
            if (hasPeers || !status.members().isEmpty()) {
                // a member that is down may have the intact replicas
                boolean hasOtherMember = status.members().stream().anyMatch(each -> each.nodeId() != member.id());
                cluster.replicas().identity().setHasPeers(hasPeers || hasOtherMember);
            }

            if (cluster.liveness.isDeafLeader(status, timeout)) {
                LOG.warn("Leader lost contact with the quorum; stepping down");
                log.stepDown();
            }

            int members = status.members().size();
            if (members > 0) {
                cluster.inboxes.setPolicy(cluster.settings().replicas().forMembers(members));
            }
            cluster.capacity.tick();
            handover.check(member);
            cluster.inboxes.repair();
            cluster.inboxes.look();
            cluster.parts.delayed().replicate();
            if (cluster.report.replicas().one() == 0) {
                twoCopiesNanos = cluster.parts.env().nanoTime();
            }
            cluster.probe.check(member, log);
            cluster.finalizer.checkMember(status);
            cluster.zone.announce(member);
            watchQuorum(log, timeout);
            reconciler.reconcile(cluster.replica, member);
        } catch (RuntimeException e) {
            LOG.error("Periodic cluster health check failed", e);
        }
        cluster.thread.schedule(() -> beat(member), intervalMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns false if a session loop is stuck. */
    private boolean checkLoops() {
        long lag = loops.lagMillis(intervalMillis());
        if (lag > 0 && lag < STUCK_MILLIS) {
            cluster.liveness.onLoopLag();
        } else if (lag >= STUCK_MILLIS && lag - intervalMillis() < STUCK_MILLIS) {
            LOG.warn("A session loop has been unresponsive for {} ms; sending no heartbeats until it recovers", lag);
        }
        return lag < STUCK_MILLIS;
    }

    long intervalMillis() {
        return TimeUnit.NANOSECONDS.toMillis(
                Math.min(cluster.settings().nodeDownTimeout().toNanos() / BEATS_PER_TIMEOUT, LONGEST_PAUSE_NANOS));
    }

    /** See {@link Isolation#catchUp}. */
    boolean catchUp() {
        return isolation.catchUp();
    }

    private void declareDown(NodeRef node) {
        cluster.replica.submit(new Command.NodeDown(node, cluster.parts.env().currentTimeMillis()), ReplyHandler.NONE);
    }

    /** The plug-in is being updated: other nodes are asked to wait for this one. */
    void suspend(AbsentLog absent) {
        update = absent;
        tell(AbsentLog.millisLeft(absent));
    }

    /** The update is over; any thread. */
    void resume() {
        update = null;
    }

    /** Tells all nodes that this one is alive, and for how long it may be silent without being declared down. */
    void tell(long silentMillis) {
        cluster.liveness.tell(
                heartbeat().setAwayMillis(silentMillis),
                cluster.settings().nodeDownTimeout().toNanos());
    }

    private HeartbeatProto.Builder heartbeat() {
        long[] position = cluster.replica.position();
        HeartbeatProto.Builder heartbeat = HeartbeatProto.newBuilder();
        cluster.witnesses.describe(heartbeat);
        cluster.retainedSync.describe(heartbeat);
        cluster.finalizer.describe(heartbeat);
        StateBudget memory = cluster.parts
                .nodeDelivery()
                .on(cluster.parts.loops().get(0))
                .memory()
                .budget()
                .state();
        return heartbeat
                .setStateCapacity(memory.capacity())
                .setIndexFull(memory.isIndexFull())
                .setDigestIndex(position[0])
                .setDigest(position[1])
                .setUnreplicated(cluster.unreplicated.isHere());
    }

    private void watchQuorum(CommandLog log, long timeout) {
        long now = cluster.parts.env().nanoTime();
        if (log.status().leaderId() != 0 || log.status().isRestarting() || AbsentLog.millisLeft(log) > 0) {
            lastQuorumNanos = now;
        } else if (cluster.settings().closeOnIsolation() && now - lastQuorumNanos > timeout) {
            LOG.warn("No leader for {} ms; disconnecting clients", timeout / 1_000_000);
            lastQuorumNanos = now;
            cluster.parts.closeClients().apply(ReasonCode.USE_ANOTHER_SERVER);
        }
    }

    /** For how long there have been sessions with one copy only, if there are any; any thread. */
    long oneCopySeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(cluster.parts.env().nanoTime() - twoCopiesNanos);
    }
}
