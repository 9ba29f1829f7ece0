package org.rmqtt.core.cluster;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.limits.memory.PeerLimit;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.StateObserver;
import org.rmqtt.wire.HeartbeatProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which nodes are dead. Every node tells every other one that it is alive, and whom it has heard of; the leader
 * of the log declares a node down when a majority of those that are up has not heard of it for the detection time, or when
 * the log itself has not. A new leader waits one detection time first, and longer for a node that has announced that it is
 * leaving or that its plug-in is being updated.
 */
final class Liveness implements StateObserver {
    private static final Logger LOG = LoggerFactory.getLogger(Liveness.class);

    private final long ownNode;
    private final PeerHub hub;
    private final Map<Long, Heard> heard = new ConcurrentHashMap<>();
    private final Map<Long, Long> upSince = new ConcurrentHashMap<>();

    /** Until when nodes may be silent that have said so. */
    private final Map<Long, Long> awayUntil = new ConcurrentHashMap<>();

    /** When a leader last gave way because its log could not reach a node that was alive. */
    private final Map<Long, Long> gaveWay = new ConcurrentHashMap<>();

    /** Those nodes for which this one did. */
    private final Set<Long> gaveWayHere = ConcurrentHashMap.newKeySet();

    /** The last report of each member's memory. It outlasts a failure, because the member must be able to return. */
    private final Map<Long, PeerLimit> limits = new ConcurrentHashMap<>();

    private volatile PeerLimit peerLimit = PeerLimit.NONE;
    private volatile long joinedNanos;
    private volatile long loopLagNanos;

    private record Heard(long nanos, Set<Long> reachable) {}

    Liveness(long ownNode, PeerHub hub) {
        this.ownNode = ownNode;
        this.hub = hub;
        this.joinedNanos = hub.env().nanoTime();
        this.loopLagNanos = joinedNanos;
    }

    /** A session loop of this node lags. Heartbeats may be waiting in its sockets, so their absence is no evidence. */
    void onLoopLag() {
        loopLagNanos = hub.env().nanoTime();
    }

    private boolean misses(long node, long timeoutNanos) {
        return !hears(node, timeoutNanos) && !isYoung(loopLagNanos, timeoutNanos / 2);
    }

    /** Everybody is given one detection time from now on. */
    void restart() {
        heard.clear();
        joinedNanos = hub.env().nanoTime();
    }

    /** A node that has just come up is given one detection time. */
    @Override
    public void nodeUp(NodeRef node) {
        upSince.put(node.id(), hub.env().nanoTime());
        awayUntil.remove(node.id());
        heard.put(node.id(), new Heard(hub.env().nanoTime(), null));
    }

    /** The limit that the memory of other members sets; any thread. */
    PeerLimit peerLimit() {
        return peerLimit;
    }

    /** Brings {@link #peerLimit} up to date, and forgets the nodes that have been removed. */
    void updatePeerLimit(LogStatus status, long timeoutNanos) {
        if (!status.members().isEmpty()) {
            limits.keySet().removeIf(node -> status.members().stream().noneMatch(member -> member.nodeId() == node));
        }
        peerLimit = limits.values().stream()
                .map(limit -> hears(limit.node(), timeoutNanos) ? limit : limit.unreachable())
                .reduce(PeerLimit.NONE, PeerLimit::and);
    }

    void onHeartbeat(long fromNode, HeartbeatProto heartbeat) {
        limits.put(fromNode, PeerLimit.of(fromNode, heartbeat.getStateCapacity(), heartbeat.getIndexFull()));
        heard.put(fromNode, new Heard(hub.env().nanoTime(), new HashSet<>(heartbeat.getReachableList())));
        heartbeat
                .getLogUnreachableList()
                .forEach(node -> gaveWay.put(node, hub.env().nanoTime()));
        if (heartbeat.getAwayMillis() > 0) {
            long millis = Math.min(heartbeat.getAwayMillis(), AbsentLog.PATIENCE.toMillis());
            awayUntil.put(fromNode, hub.env().nanoTime() + millis * 1_000_000);
        } else if (awayUntil.containsKey(fromNode)) {
            // other nodes have not said yet that they hear it again
            upSince.put(fromNode, hub.env().nanoTime());
            awayUntil.remove(fromNode);
        }
    }

    /** A node is alive, but is still importing its sessions. */
    void onJoining(long node) {
        heard.compute(node, (id, last) -> new Heard(hub.env().nanoTime(), last == null ? null : last.reachable()));
    }

    private boolean isExcused(long node) {
        Long until = awayUntil.get(node);
        return until != null && until - hub.env().nanoTime() > 0;
    }

    /** Tells all nodes that this one is alive. */
    void tell(HeartbeatProto.Builder heartbeat, long timeoutNanos) {
        for (NodeRef peer : hub.peers()) {
            if (!misses(peer.id(), timeoutNanos)) {
                heartbeat.addReachable(peer.id());
            }
        }
        gaveWayHere.removeIf(node -> !isYoung(gaveWay.get(node), timeoutNanos));
        heartbeat.addAllLogUnreachable(gaveWayHere);
        HeartbeatProto said = heartbeat.build();
        hub.peers().forEach(peer -> hub.heartbeat(peer, said));
    }

    /** Whether a node has said that it is alive since it came up. */
    boolean hasSpoken(long node) {
        Heard last = heard.get(node);
        return last != null && last.reachable() != null;
    }

