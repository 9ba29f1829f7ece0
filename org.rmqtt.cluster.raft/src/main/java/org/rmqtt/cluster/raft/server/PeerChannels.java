package org.rmqtt.cluster.raft.server;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/**
 * Replaces the channels of Ratis that no longer work. They have no keep-alive, so after a partition they would wait for TCP's
 * retransmission timer or for gRPC's reconnect backoff, each for up to two minutes.
 */
final class PeerChannels {
    private static final Duration MIN_SILENCE = Duration.ofSeconds(10);

    private final RaftServer.Division server;
    private final Duration maxSilence;
    private final AtomicBoolean hasReadTimedOut = new AtomicBoolean();

    /** The peers to which Ratis may have a channel, and its {@link System#nanoTime}; confined to the caller of {@link #maintain}. */
    private final Map<RaftPeerId, Long> openedAt = new HashMap<>();

    private long leaderKnownAt = System.nanoTime();

    PeerChannels(RaftServer.Division server, Duration requestTimeout) {
        this.server = server;
        maxSilence = Collections.max(List.of(MIN_SILENCE, requestTimeout.multipliedBy(2)));
    }

    /** Closes the channels to silent and removed peers; Ratis opens a new one when it needs it. Called once a second. */
    void maintain(Set<RaftPeerId> members, boolean isStable) {
        long now = System.nanoTime();
        DivisionInfo info = server.getInfo();
        Set<RaftPeerId> peers = new HashSet<>(members);
        Set<RaftPeerId> silent = new HashSet<>();
        for (ServerRpcProto follower : info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
            RaftPeerId peer = RaftPeerId.valueOf(follower.getId().getId());
            peers.add(peer);
            if (follower.getLastRpcElapsedTimeMs() > maxSilence.toMillis()) {
                silent.add(peer);
            }
        }
        RaftPeerId leader = info.getLeaderId();
        if (leader != null) {
            leaderKnownAt = now;
            if (hasReadTimedOut.getAndSet(false)) {
                silent.add(leader);
            }
        } else if (now - leaderKnownAt > maxSilence.toNanos()) {
            silent.addAll(peers);
        }
        peers.remove(server.getId());
        peers.forEach(peer -> openedAt.putIfAbsent(peer, now));
        Map.copyOf(openedAt).forEach((peer, opened) -> {
            boolean isRemoved = isStable && !peers.contains(peer);
            if (isRemoved || (silent.contains(peer) && now - opened > maxSilence.toNanos())) {
                openedAt.remove(peer);
                Threads.start("rmqtt-raft-close", () -> close(peer));
            }
        });
    }

    /** Notes that the leader has not answered a read index request. Any thread. */
    void readFailed(Throwable failure) {
        // Ratis' bundle does not export its gRPC classes; the message of their exceptions has the status code.
        if (Causes.text(failure).contains("DEADLINE_EXCEEDED")) {
            hasReadTimedOut.set(true);
        }
    }

    /** Replaces the channel to the leader at once if a request has failed for lack of a connection. Any thread; may block. */
    void reconnectToLeader(Throwable failure) {
        RaftPeerId leader = server.getInfo().getLeaderId();
        if (leader != null
                && !leader.equals(server.getId())
                && Causes.text(failure).contains("UNAVAILABLE")) {
            close(leader);
        }
    }

    /** Blocks for up to 3 s for each channel with open calls. */
    private void close(RaftPeerId peer) {
        server.getRaftServer().getServerRpc().handleException(peer, new IOException("channel replaced"), true);
    }
}
