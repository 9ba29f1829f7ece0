package org.rmqtt.cluster.raft.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.LifeCycle;
import org.rmqtt.api.cluster.Peers;
import org.rmqtt.api.config.Directories;
import org.rmqtt.api.http.HostConnector;
import org.rmqtt.cluster.raft.disk.DamagedStorageException;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.cluster.raft.settings.RaftSettings;
import org.rmqtt.cluster.raft.snapshot.Compression;
import org.rmqtt.lib.ratis.Abstention;
import org.rmqtt.lib.ratis.CacheEviction;
import org.rmqtt.lib.ratis.PeerAddresses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One Raft server from its start to its close; the next one is another object. Thread-safe. */
public final class RaftNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);
    private static final long SNAPSHOT_MILLIS = 60_000;
    private static final long CLOSE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final RaftSettings settings;
    private final RaftGroupId group;
    private final RaftPeerId self;
    private final ClientId clientId = ClientId.randomId();
    private final LogStateMachine machine;
    private final RaftServer server;
    private final RaftServer.Division division;
    private final Leadership leadership = new Leadership(this);
    private final Abstention abstention = new Abstention();
    private final LogTimer timer = new LogTimer(System::nanoTime);
    private final PeerAddresses addresses = new PeerAddresses();
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();
    private final boolean wasMember;
    private final EarlyElection earlyElection;
    private final PeerChannels channels;

    /**
     * Builds and starts a server, on the disk's own cluster.
     *
     * @param reported the highest commit index that this peer is known to have reported to another one, or -1
     * @throws DamagedStorageException if this peer must not vote again
     * @throws IOException if its port is taken, its files cannot be read, or anything else; the message says which
     */
    public RaftNode(
            RaftSettings settings,
            Identity identity,
            long reported,
            Replica replica,
            Supplier<String> compression,
            ExecutorService writer)
            throws IOException {
        this.settings = settings;
        wasMember = identity.isFounder() && settings.discovery() == null;
        group = RaftGroupId.valueOf(identity.cluster());
        self = RaftPeerId.valueOf(identity.peerId());
        requireFree(settings.raft().bind());
        Path folder = GroupFolder.logs(settings.storage());
        GroupFolder.putOthersAside(settings.storage(), identity.cluster());
        Directories.createDurably(folder);
        GroupFolder.restrict(settings.storage());
        machine = new LogStateMachine(
                replica,
                () -> Compression.valueOf(compression.get().toUpperCase(Locale.ROOT)),
                writer,
                DiskCheck.run(folder.resolve(identity.clusterText()), identity.peerId(), reported));
        RaftProperties properties = RatisProperties.of(settings.raft(), folder);
        server = RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(RaftGroup.valueOf(group, identity.isFounder() ? founders(identity) : List.of()))
                .setStateMachine(machine)
                .setProperties(properties)
                .setParameters(abstention.addTo(
                        RatisProperties.parameters(settings.raft().security())))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
        earlyElection = new EarlyElection(this, server);
        try {
            server.start();
            division = server.getDivision(group);
        } catch (IOException | RuntimeException | Error e) {
            closeQuietly();
            release();
            throw new IOException(Causes.text(e), e);
        }
        channels = new PeerChannels(division, settings.raft().requestTimeout());
    }

    /** Ratis would find out too late to say it well. */
    private static void requireFree(String bind) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(resolve(bind));
        } catch (IOException e) {
            throw new IOException("failed to bind the Raft port " + bind + ": " + e.getMessage(), e);
        }
    }

    /** The same as {@link #resolve}, but of several addresses one that accepts connections. Blocks. */
    public static InetSocketAddress reachable(String address, int timeoutMillis) throws IOException {
        InetSocketAddress first = resolve(address);
        return HostConnector.reachable(first.getHostString(), first.getPort(), Duration.ofMillis(timeoutMillis));
    }

    /** The address for {@code host:port}. */
    public static InetSocketAddress resolve(String address) throws UnknownHostException {
        int colon = address.lastIndexOf(':');
        return new InetSocketAddress(
                InetAddress.getByName(address.substring(0, colon).replaceAll("[\\[\\]]", "")),
                Integer.parseInt(address.substring(colon + 1)));
    }

    /**
     * The first configuration, the same on all nodes: if they had priorities by their own files, two that each prefer
     * themselves would vote for nobody. Each gives itself its priority later.
     */
    private List<RaftPeer> founders(Identity identity) {
        List<RaftPeer> peers = new ArrayList<>();
        identity.founders().forEach((node, disk) -> {
            String address = settings.raftAddress(identity.cluster(), node);
            if (address != null) {
                peers.add(peer(Identity.peerId(node, disk), address, 0));
            }
        });
        return peers;
    }

    static RaftPeer peer(String id, String address, int priority) {
        return RaftPeer.newBuilder()
                .setId(id)
                .setAddress(address)
                .setPriority(priority)
                .build();
    }

    // ---- what it is

    /** The settings with which the server was started. */
    public RaftSettings settings() {
        return settings;
    }

    RaftGroupId group() {
        return group;
    }

    RaftServer.Division division() {
        return division;
    }

    EarlyElection earlyElection() {
        return earlyElection;
    }

    LogStateMachine machine() {
        return machine;
    }

    /** The identity of the cluster. */
    public UUID cluster() {
        return group.getUuid();
    }

    /** Whether the server runs and is to go on. */
    public boolean isAlive() {
        return failure() == null
                && division.getInfo().isAlive()
                && !server.getLifeCycleState().isClosingOrClosed();
    }

    /** Why the server is of no more use although it has not closed, or null. */
    public String failure() {
        return machine.failure();
    }

    /** Whether the leader has ended the server, since this disk is no member any more. */
    public boolean isExpelled() {
        return machine.isExpelled();
    }

    /** Whether this disk has been a member; then it does not ask to be added. */
    boolean wasMember() {
        return wasMember;
    }

    /** Whether this node leads and may take commands. */
    public boolean isLeader() {
        return division.getInfo().isLeader() && division.getInfo().isLeaderReady();
    }

    /** The node that leads, or 0. */
    public long leader() {
        RaftPeerId leader = division.getInfo().getLeaderId();
        return leader == null || isCutOffListener() ? 0 : Identity.nodeOf(leader.toString());
    }

    /** A listener never starts an election, so Ratis never clears its leader. */
    private boolean isCutOffListener() {
        return division.getInfo().isListener()
                && division.getInfo()
                                .getRoleInfoProto()
                                .getFollowerInfo()
                                .getLeaderInfo()
                                .getLastRpcElapsedTimeMs()
                        > settings.raft().timeoutMax().toMillis();
    }

    /**
     * Whether the server must restart to assume its role. Ratis becomes a listener only at startup, and misses a promotion that arrives in a
     * snapshot.
     */
    public boolean hasOutdatedRole() {
        return isStable()
                && own().filter(peer -> peer.voting() == division.getInfo().isListener())
                        .isPresent();
    }

    /** Whether some nodes are a majority of the voters. */
    public boolean isQuorum(LongPredicate nodes) {
        List<Peer> voters = members().stream().filter(Peer::voting).toList();
        return 2 * voters.stream().filter(peer -> nodes.test(peer.nodeId())).count() > voters.size();
    }

    /** Whether no joint configuration is in effect. */
    public boolean isStable() {
        return division.getRaftConf().getPreviousPeers().isEmpty();
    }

    /** On the leader, the milliseconds since each other node last responded. */
    public Map<Long, Long> silentMillis() {
        Map<Long, Long> silent = new LinkedHashMap<>();
        division.getInfo()
                .getRoleInfoProto()
                .getLeaderInfo()
                .getFollowerInfoList()
                .forEach(follower -> silent.put(
                        Identity.nodeOf(follower.getId().getId().toStringUtf8()), follower.getLastRpcElapsedTimeMs()));
        return silent;
    }

    /** Whether a member is known to have committed the current configuration. */
    public boolean hasConfiguration(Peer peer) {
        return committed(peer) >= division.getRaftConf().getLogEntryIndex();
    }

    /** Connects to the nodes at these addresses, whichever the Raft configuration records. */
    public void locate(Peers peers) {
        Map<String, String> current = new HashMap<>();
        peers.addresses()
                .forEach((node, address) -> current.put(RaftSettings.symbolicAddress(cluster(), node), address));
        for (Peer member : members()) {
            String address = peers.addresses().get(member.nodeId());
            if (address != null && !address.equals(member.address())) {
                current.put(member.address(), address);
            }
        }
        addresses.publish(current);
    }

    /** The term that this node is in. */
    long term() {
        return division.getInfo().getCurrentTerm();
    }

    /** The voting and non-voting members. */
    public List<Peer> members() {
        RaftConfiguration configuration = division.getRaftConf();
        List<Peer> members = new ArrayList<>();
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            for (RaftPeer peer : configuration.getCurrentPeers(role)) {
                String id = peer.getId().toString();
                members.add(new Peer(
                        Identity.nodeOf(id), id, peer.getAddress(), peer.getPriority(), role == RaftPeerRole.FOLLOWER));
            }
        }
        return members;
    }

    /**
     * One member.
     *
     * @param nodeId the node
     * @param id its Raft peer id
     * @param address the address that the Raft configuration records
     * @param priority in elections
     * @param voting false for a Ratis listener
     */
    public record Peer(long nodeId, String id, String address, int priority, boolean voting) {
        /** The same member with another priority. */
        public Peer withPriority(int other) {
            return new Peer(nodeId, id, address, other, voting);
        }

        /** The same member with or without a vote. */
        public Peer withVote(boolean votes) {
            return new Peer(nodeId, id, address, priority, votes);
        }

        /** The {@code host:port} at which it is reached. */
        public String currentAddress() {
            return PeerAddresses.current(address);
        }
    }

    /** Whether this very disk is a member, or one until a change of members is done. */
    public boolean isMember() {
        return division.getRaftConf().getPeer(self, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null;
    }

    /** The member that this very disk is, if it is one. */
    public Optional<Peer> own() {
        return members().stream()
                .filter(peer -> peer.id().equals(self.toString()))
                .findFirst();
    }

    /** Log entries since the last snapshot. */
    public long entriesSinceSnapshot() {
        return machine.entriesSinceSnapshot();
    }

    /** See {@link org.rmqtt.api.journal.TimedStore#latencyMillis}. */
    public long diskLatencyMillis() {
        try {
            TermIndex last = division.getRaftLog().getLastEntryTermIndex();
            return timer.latencyMillis(division.getRaftLog().getFlushIndex(), last == null ? -1 : last.getIndex());
        } catch (IllegalStateException closed) {
            return 0;
        }
    }

    /** See {@link org.rmqtt.api.journal.TimedStore#probe}. */
    public void probeDisk() {
        timer.probe();
    }

    // ---- what it does

    /** Maintains its files, channels and leadership; called once a second, by a thread that may wait for the disk. */
    public void keepHouse() {
        machine.keepHouse(timer);
        channels.maintain(
                members().stream()
                        .map(member -> RaftPeerId.valueOf(member.id()))
                        .collect(Collectors.toSet()),
                isStable());
        leadership.yieldToPreferred();
    }

    private RaftClientRequest.Builder request() {
        return RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(self)
                .setGroupId(group)
                .setCallId(CallId.getAndIncrement());
    }

    static Message message(byte[] bytes) {
        return Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes));
    }

    /** Appends to the own log as the leader; returns when the entry has its place. One at a time. */
    Appended append(byte[] entry) {
        RaftClientRequest request = request()
                .setMessage(message(entry))
                .setType(RaftClientRequest.writeRequestType())
                .build();
        CompletableFuture<RaftClientReply> reply;
        try {
            reply = server.submitClientRequestAsync(request);
        } catch (IOException | RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        return new Appended(machine.placeOf(request), reply);
    }

    /** Completes when this node has applied what was committed before the call. */
    CompletableFuture<RaftClientReply> readIndex() throws IOException {
        return server.submitClientRequestAsync(request()
                .setMessage(Message.EMPTY)
                .setType(RaftClientRequest.readRequestType())
                .build());
    }

    /** See {@link PeerChannels#reconnectToLeader}. */
    void reconnectToLeader(Throwable failure) {
        if (isAlive()) {
            channels.reconnectToLeader(failure);
        }
    }

    /** See {@link PeerChannels#readFailed}. */
    void readFailed(Throwable failure) {
        channels.readFailed(failure);
    }

    /** Changes the members as the leader, provided that they are still the expected ones. */
    public CompletableFuture<RaftClientReply> configure(Collection<Peer> expected, Collection<Peer> wanted)
            throws IOException {
        return server.setConfigurationAsync(new SetConfigurationRequest(
                clientId,
                self,
                group,
                CallId.getAndIncrement(),
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(peers(expected, true))
                        .setListenersInCurrentConf(peers(expected, false))
                        .setServersInNewConf(peers(wanted, true))
                        .setListenersInNewConf(peers(wanted, false))
                        .build()));
    }

    private static List<RaftPeer> peers(Collection<Peer> members, boolean voting) {
        return members.stream()
                .filter(member -> member.voting() == voting)
                .map(member -> peer(member.id(), member.address(), member.priority()))
                .toList();
    }

    /** Gives leadership, if this node has it, to another member; completes when done, or when it stays. */
    public CompletableFuture<Void> giveLeadershipAway() {
        return leadership.giveAway();
    }

    /** Whether this node is about to give leadership away, and with it its priority. */
    public boolean isGivingLeadershipAway() {
        return leadership.isGoing();
    }

    /** See {@link org.rmqtt.api.cluster.CommandLog#setAbstaining}. */
    public void setAbstaining(boolean isAbstaining) {
        abstention.set(division, isAbstaining, task -> Threads.start("rmqtt-raft-election", task));
    }

    /** Whether this node stands for no election. */
    public boolean isAbstaining() {
        return abstention.isActive();
    }

    /** Asks the server to give leadership to a member; with null, to step down and leave it to an election. */
    CompletableFuture<RaftClientReply> transferTo(Peer to) throws IOException {
        return server.transferLeadershipAsync(new TransferLeadershipRequest(
                clientId,
                self,
                group,
                CallId.getAndIncrement(),
                to == null ? null : RaftPeerId.valueOf(to.id()),
                settings.raft().timeoutMin().toMillis()));
    }

    /** The last index that a member is known to have committed, or -1. */
    long committed(Peer peer) {
        return committed(peer.id());
    }

    /** The last index that the peer with an id is known to have committed, or -1. */
    public long committed(String peerId) {
        return division.getCommitInfos().stream()
                .filter(info -> info.getServer().getId().toStringUtf8().equals(peerId))
                .mapToLong(CommitInfoProto::getCommitIndex)
                .max()
                .orElse(-1);
    }

    /** Asks for a snapshot. */
    public void snapshot() throws IOException {
        server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                        clientId, self, group, CallId.getAndIncrement(), SNAPSHOT_MILLIS))
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        LOG.warn("Failed to take a Raft snapshot: {}", failure.getMessage());
                    }
                });
    }

    /** How many snapshots could not be written. */
    public long failedSnapshots() {
        return machine.failedSnapshots();
    }

    /** The index of the last applied log entry. */
    public long appliedIndex() {
        return machine.appliedIndex();
    }

    /** Whether the newest snapshot on disk includes a log entry. */
    public boolean hasSnapshotAt(long index) {
        return machine.snapshotIndex() >= Math.max(0, index);
    }

    /**
     * Copies the newest snapshot and its check sum.
     *
     * @return the log entry at which it was taken
     */
    public long copySnapshot(Path target) throws IOException {
        return machine.copySnapshot(target);
    }

    /** The last entry in the log, committed or not. */
    public TermIndex lastEntry() {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return last == null ? machine.getLastAppliedTermIndex() : last;
    }

    /**
     * Closes the log and the port, then takes a last snapshot. Ratis' channels and event loops end in the background: that takes two
     * seconds, and six more for each unresponsive peer.
     */
    @Override
    public void close() {
        CacheEviction.stop(division);
        terminated.completeAsync(this::closeQuietly, task -> Threads.start("rmqtt-raft-close", task));
        while (!terminated.isDone()
                && !(division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSED && isPortFree())) {
            LockSupport.parkNanos(CLOSE_POLL_NANOS);
        }
        release();
        machine.finish();
    }

    private boolean isPortFree() {
        try {
            requireFree(settings.raft().bind());
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void release() {
        machine.release();
        addresses.close();
        // Ratis outlives this bundle, and its cache would pin the class loader of each revision
        JavaUtils.CLASS_SIMPLE_NAMES.clear();
    }

    private Void closeQuietly() {
        try {
            server.close();
        } catch (IOException | RuntimeException e) {
            LOG.warn("Raft server did not shut down cleanly: {}", e.toString());
        }
        return null;
    }

    /** Completes after {@link #close}, when Ratis' threads have ended. */
    public CompletableFuture<Void> terminated() {
        return terminated.copy();
    }

    /** Whether it leads, but has not yet applied the first entry of its term. A sole voter answers a read index before that. */
    public boolean isStartingTerm() {
        return division.getInfo().isLeader() && !division.getInfo().isLeaderReady();
    }
}