    private boolean hears(long node, long timeoutNanos) {
        Heard last = heard.get(node);
        return hub.env().nanoTime() - (last == null ? joinedNanos : last.nanos()) < timeoutNanos;
    }

    /** Whether this node has lately heard from a majority of the voters that are up, itself included. */
    boolean hearsMajority(LogStatus status, long withinNanos) {
        int own = status.isNonVoter(ownNode) ? 0 : 1;
        List<NodeRef> voters = hub.peers().stream()
                .filter(peer -> !status.isNonVoter(peer.id()))
                .toList();
        long heardOf =
                voters.stream().filter(peer -> hears(peer.id(), withinNanos)).count();
        return (heardOf + own) * 2 > voters.size() + own;
    }

    /** The nodes to be declared down; empty unless this node leads and has led for long enough. */
    List<NodeRef> dead(LogStatus status, long timeoutNanos) {
        long timeoutMillis = timeoutNanos / 1_000_000;
        List<NodeRef> dead = new ArrayList<>();
        if (!status.isLeader()
                || status.leadsForMillis() < timeoutMillis
                || isYoung(joinedNanos, timeoutNanos)
                || !hasMajority(status, timeoutMillis / 2)) {
            return dead;
        }
        for (NodeRef node : hub.peers()) {
            if (isExcused(node.id()) || isYoung(upSince.getOrDefault(node.id(), joinedNanos), timeoutNanos)) {
                continue;
            }
            long silent = status.silentMillis().getOrDefault(node.id(), 0L);
            if (!status.members().isEmpty()
                    && status.members().stream().noneMatch(member -> member.nodeId() == node.id())) {
                LOG.warn("Node {} is declared down: it is not a member of the Raft cluster", node.id());
                dead.add(node);
            } else if (silent > timeoutMillis || isDeafTo(node.id(), timeoutNanos)) {
                LOG.warn(
                        "Node {} is declared down: no Raft contact for {} ms; node-to-node heartbeats {}",
                        node.id(),
                        silent,
                        hears(node.id(), timeoutNanos) ? "still arrive" : "are missing too");
                dead.add(node);
            }
        }
        return dead;
    }

    /**
     * Whether a majority of the voters has been heard of lately. A leader that is cut off goes on leading for a while: then
     * it is not the others that are dead, and what it says of them would be taken when it is back.
     */
    static boolean hasMajority(LogStatus status, long withinMillis) {
        List<Long> voters = status.silentMillis().keySet().stream()
                .filter(node -> !status.isNonVoter(node))
                .toList();
        long heard = voters.stream()
                .filter(node -> status.silentMillis().get(node) <= withinMillis)
                .count();
        return (heard + 1) * 2 > voters.size() + 1;
    }

    private boolean isYoung(long sinceNanos, long timeoutNanos) {
        return hub.env().nanoTime() - sinceNanos < timeoutNanos;
    }

    /** Whether a majority of those that this node can ask, itself included, has not heard of a node. */
    private boolean isDeafTo(long node, long timeoutNanos) {
        int voters = 1;
        int against = misses(node, timeoutNanos) ? 1 : 0;
        for (NodeRef peer : hub.peers()) {
            Heard view = heard.get(peer.id());
            if (peer.id() != node && view != null && view.reachable() != null && hears(peer.id(), timeoutNanos)) {
                voters++;
                against += view.reachable().contains(node) ? 0 : 1;
            }
        }
        return against * 2 > voters && voters * 2 > hub.peers().size() + 1;
    }

    /**
     * Whether this node leads though its own way to the nodes is cut: most of them are heard by the log, but not here. A node
     * that hears them has to judge.
     */
    boolean isDeafLeader(LogStatus status, long timeoutNanos) {
        if (!status.isLeader()
                || hub.peers().size() < 2
                || isYoung(joinedNanos, timeoutNanos)
                || !hasMajority(status, timeoutNanos / 2_000_000)) {
            return false;
        }
        return !hearsMajority(status, timeoutNanos);
    }

    /**
     * Finds a node that is alive, but that the log of this leader does not reach: another leader may reach all. If that has been tried
     * lately, the fault is the node's, and it is declared down instead.
     *
     * @return the node for which this leader is to give way; empty if there is none
     */
    OptionalLong giveWay(LogStatus status, long timeoutNanos) {
        long halfMillis = timeoutNanos / 2_000_000;
        if (status.leadsForMillis() <= halfMillis || hub.peers().size() < 2 || !hasMajority(status, halfMillis)) {
            return OptionalLong.empty();
        }
        OptionalLong unreached = hub.peers().stream()
                .mapToLong(NodeRef::id)
                .filter(node -> status.silentMillis().getOrDefault(node, 0L) > halfMillis)
                .filter(node -> hasSpoken(node) && hears(node, timeoutNanos / 3) && !isExcused(node))
                .filter(node -> !isYoung(upSince.getOrDefault(node, joinedNanos), timeoutNanos / 2))
                .filter(node -> !gaveWay.containsKey(node) || !isYoung(gaveWay.get(node), 2 * timeoutNanos))
                .findFirst();
        unreached.ifPresent(node -> {
            gaveWay.put(node, hub.env().nanoTime());
            gaveWayHere.add(node);
        });
        return unreached;
    }
}
