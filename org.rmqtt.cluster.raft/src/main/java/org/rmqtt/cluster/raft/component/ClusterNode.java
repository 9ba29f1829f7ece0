package org.rmqtt.cluster.raft.component;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.cluster.PeerNetworkFactory;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.cluster.raft.discovery.Discovery;
import org.rmqtt.cluster.raft.formation.Greeting;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.cluster.raft.formation.IdentityFile;
import org.rmqtt.cluster.raft.health.HealthWatch;
import org.rmqtt.cluster.raft.membership.Change;
import org.rmqtt.cluster.raft.membership.Membership;
import org.rmqtt.cluster.raft.server.Causes;
import org.rmqtt.cluster.raft.server.GroupFolder;
import org.rmqtt.cluster.raft.server.RaftNode;
import org.rmqtt.cluster.raft.server.RatisLoader;
import org.rmqtt.cluster.raft.server.ReadIndex;
import org.rmqtt.cluster.raft.server.Replica;
import org.rmqtt.cluster.raft.server.StatusReader;
import org.rmqtt.cluster.raft.server.Submitter;
import org.rmqtt.cluster.raft.settings.RaftSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node in its cluster, from the first greeting to the close. One thread does the next thing that is due, again and
 * again, and so repairs what broke:
 *
 * <pre>
 * no network      open it
 * no cluster      form or find one
 * no server       start it, if the level is known, at the last applied entry
 * server closed   say why, start another one
 * not a member    ask the leader to be added
 * not caught up   wait for a read index, then offer the log
 * else            snapshots, membership, health
 * </pre>
 */
