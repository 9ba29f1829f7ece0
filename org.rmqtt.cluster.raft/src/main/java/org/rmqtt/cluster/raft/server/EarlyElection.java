package org.rmqtt.cluster.raft.server;

import java.io.IOException;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.cluster.raft.server.RaftNode.Peer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election at once when the leader's process has died, instead of after the election timeout. Thread-safe.
 *
 * <p>Such an election has no pre-vote and would depose a live leader. So two nodes must have failed to reach the leader on the node
 * port, and its Raft port must refuse connections. Only the voter that all others would vote for stands, which avoids a split vote. If it
 * does not win, the timeout takes its course.
 */
public final class EarlyElection {
    /** Asks a node for the term and index of its last log entry. */
    public static final String SUBJECT = "raft.last-entry";

    private static final Logger LOG = LoggerFactory.getLogger(EarlyElection.class);
    private static final int CONNECT_MILLIS = 300;
    private static final int READ_MILLIS = 100;

    private record Candidate(Peer peer, TermIndex lastEntry) {
        /** Ratis votes by the log, and then by priority. */
        static final Comparator<Candidate> RANK = Comparator.comparing(Candidate::lastEntry)
                .thenComparingInt(candidate -> candidate.peer.priority())
                .thenComparingLong(candidate -> -candidate.peer.nodeId());
    }

    private final RaftNode node;
    private final RaftServer server;
    private final AtomicBoolean isChecking = new AtomicBoolean();

    EarlyElection(RaftNode node, RaftServer server) {
        this.node = node;
        this.server = server;
    }

    /** Answers {@link #SUBJECT}, with no bytes if the node is null or has no log. One that abstains ranks last. */
    public static byte[] answer(RaftNode node) {
        if (node != null && node.isAbstaining()) {
            return new byte[2 * Long.BYTES];
        }
        TermIndex last = node == null || !node.isAlive() ? null : node.lastEntry();
        return last == null
                ? new byte[0]
                : ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(last.getTerm())
                        .putLong(last.getIndex())
                        .array();
    }

    /** Neither this node nor another one has reached the leader of a term. */
    void suspect(long leader, long term, PeerNetwork network) {
        Optional<Peer> suspect =
                node.members().stream().filter(peer -> peer.nodeId() == leader).findAny();
        // a lease relies on no election within the timeout
        if (node.settings().raft().leaseReads()
                || suspect.isEmpty()
                || node.own().filter(Peer::voting).isEmpty()
                || !isChecking.compareAndSet(false, true)) {
            return;
        }
        Threads.start("rmqtt-raft-early-election", () -> check(suspect.get(), term, network));
    }

    private void check(Peer leader, long term, PeerNetwork network) {
        try {
            if (refusesConnections(leader.currentAddress())
                    && isBestCandidate(leader, network)
                    && node.leader() == leader.nodeId()
                    && node.term() == term) {
                LOG.info("The leader, node {}, refuses connections; starting an election", leader.nodeId());
                RatisLoader.call(() -> stand(leader));
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("No early election: {}", e.toString());
        } finally {
            isChecking.set(false);
        }
    }

    /** The leader may have replicated its last entries to only some followers. */
    private boolean isBestCandidate(Peer leader, PeerNetwork network) {
        List<CompletableFuture<Candidate>> candidates = node.members().stream()
                .filter(peer -> peer.voting() && peer.nodeId() != leader.nodeId())
                .map(peer -> lastEntryOf(peer, network).thenApply(last -> new Candidate(peer, last)))
                .toList();
        return candidates.stream()
                .map(CompletableFuture::join)
                .max(Candidate.RANK)
                .filter(best -> best.peer.nodeId() == node.settings().nodeId())
                .isPresent();
    }

    /** A node that cannot tell counts as equal. */
    private CompletableFuture<TermIndex> lastEntryOf(Peer peer, PeerNetwork network) {
        TermIndex own = node.lastEntry();
        if (peer.nodeId() == node.settings().nodeId()) {
            return CompletableFuture.completedFuture(own);
        }
        return network.ask(peer.nodeId(), SUBJECT, new byte[0])
                .thenApply(ByteBuffer::wrap)
                .thenApply(
                        answer -> answer.hasRemaining() ? TermIndex.valueOf(answer.getLong(), answer.getLong()) : own)
                .exceptionally(failure -> own)
                .toCompletableFuture();
    }

    /** A proxy in front of a dead server accepts the connection, and closes it. */
    private static boolean refusesConnections(String address) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(RaftNode.reachable(address, CONNECT_MILLIS), CONNECT_MILLIS);
            socket.setSoTimeout(READ_MILLIS);
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException | NoRouteToHostException e) {
            return false;
        } catch (SocketException e) {
            return true;
        }
    }

    /** By the request with which a leader transfers its leadership; Ratis ignores it if the term or the leader has changed. */
    private StartLeaderElectionReplyProto stand(Peer leader) throws IOException {
        return server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftPeerId.valueOf(leader.id()).toByteString())
                        .setReplyId(server.getId().toByteString())
                        .setRaftGroupId(
                                RaftGroupIdProto.newBuilder().setId(node.group().toByteString())))
                .setLeaderLastEntry(node.lastEntry().toProto())
                .build());
    }
}
