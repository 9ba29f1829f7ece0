package org.rmqtt.cluster.raft.component;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.cluster.raft.server.RaftNode;

/**
 * Lets one node at a time restart its Raft server. A node first claims the turn and then asks the others, so that of two simultaneous
 * claimants at least one sees the other, and retries after a random delay. No leader is involved, because the leader restarts too.
 * Confined to the thread of {@link ClusterNode}, except for {@link #answer} and {@link #isHeld}.
 */
final class RestartTurn {
    static final String SUBJECT = "raft.turn";

    private static final long RESPONSE_MILLIS = 1000;
    /** A node that does not respond may be restarting its node port, or be down for good. */
    private static final long UNREACHABLE_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** A server that cannot catch up with its new settings does not block the others for longer. */
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(20);

    private enum Peer {
        IDLE,
        BUSY,
        UNREACHABLE
    }

    private sealed interface State {}

    private record Idle() implements State {}

    /** After {@code deadline}, unreachable nodes are not waited for. */
    private record Claiming(List<CompletableFuture<Peer>> responses, long deadline) implements State {}

    private record BackingOff(long until, long deadline) implements State {}

    private record Holding(long until) implements State {}

    private volatile State state = new Idle();

    /** Responds with 1 while this node claims or holds the turn. */
    byte[] answer() {
        State now = state;
        return new byte[] {(byte) (now instanceof Claiming || isHeld(now) ? 1 : 0)};
    }

    boolean isHeld() {
        return isHeld(state);
    }

    private static boolean isHeld(State state) {
        return state instanceof Holding holding && System.nanoTime() - holding.until < 0;
    }

    /** Takes the next step towards the turn, and returns whether this node holds it. */
    boolean acquire(RaftNode server, PeerNetwork network) {
        long now = System.nanoTime();
        switch (state) {
            case Claiming claiming -> {
                if (claiming.responses.stream().allMatch(CompletableFuture::isDone)) {
                    decide(claiming, server, now);
                }
            }
            case BackingOff backingOff -> {
                if (now - backingOff.until >= 0) {
                    claim(server, network, backingOff.deadline);
                }
            }
            case Idle _, Holding _ -> {
                if (!isHeld()) {
                    claim(server, network, now + UNREACHABLE_NANOS);
                }
            }
        }
        return isHeld();
    }

    private void claim(RaftNode server, PeerNetwork network, long deadline) {
        List<CompletableFuture<Peer>> responses = new ArrayList<>();
        state = new Claiming(responses, deadline);
        for (RaftNode.Peer member : server.members()) {
            if (member.nodeId() != server.settings().nodeId()) {
                responses.add(network.ask(member.nodeId(), SUBJECT, new byte[0])
                        .thenApply(response -> response[0] == 1 ? Peer.BUSY : Peer.IDLE)
                        .exceptionally(failure -> Peer.UNREACHABLE)
                        .toCompletableFuture()
                        .completeOnTimeout(Peer.UNREACHABLE, RESPONSE_MILLIS, TimeUnit.MILLISECONDS));
            }
        }
    }

    private void decide(Claiming claiming, RaftNode server, long now) {
        List<Peer> peers =
                claiming.responses.stream().map(CompletableFuture::join).toList();
        long retry =
                now + TimeUnit.MILLISECONDS.toNanos(ThreadLocalRandom.current().nextLong(100, 500));
        if (peers.contains(Peer.BUSY)) {
            state = new BackingOff(retry, now + UNREACHABLE_NANOS);
        } else if ((peers.contains(Peer.UNREACHABLE) || server.leader() == 0) && now - claiming.deadline < 0) {
            state = new BackingOff(retry, claiming.deadline);
        } else {
            seize();
        }
    }

    /** Takes the turn without asking. */
    void seize() {
        state = new Holding(System.nanoTime() + TURN_NANOS);
    }

    void release() {
        state = new Idle();
    }
}
