package org.rmqtt.cluster.raft.settings;

import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.rmqtt.api.cluster.PeerNetworkFactory.Security;
import org.rmqtt.api.cluster.Peers;
import org.rmqtt.lib.ratis.PeerAddresses;

/**
 * The configuration of the plug-in, checked.
 *
 * @param nodeId this node
 * @param storage where the log, the vote and the snapshots are
 * @param network the network between nodes
 * @param membership who belongs to the cluster
 * @param submit how commands are submitted
 * @param raft what makes up the Raft server; a difference builds it anew
 * @param snapshots when and how snapshots are taken
 * @param health when the node gives up
 * @param discovery how the node finds the others; null if they are listed
 */
public record RaftSettings(
        long nodeId,
        Path storage,
        Network network,
        Membership membership,
        Submit submit,
        Raft raft,
        Snapshots snapshots,
        Health health,
        DiscoverySettings discovery) {

    /**
     * The network between nodes.
     *
     * @param peers the other nodes and this one
     * @param messageType the tag in every hello
     * @param clientTimeout how long a connection and an answer may take
     * @param window unacknowledged frames of a lane
     * @param security how nodes prove who they are, on both ports
     */
    public record Network(Peers peers, int messageType, Duration clientTimeout, int window, Security security) {}

    /**
     * Who belongs to the cluster.
     *
     * @param peers the Raft peers
     * @param leaderId the preferred leader, or 0
     * @param priority the election priority of this node
     * @param bootstrapMajority whether a majority of the listed nodes may form a cluster
     * @param maxVoters members beyond this number do not vote
     */
    public record Membership(Peers peers, long leaderId, int priority, boolean bootstrapMajority, int maxVoters) {
        /** The priority that this node has in elections; the preferred leader comes before all others. */
        public int priorityOf(long ownId) {
            return leaderId == ownId ? LEADER_PRIORITY : priority;
        }
    }

    /** The most bytes of a command: 4 MB. */
    public static final int LARGEST_COMMAND = 4 * 1024 * 1024;

    /** More than {@code raft.priority} can be. */
    public static final int LEADER_PRIORITY = 10_000;

    /**
     * How commands are submitted.
     *
     * @param workers commands of this node under way at which the next ones wait
     * @param waiting commands that wait behind them, at the leader with those that other nodes propose
     * @param batch commands of a batch, several of which share a log entry
     * @param maxLinger the longest time that a command waits for its batch to fill
     * @param timeout how long a command may take
     * @param breakerThreshold failed submits in a row after which none is tried
     * @param breakerPause for how long none is tried then
     */
    public record Submit(
            int workers,
            int waiting,
            int batch,
            Duration maxLinger,
            Duration timeout,
            int breakerThreshold,
            Duration breakerPause) {}

    /**
     * What makes up the Raft server.
     *
     * @param bind {@code host:port} that the server binds
     * @param threads threads of each pool
     * @param timeoutMin shortest election timeout
     * @param timeoutMax longest election timeout
     * @param requestTimeout how long a request to another server may take
     * @param outstandingRequests log entries that the leader has under way
     * @param messageBytes the largest message
     * @param appendBytes the most bytes of one append, or 0 for Ratis' own limit
     * @param inflightAppends appends under way to a follower
     * @param preVote whether a candidate asks first
     * @param leaseReads whether reads rely on the leader's lease
     * @param security TLS of the Raft port
     */
    public record Raft(
            String bind,
            int threads,
            Duration timeoutMin,
            Duration timeoutMax,
            Duration requestTimeout,
            int outstandingRequests,
            long messageBytes,
            long appendBytes,
            int inflightAppends,
            boolean preVote,
            boolean leaseReads,
            Security security) {}

    /**
     * When and how snapshots are taken.
     *
     * @param compression its name
     * @param interval at the latest after this time if anything has changed
     * @param entries at the latest after so many log entries
     */
    public record Snapshots(String compression, Duration interval, long entries) {}

    /**
     * When the node gives up.
     *
     * @param exit whether it does
     * @param exitCode the exit code of the process
     * @param most failed checks in a row
     * @param interval time between checks
     */
    public record Health(boolean exit, int exitCode, int most, Duration interval) {}

    /** The address that the Raft configuration records for a node that joins; null if the node is not listed. */
    public String raftAddress(UUID cluster, long node) {
        return discovery == null ? membership.peers().addresses().get(node) : symbolicAddress(cluster, node);
    }

    /** An address that always stands for a node's current one. */
    public static String symbolicAddress(UUID cluster, long node) {
        return PeerAddresses.symbolic("node-" + node + "." + cluster);
    }

    /** The {@code host:port} that the node port binds. */
    public String nodeBind() {
        return discovery == null ? network.peers().addresses().get(nodeId) : discovery.bind(discovery.nodePort());
    }

    /** The same settings with another storage directory. */
    public RaftSettings withStorage(Path directory) {
        return new RaftSettings(nodeId, directory, network, membership, submit, raft, snapshots, health, discovery);
    }

    /** The same settings with the nodes that discovery has found. */
    public RaftSettings withPeers(Peers nodes, Peers raftPeers) {
        return new RaftSettings(
                nodeId,
                storage,
                new Network(nodes, network.messageType, network.clientTimeout, network.window, network.security),
                new Membership(
                        raftPeers,
                        membership.leaderId,
                        membership.priority,
                        membership.bootstrapMajority,
                        membership.maxVoters),
                submit,
                raft,
                snapshots,
                health,
                discovery);
    }
}
