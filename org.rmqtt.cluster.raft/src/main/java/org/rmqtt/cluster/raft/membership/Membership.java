package org.rmqtt.cluster.raft.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.cluster.Peers;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.cluster.raft.server.RaftNode;
import org.rmqtt.cluster.raft.server.RaftNode.Peer;
import org.rmqtt.cluster.raft.settings.RaftSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings Raft's configuration, the one truth about members, where the administrator wants it: changes are collected here
 * and put to the leader, one at a time, until they show. {@link #step} is confined to the thread of the component; answers
 * to other nodes are given on network threads.
 */
public final class Membership {
    /** The subject with which a node tells the leader that it is shutting down. */
    public static final String RESIGN = "raft.resign";

    /** The request of a node whose process ends. It is empty if only the plug-in stops. */
    private static final byte[] PROCESS_ENDS = {1};

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final String NOT_LEADER = "it is not the leader";
    private static final long PAUSE = 500_000_000L;
    private static final long RESIGN_NANOS = 4_000_000_000L;
    private static final long RESIGN_POLL_MILLIS = 50;

    /** For so many looks in a row leader_id may differ, since files are edited one after the other. */
    private static final int LOOKS = 6;

    private record Key(Change.Kind kind, long nodeId) {}

    private final Supplier<RaftSettings> settings;
    private final Supplier<RaftNode> node;
    private final Map<Key, Change> wanted = new LinkedHashMap<>();
    private final Autopilot autopilot;
    private final AtomicBoolean changing = new AtomicBoolean();
    private long notBefore;
    private String lastWords = "";
    private int looksThatDiffer;
    private volatile boolean leadersDiffer;

    /** The membership as one node sees it. */
    public Membership(Supplier<RaftSettings> settings, Supplier<RaftNode> node, Supplier<Map<Long, String>> zones) {
        this.autopilot = new Autopilot(zones);
        this.settings = settings;
        this.node = node;
    }

    // ---- what this node wants

    /** Turns the difference of two lists into changes; nodes that are new join by themselves. */
    public void difference(Peers before, Peers after) {
        before.addresses().forEach((id, address) -> {
            String now = after.addresses().get(id);
            if (now == null) {
                want(new Change(Change.Kind.REMOVE, id, ""));
            } else if (!now.equals(address)) {
                LOG.info("Node {} has moved to {}", id, now);
            }
        });
        after.addresses().keySet().forEach(id -> {
            if (!before.addresses().containsKey(id)) {
                wanted.remove(new Key(Change.Kind.REMOVE, id));
                LOG.info("Node {} is allowed to join", id);
            }
        });
    }

    private void want(Change change) {
        LOG.info("Membership request: {}", change);
        wanted.put(new Key(change.kind(), change.nodeId()), change);
    }

    /** Says once at start how the file differs from Raft's configuration; nothing is changed. */
    public void compare(RaftNode current) {
        StringBuilder members = new StringBuilder();
        for (Peer peer : current.members().stream()
                .sorted((a, b) -> Long.compare(a.nodeId(), b.nodeId()))
                .toList()) {
            members.append(members.isEmpty() ? "" : " ")
                    .append(peer.nodeId())
                    .append('@')
                    .append(peer.currentAddress());
        }
        String listed = settings.get().membership().peers().toString();
        if (!members.toString().equals(listed)) {
            LOG.warn(
                    "Membership mismatch: raft_peer_addrs is {} but the members of the cluster are {}; the file does not change the membership at startup",
                    listed,
                    members);
        }
    }

    /** Does the next thing that is due, if any. */
    public void step(RaftNode current, PeerNetwork network, Identity identity) {
        if (System.nanoTime() - notBefore < 0 || current.isGivingLeadershipAway()) {
            return;
        }
        notBefore = System.nanoTime() + PAUSE;
        List<Peer> members = List.copyOf(current.members());
        compareLeaders(members);
        next(current, members, identity).ifPresent(change -> put(change, current, network));
        steer(current);
    }

    private void steer(RaftNode current) {
        if (!changing.get()) {
            autopilot
                    .next(current, settings.get())
                    .ifPresent(change -> decide(change, settings.get().nodeId()));
        }
    }

    /**
     * Before a shutdown, gives this node's vote to a non-voter, if there is one. One of two voters gives up its vote if its
     * process ends, so that the other one still has a quorum. Blocks for at most four seconds.
     */
    public void resign(RaftNode current, PeerNetwork network, boolean processEnds) throws InterruptedException {
        long deadline = System.nanoTime() + RESIGN_NANOS;
        long own = settings.get().nodeId();
        boolean leavesPair = processEnds && current.members().size() == 2 && current.leader() != 0;
        while (current.isAlive()
                && (!current.members().stream().allMatch(Peer::voting) || leavesPair)
                && deadline - System.nanoTime() > 0) {
            try {
                if (current.isLeader()) {
                    if (mayStop(own, processEnds)) {
                        return;
                    }
                    current.giveLeadershipAway();
                } else if (network.ask(current.leader(), RESIGN, processEnds ? PROCESS_ENDS : new byte[0])
                                .toCompletableFuture()
                                .get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)[0]
                        == 1) {
                    return;
                }
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("Failed to notify the leader of the shutdown: {}", e.toString());
            }
            Thread.sleep(RESIGN_POLL_MILLIS);
        }
    }

    /** Each node gives itself the priority of the preferred leader, so Raft's configuration shows what their files say. */
    private void compareLeaders(List<Peer> members) {
        long wanted = settings.get().membership().leaderId();
        List<Long> preferred = members.stream()
                .filter(peer -> peer.priority() == RaftSettings.LEADER_PRIORITY)
                .map(Peer::nodeId)
                .sorted()
                .toList();
        looksThatDiffer = preferred.equals(wanted == 0 ? List.of() : List.of(wanted)) ? 0 : looksThatDiffer + 1;
        leadersDiffer = looksThatDiffer >= LOOKS;
        if (looksThatDiffer == LOOKS) {
            LOG.warn(
                    "Preferred leader mismatch: leader_id is {} on this node, but the preferred leaders of the cluster are {}; set the same leader_id on all nodes. A node with a failed disk is not preferred until it has recovered",
                    wanted,
                    preferred);
        }
    }

    /** Its figures by name. */
    public void figures(Map<String, Long> into) {
        into.put("leader_id_differs", leadersDiffer ? 1L : 0L);
    }

    private Optional<Change> next(RaftNode current, List<Peer> members, Identity identity) {
        Optional<Peer> own = current.own();
        RaftSettings now = settings.get();
        // with discovery, a node that hears no leader may have been removed while it was unreachable
        boolean mayBeRemoved = now.discovery() != null && (own.isEmpty() || current.leader() == 0);
        // a new disk asks until it is in a stable configuration, because the next leader may lack the joint one
        if (!identity.isFounder() || mayBeRemoved) {
            return Optional.of(new Change(
                    Change.Kind.JOIN,
                    now.nodeId(),
                    identity.peerId() + " " + now.raftAddress(identity.cluster(), now.nodeId())));
        }
        if (own.isEmpty()) {
            return Optional.empty();
        }
        wanted.values()
                .removeIf(change ->
                        change.applyTo(members, now.membership().maxVoters()).equals(members));
        if (!wanted.isEmpty()) {
            return wanted.values().stream().findFirst();
        }
        // a leader would try again and again to transfer its role to a node with a higher priority
        int priority = current.isAbstaining() ? 0 : now.membership().priorityOf(now.nodeId());
        return own.get().priority() == priority
                ? Optional.empty()
                : Optional.of(new Change(Change.Kind.PRIORITY, now.nodeId(), Integer.toString(priority)));
    }

    /** Asks all nodes, because a node that is not a member yet never learns that the leader has changed. */
    private void put(Change change, RaftNode current, PeerNetwork network) {
        if (current.isLeader()) {
            say(decide(change, settings.get().nodeId()));
            return;
        }
        for (long peer : network.peers()) {
            network.ask(peer, Change.SUBJECT, change.toBytes()).whenComplete((answer, failure) -> {
                if (failure == null && !new String(answer, UTF_8).equals(NOT_LEADER)) {
                    say("node " + peer + " responded: " + new String(answer, UTF_8));
                }
            });
        }
    }

    private synchronized void say(String words) {
        if (!words.equals(lastWords)) {
            lastWords = words;
            LOG.info("Membership request: {}", words);
        }
    }

    // ---- what others want of this node

    /** Answers {@code raft.change}. */
    public byte[] answer(PeerNetwork.Question question) {
        return decide(Change.of(question.bytes()), question.fromNode()).getBytes(UTF_8);
    }

    /** Answers {@link #RESIGN} with 1 if the node may stop, and with 0 if it is to ask again. */
    public byte[] answerResign(PeerNetwork.Question question) {
        return new byte[] {(byte) (mayStop(question.fromNode(), Arrays.equals(question.bytes(), PROCESS_ENDS)) ? 1 : 0)
        };
    }

    private boolean mayStop(long nodeId, boolean processEnds) {
        RaftNode current = node.get();
        if (current == null || !current.isLeader()) {
            return false;
        }
        autopilot.noteShutdown(nodeId);
        if (processEnds && autopilot.plan(current, settings.get()).canLeaveOneVoter(nodeId)) {
            // a leader transfers its role first
            if (nodeId != settings.get().nodeId()) {
                decide(new Change(Change.Kind.DEMOTE, nodeId, ""), nodeId);
            }
            return false;
        }
        steer(current);
        return !changing.get()
                && current.isStable()
                && !autopilot.plan(current, settings.get()).canRelieve(nodeId);
    }

    /** A member that has moved is still recorded under its first address, which a new node may have now. */
    private static Change withUniqueAddress(Change change, RaftNode current) {
        boolean isTaken = change.kind() == Change.Kind.JOIN
                && current.members().stream()
                        .anyMatch(member -> member.nodeId() != change.nodeId()
                                && change.value().endsWith(" " + member.address()));
        return isTaken
                ? new Change(
                        Change.Kind.JOIN,
                        change.nodeId(),
                        change.value().split(" ")[0] + " "
                                + RaftSettings.symbolicAddress(current.cluster(), change.nodeId()))
                : change;
    }

    private String decide(Change change, long asking) {
        RaftNode current = node.get();
        if (current == null || !current.isLeader()) {
            return NOT_LEADER;
        }
        Peers listed = settings.get().membership().peers();
        boolean isListed = listed.addresses().containsKey(change.nodeId());
        if (change.kind() == Change.Kind.JOIN && (!isListed || asking != change.nodeId())) {
            LOG.warn(
                    "Rejected join request from node {}: raft_peer_addrs on this node does not list it",
                    change.nodeId());
            return "raft_peer_addrs on the leader does not list node " + change.nodeId();
        }
        List<Peer> members = List.copyOf(current.members());
        List<Peer> after = withUniqueAddress(change, current)
                .applyTo(members, settings.get().membership().maxVoters());
        if (after.equals(members)) {
            return change + ": already applied";
        }
        if (after.stream().noneMatch(Peer::voting)) {
            return change + ": it is the last member";
        }
        if (!changing.compareAndSet(false, true)) {
            return change + ": another membership change is in progress";
        }
        try {
            LOG.info("Membership change started: {}", change);
            current.configure(members, after).whenComplete((reply, failure) -> {
                changing.set(false);
                Throwable why = failure == null ? reply.getException() : failure;
                if (why == null) {
                    LOG.info("Membership changed: {}", change);
                } else {
                    LOG.warn("Membership change failed: {}: {}", change, why.getMessage());
                }
            });
        } catch (IOException | RuntimeException e) {
            changing.set(false);
            return change + ": failed: " + e.getMessage();
        }
        return change + ": in progress";
    }
}