public final class ClusterNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);
    private static final long STEP_MILLIS = 50;
    private static final String REMOVED =
            "this node has been removed from the cluster; it rejoins when the other nodes list it in raft_peer_addrs";

    private final NetworkHolder network;
    private final Services services;
    private final Replica replica;
    private final ScheduledExecutorService main;
    private final ScheduledExecutorService waiting;
    private final ExecutorService snapshots;
    private final Submitter submitter;
    private final ReadIndex readIndex;
    private final Membership membership;
    private final FormationDriver formation = new FormationDriver();
    private final StartGate gate = new StartGate();
    private final HealthWatch health;
    private final OperatorRequests requests;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final Upkeep upkeep = new Upkeep();
    private final Attempts attempts = new Attempts(System::nanoTime);

    private volatile RaftSettings settings;
    private volatile Identity identity;
    private volatile RaftNode node;
    private volatile Discovery discovery;
    private volatile String reason = "";
    private volatile boolean offered;
    private volatile boolean closed;

    private Runnable withdraw = () -> {};
    private CompletableFuture<Void> catchUp;

    /**
     * Begins; nothing blocks here.
     *
     * @param data the data folder of the node, where operators put their requests
     * @param exit ends the process with a code
     */
    public ClusterNode(
            RaftSettings settings,
            Path data,
            PeerNetworkFactory networks,
            StateMachine machine,
            Services services,
            IntConsumer exit) {
        this.settings = settings;
        this.services = services;
        network = new NetworkHolder(networks, services, answerers());
        replica = new Replica(machine);
        main = Executors.newSingleThreadScheduledExecutor(Threads.named("rmqtt-raft-main"));
        waiting = Executors.newSingleThreadScheduledExecutor(Threads.named("rmqtt-raft-wait"));
        snapshots = Executors.newSingleThreadExecutor(Threads.named("rmqtt-raft-snapshot"));
        submitter = new Submitter(() -> this.settings.submit(), () -> node, replica, network::network);
        readIndex = new ReadIndex(() -> node, waiting);
        membership = new Membership(() -> this.settings, () -> node);
        health = new HealthWatch(() -> this.settings.health(), exit);
        requests = new OperatorRequests(
                data, () -> new OperatorRequests.View(this.settings, identity, node), this::change, machine);
        main.scheduleWithFixedDelay(this::guardedStep, 0, STEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Completes when somebody uses the log; fails when it closes before. */
    public CompletionStage<Void> ready() {
        return ready;
    }

    // ---- the next thing

    private void guardedStep() {
        requests.step();
        try {
            step();
        } catch (IOException e) {
            down(e.getMessage(), e);
        } catch (RuntimeException e) {
            down(Causes.text(e), e);
        } catch (LinkageError | AssertionError e) {
            down(e.toString(), e);
        }
        boolean available = offered && node != null && node.isAlive() && node.leader() != 0;
        String why =
                reason.isEmpty() ? (node == null ? "its state is " + status().state() : "no leader is known") : reason;
        health.check(available, why);
    }

    private void down(String why, Throwable cause) {
        if (!why.equals(reason)) {
            LOG.error("Cluster is down on this node: {}", why);
            LOG.debug("Cause of the cluster failure", cause);
        }
        reason = why;
        attempts.failed();
    }

    private void step() throws IOException {
        if (!attempts.isDue()) {
            return;
        }
        if (identity == null) {
            identity = new IdentityFile(settings.storage()).load(settings.nodeId());
        }
        network.open(settings, identity.clusterText());
        if (settings.discovery() != null && !discover()) {
            return;
        }
        if (identity.cluster() == null) {
            form();
        } else if (node == null) {
            Optional<Standing> standing = gate.standing(identity, settings, network.network(), replica);
            if (standing.isPresent()) {
                begin(standing.get());
            }
        } else if (!node.isAlive() || replica.broken() != null) {
            fallen();
        } else if (node.hasOutdatedRole()) {
            LOG.info("Restarting the Raft server, because this node's voting role has changed");
            closeServer();
            start();
        } else {
            run();
        }
    }

    /** Updates the address lists; returns whether the node has found its cluster. */
    private boolean discover() throws IOException {
        if (discovery == null) {
            discovery = new Discovery(settings.storage(), identity, Threads.named("rmqtt-raft-dns"));
        }
        Identity found = discovery.step(settings.discovery(), identity, network.handle(), node);
        if (!found.equals(identity)) {
            enter(found);
        }
        settings = discovery.complete(settings);
        network.update(settings, identity.clusterText());
        if (node == null && !discovery.waiting().isEmpty()) {
            reason = discovery.waiting();
            return false;
        }
        return true;
    }

    private void closeDiscovery() {
        if (discovery != null) {
            discovery.close();
            discovery = null;
        }
    }

    private void form() throws IOException {
        Optional<Identity> found = formation.step(identity, settings, network.network());
        reason = formation.waiting();
        if (found.isPresent()) {
            enter(found.get());
        }
    }

    private void enter(Identity found) throws IOException {
        GroupFolder.putOthersAside(settings.storage(), null);
        become(found);
        LOG.info(
                "Node {} belongs to cluster {}{}",
                identity.nodeId(),
                identity.cluster(),
                identity.isFounder() ? "" : " and is requesting to join");
    }

    private void become(Identity other) throws IOException {
        new IdentityFile(settings.storage()).store(other);
        identity = other;
        network.update(settings, identity.clusterText());
        reason = "";
        attempts.succeeded();
    }

    /** What an operator wants: another cluster on this disk, made while no server runs. */
    private void change(Identity other, boolean sameLog, OperatorRequests.Work work) throws IOException {
        if (!sameLog) {
            withdraw.run(); // this node leaves with its clients, and joins the other state in a new life
            withdraw = () -> {};
            offered = false;
        }
        closeServer();
        work.run();
        if (sameLog) {
            replica.continueAs(other.cluster());
        }
        become(other);
    }

    private void begin(Standing standing) throws IOException {
        switch (standing) {
            case MEMBER, UNKNOWN -> start();
            case REMOVED -> throw new IOException(REMOVED);
            case WELCOME -> {
                LOG.info(
                        "This node was removed from cluster {} and is listed again; rejoining with an empty Raft log",
                        identity.cluster());
                become(Identity.fresh(identity.nodeId()));
            }
        }
    }

    private void start() throws IOException {
        node = RatisLoader.call(() -> new RaftNode(
                settings, identity, replica, () -> settings.snapshots().compression(), snapshots));
        if (closed) {
            closeServer();
            return;
        }
        if (!reason.isEmpty() && (offered || discovery == null)) {
            LOG.info("Raft server restarted");
        }
        reason = "";
        upkeep.begin();
        node.locate(settings.membership().peers());
        if (discovery == null && !node.members().isEmpty()) {
            membership.compare(node);
        }
    }

    /** The server has closed itself: a pause of the JVM, a failure of the disk, an end by the leader. */
    private void fallen() throws IOException {
        RaftNode fallen = node;
        closeServer();
        String why =
                fallen.failure() == null ? "the Raft server shut down unexpectedly; restarting it" : fallen.failure();
        if (fallen.isExpelled() && discovery != null) {
            LOG.info("This node lost its vote or its membership while it was unreachable; rejoining");
            return;
        }
        if (fallen.isExpelled()) {
            gate.expelled();
            why = REMOVED;
        }
        if (replica.broken() != null) {
            why = replica.broken();
        }
        throw new IOException(why);
    }

    private void run() throws IOException {
        node.locate(settings.membership().peers());
        boolean removed = discovery == null && node.own().isEmpty() && identity.isFounder();
        if (removed && !node.isMember()
                || gate.isRemovedAfterAll(identity, settings, network.network(), node.leader() != 0)) {
            gate.expelled();
            closeServer();
            throw new IOException(REMOVED);
        }
        String now = removed ? REMOVED : "";
        if (!now.equals(reason)) {
            LOG.info("Cluster {}", removed ? "continues without this node: " + REMOVED : "is up again on this node");
            reason = now;
        }
        attempts.works();
        if (node.own().isPresent() && !identity.isFounder()) {
            remember();
        }
        membership.step(node, network.network(), identity);
        if (!offered) {
            offer();
        }
        upkeep.step(node, settings.snapshots());
    }

    /** This disk has been added: from now on it never asks to be added again. */
    private void remember() {
        Identity added = identity.asMember();
        try {
            new IdentityFile(settings.storage()).store(added);
            identity = added;
            LOG.info("Node {} is a member of cluster {}", identity.nodeId(), identity.cluster());
        } catch (IOException e) {
            LOG.warn("Failed to persist the node identity: {}", e.getMessage());
        }
    }

    private void offer() {
        if (node.own().isEmpty() || !node.isStable() || node.hasOutdatedRole()) {
            return;
        }
        if (catchUp == null || catchUp.isCompletedExceptionally()) {
            catchUp = readIndex.reach(settings.submit().timeout());
        } else if (catchUp.isDone()) {
            offered = true;
            long leader = node.leader();
            LOG.info(
                    "Node {} has caught up; {}",
                    identity.nodeId(),
                    leader == 0 ? "a leader election is in progress" : "leader is node " + leader);
            withdraw = services.offer(
                    new RaftCommandLog(submitter, this::barrier, this::status, this::stepDown, this::inUse));
        }
    }

    // ---- what the log does

    private void inUse() {
        ready.complete(null);
    }

    private CompletionStage<Void> barrier() {
        return readIndex.reach(settings.submit().timeout());
    }

    private CompletionStage<Void> stepDown() {
        RaftNode current = node;
        return current == null ? CompletableFuture.completedFuture(null) : current.giveLeadershipAway();
    }

    /** The status; any thread. */
    public LogStatus status() {
        RaftNode current = node;
        Identity now = identity;
        if (current != null && current.isAlive()) {
            return StatusReader.read(current, replica, List.of(submitter::figures, membership::figures), reason);
        }
        String state = now != null && now.cluster() == null ? "forming" : "down";
        return new LogStatus(
                now == null ? "" : now.clusterText(), state, reason, 0, 0, -1, List.of(), Map.of(), Map.of());
    }

    private Map<String, Function<PeerNetwork.Question, CompletionStage<byte[]>>> answerers() {
        return Map.of(
                Greeting.SUBJECT,
                question -> CompletableFuture.completedFuture(greeting()),
                Change.SUBJECT,
                question -> CompletableFuture.completedFuture(membership.answer(question)),
                Membership.RESIGN,
                question -> CompletableFuture.completedFuture(membership.answerResign(question)),
                PeerNetworkFactory.DISCOVERY,
                question -> CompletableFuture.completedFuture(announcement(question)),
                Submitter.SUBJECT,
                question -> submitter.propose(question),
                Submitter.RELAY,
                question -> submitter.relay(question));
    }

    private byte[] announcement(PeerNetwork.Question question) {
        Discovery current = discovery;
        return current == null ? new byte[0] : current.answer(question.bytes());
    }

    private byte[] greeting() {
        Identity now = identity;
        if (now == null) {
            throw new IllegalStateException("the node is still starting");
        }
        RaftNode current = node;
        List<String> members = current == null || !current.isLeader()
                ? List.of()
                : current.members().stream().map(RaftNode.Peer::id).toList();
        return new Greeting(
                        now,
                        settings.membership().peers().toString(),
                        Math.max(replica.level(), replica.lowestLevel()),
                        members)
                .toBytes();
    }

    // ---- settings

    /** Takes other settings into use: at once, by another Raft server, or by a change of members. */
    public void update(RaftSettings wanted) {
        main.execute(() -> {
            RaftSettings before = settings;
            if (wanted.discovery() == null || !before.storage().equals(wanted.storage())) {
                closeDiscovery();
            }
            settings = discovery == null ? wanted : discovery.complete(wanted);
            network.update(settings, identity == null ? "" : identity.clusterText());
            Path storage = before.storage();
            if (!storage.equals(wanted.storage())) {
                LOG.warn(
                        "Raft storage.dir changed from {} to {}; this node rejoins the cluster from the new directory",
                        storage,
                        wanted.storage());
                identity = null;
            }
            if (node != null && (!before.raft().equals(wanted.raft()) || identity == null)) {
                LOG.info("Restarting the Raft server to apply changed settings");
                closeServer();
            }
            if (before.discovery() == null && wanted.discovery() == null) {
                membership.difference(
                        before.membership().peers(), wanted.membership().peers());
            }
            attempts.succeeded();
        });
    }

    private void closeServer() {
        RaftNode last = node;
        node = null;
        catchUp = null;
        if (last != null) {
            try {
                RatisLoader.call(() -> {
                    last.close();
                    return null;
                });
            } catch (IOException e) {
                LOG.warn("Raft server did not shut down cleanly: {}", e.getMessage());
            }
        }
    }

    /** Takes leave: first the log, while everything still works, then the server, then the network. */
    @Override
    public void close() {
        closed = true;
        Threads.end(main);
        withdraw.run();
        resign();
        closeDiscovery();
        submitter.close();
        waiting.shutdownNow();
        closeServer();
        Threads.end(snapshots);
        replica.end();
        network.close();
        ready.completeExceptionally(new IllegalStateException("the cluster plug-in is stopping"));
    }

    private void resign() {
        try {
            if (node != null && network.network() != null) {
                membership.resign(node, network.network());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Copies a snapshot of now to a file. Any thread. */
    CompletionStage<String> backUp(Path target) {
        return requests.backUp(target);
    }
}
