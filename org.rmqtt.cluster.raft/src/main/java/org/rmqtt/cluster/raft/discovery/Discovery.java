package org.rmqtt.cluster.raft.discovery;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.cluster.PeerNetworkFactory;
import org.rmqtt.api.cluster.Peers;
import org.rmqtt.cluster.raft.disk.DamagedStorageException;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.cluster.raft.server.RaftNode;
import org.rmqtt.cluster.raft.settings.DiscoverySettings;
import org.rmqtt.cluster.raft.settings.RaftSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the other nodes. In each round, it exchanges announcements with the seeds, with the nodes that it knows, and with those that they
 * reach. Confined to the cluster node's thread, except for {@link #answer}.
 */
public final class Discovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);
    private static final long SEARCH_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long EXPLAIN_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final ThreadFactory threads;
    private final NodeDirectory directory = new NodeDirectory();
    private Path storage;
    private DiscoverySettings settings;
    private SeedResolver seeds;
    private DiscoveryFile file;
    private String detectedHost = "";
    private Round round;
    private Collection<Announcement> reached = List.of();
    private long roundEndNanos = System.nanoTime() - STEADY_NANOS;
    private long explainedNanos;
    private String waiting = "resolving discovery.seeds";

    /** Null until this node knows its address. */
    private volatile Announcement own;

    /** Reads or creates the state in the storage directory. */
    public Discovery(Path storage, Identity identity, ThreadFactory threads) throws IOException {
        this.storage = storage;
        this.threads = threads;
        Optional<DiscoveryFile> stored = Optional.empty();
        try {
            stored = DiscoveryFile.load(storage);
        } catch (DamagedStorageException e) {
            // the ballot matters only until the cluster is formed
            if (identity.cluster() == null) {
                throw e;
            }
            LOG.warn("Replacing the corrupt discovery file in {}; discovery.seeds locates the other nodes", storage);
        }
        store(stored.orElse(new DiscoveryFile(Bootstrap.newBallot(identity), List.of())));
    }

    /** Its file has been moved to another storage directory. */
    public void storageMoved(Path newStorage) {
        storage = newStorage;
    }

    /** Why the Raft server must not start yet; empty if it may. */
    public String waiting() {
        return waiting;
    }

    /** Responds to another node's announcement. Any thread. */
    public byte[] answer(byte[] request) {
        Announcement current = own;
        directory.record(Announcement.of(request));
        return current == null ? new byte[0] : current.toBytes();
    }

    /**
     * Starts or finishes a round, if one is due.
     *
     * @param server null while there is none
     * @return the node's identity; if it has changed, the caller persists it
     */
    public Identity step(
            DiscoverySettings current, Identity identity, PeerNetworkFactory.Handle network, RaftNode server)
            throws IOException {
        if (settings == null || !settings.seeds().equals(current.seeds())) {
            close();
            seeds = new SeedResolver(current.seeds(), threads);
        }
        settings = current;
        boolean hasLeader = server != null && server.leader() != 0;
        if (round == null && System.nanoTime() - roundEndNanos >= (hasLeader ? STEADY_NANOS : SEARCH_NANOS)) {
            begin(identity, network, hasLeader);
        } else if (round != null && round.isDone()) {
            Round finished = round;
            round = null;
            roundEndNanos = System.nanoTime();
            reached = finished.responses();
            directory.expire(id -> identity.cluster() != null
                    && (!hasLeader || server.members().stream().anyMatch(member -> member.nodeId() == id)));
            if (hasLeader) {
                store(new DiscoveryFile(
                        file.ballot(), members().map(Announcement::nodeAddress).toList()));
            } else if (server == null && finished.covers(targets())) {
                return decide(identity, finished);
            }
        }
        return identity;
    }

    private void begin(Identity identity, PeerNetworkFactory.Handle network, boolean hasLeader) {
        Set<String> targets = targets();
        if (settings.host().isEmpty() && (!hasLeader || detectedHost.isEmpty())) {
            detectedHost = SeedResolver.localHost(targets).orElse(detectedHost);
        }
        String host = settings.host().isEmpty() ? detectedHost : settings.host();
        if (host.isEmpty() || targets.isEmpty()) {
            roundEndNanos = System.nanoTime();
            if (!targets.isEmpty() || !seeds.latest().unresolved().isEmpty()) {
                hold("no seed resolves to a routable address yet", Map.of());
            }
            return;
        }
        own = new Announcement(
                identity,
                DiscoverySettings.address(host, settings.nodePort()),
                DiscoverySettings.address(host, settings.raftPort()),
                settings.expect(),
                file.ballot(),
                reached.stream().map(Announcement::nodeAddress).toList());
        round = new Round(network, own, targets, directory::record);
    }

    private Set<String> targets() {
        return Stream.of(
                        directory.nodes().stream().map(Announcement::nodeAddress),
                        seeds.latest().addresses().stream(),
                        file.addresses().stream(),
                        reached.stream().flatMap(node -> node.reached().stream()))
                .flatMap(Function.identity())
                .distinct()
                .limit(NodeDirectory.MAX_NODES)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private Identity decide(Identity identity, Round finished) throws IOException {
        for (Announcement node : reached) {
            if (node.nodeId() == identity.nodeId()
                    && (identity.cluster() == null || node.identity().cluster() != null)) {
                hold(
                        "the node at " + node.nodeAddress() + " also has node.id " + node.nodeId()
                                + "; set node.id = \"auto\", or give each node its own id",
                        Map.of());
                return identity;
            }
        }
        if (identity.cluster() != null) {
            waiting = "";
            return identity;
        }
        Bootstrap.Decision decision = Bootstrap.decide(
                own,
                reached,
                finished.failures().size() + seeds.latest().unresolved().size());
        store(new DiscoveryFile(decision.ballot(), file.addresses()));
        if (!decision.waiting().isEmpty()) {
            hold(decision.waiting(), finished.failures());
        }
        return decision.identity();
    }

    private void hold(String why, Map<String, String> failures) {
        if (!why.equals(waiting) || System.nanoTime() - explainedNanos > EXPLAIN_NANOS) {
            explainedNanos = System.nanoTime();
            StringBuilder details = new StringBuilder();
            seeds.latest()
                    .unresolved()
                    .forEach(name -> details.append("; cannot resolve ").append(name));
            failures.forEach((address, cause) ->
                    details.append("; ").append(address).append(": ").append(cause));
            LOG.info("Cluster discovery: {}{}", why, details);
        }
        waiting = why;
    }

    private void store(DiscoveryFile state) throws IOException {
        if (!state.equals(file)) {
            state.store(storage);
            file = state;
        }
    }

    /** This node and the others. The handshake rejects nodes of another cluster only once this node has a cluster. */
    private Stream<Announcement> members() {
        Announcement self = own;
        return self == null
                ? Stream.empty()
                : Stream.concat(
                        Stream.of(self),
                        directory.nodes().stream()
                                .filter(node -> node.nodeId() != self.nodeId() && !node.isForeignTo(self)));
    }

    /** The settings with the address lists that have been discovered. */
    public RaftSettings complete(RaftSettings configured) {
        List<Announcement> nodes = members().toList();
        return configured.withPeers(
                new Peers(nodes.stream().collect(Collectors.toMap(Announcement::nodeId, Announcement::nodeAddress))),
                new Peers(nodes.stream().collect(Collectors.toMap(Announcement::nodeId, Announcement::raftAddress))));
    }

    @Override
    public void close() {
        if (seeds != null) {
            seeds.close();
        }
    }
}
