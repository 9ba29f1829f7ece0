package org.rmqtt.cluster.raft.server;

import java.io.IOException;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.rmqtt.cluster.raft.server.RaftNode.Peer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election at once when the leader's process has died, instead of after the election timeout. Thread-safe.
 *
 * <p>Such an election has no pre-vote and would depose a live leader. So two nodes must have failed to reach the leader on the node
 * port, and its Raft port must refuse connections. Only the follower with the lowest id stands, which avoids a split vote. If it does
 * not win, the timeout takes its course.
 */
final class EarlyElection {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyElection.class);
    private static final int CONNECT_MILLIS = 300;
    private static final int READ_MILLIS = 100;

    private final RaftNode node;
    private final RaftServer server;
    private final AtomicBoolean isChecking = new AtomicBoolean();

    EarlyElection(RaftNode node, RaftServer server) {
        this.node = node;
        this.server = server;
    }

    /** Neither this node nor another one has reached the leader of a term. */
    void suspect(long leader, long term) {
        Collection<Peer> members = node.members();
        Optional<Peer> candidate = members.stream()
                .filter(peer -> peer.voting() && peer.nodeId() != leader)
                .min(Comparator.comparingLong(Peer::nodeId));
        Optional<Peer> suspect =
                members.stream().filter(peer -> peer.nodeId() == leader).findAny();
        // a lease relies on no election within the timeout
        if (node.settings().raft().leaseReads()
                || suspect.isEmpty()
                || candidate.isEmpty()
                || !candidate.equals(node.own())
                || !isChecking.compareAndSet(false, true)) {
            return;
        }
        Background.start("rmqtt-raft-early-election", () -> check(suspect.get(), term));
    }

    private void check(Peer leader, long term) {
        try {
            if (refusesConnections(leader.currentAddress())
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

    /** A proxy in front of a dead server accepts the connection, and closes it. */
    private static boolean refusesConnections(String address) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(RaftNode.resolve(address), CONNECT_MILLIS);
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
