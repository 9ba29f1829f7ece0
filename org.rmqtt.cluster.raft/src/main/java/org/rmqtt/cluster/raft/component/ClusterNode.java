package org.rmqtt.cluster.raft.component;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.cluster.PeerNetworkFactory;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.cluster.raft.component.ServerState.CatchingUp;
import org.rmqtt.cluster.raft.component.ServerState.Closed;
import org.rmqtt.cluster.raft.component.ServerState.Damaged;
import org.rmqtt.cluster.raft.component.ServerState.HandingOver;
import org.rmqtt.cluster.raft.component.ServerState.Loaded;
import org.rmqtt.cluster.raft.component.ServerState.Running;
import org.rmqtt.cluster.raft.component.ServerState.Serving;
import org.rmqtt.cluster.raft.component.ServerState.Stopped;
import org.rmqtt.cluster.raft.component.ServerState.Unloaded;
import org.rmqtt.cluster.raft.discovery.Discovery;
import org.rmqtt.cluster.raft.disk.DamagedStorageException;
import org.rmqtt.cluster.raft.formation.Greeting;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.cluster.raft.formation.IdentityFile;
import org.rmqtt.cluster.raft.health.HealthWatch;
import org.rmqtt.cluster.raft.membership.Change;
import org.rmqtt.cluster.raft.membership.Membership;
import org.rmqtt.cluster.raft.server.Causes;
import org.rmqtt.cluster.raft.server.EarlyElection;
import org.rmqtt.cluster.raft.server.GroupFolder;
import org.rmqtt.cluster.raft.server.RaftNode;
import org.rmqtt.cluster.raft.server.RatisLoader;
import org.rmqtt.cluster.raft.server.ReadIndex;
import org.rmqtt.cluster.raft.server.Replica;
import org.rmqtt.cluster.raft.server.StatusReader;
import org.rmqtt.cluster.raft.server.StorageMove;
import org.rmqtt.cluster.raft.server.Submitter;
import org.rmqtt.cluster.raft.server.Threads;
import org.rmqtt.cluster.raft.settings.RaftSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node in its Raft cluster. One thread repeatedly takes the next step that its {@link ServerState} and the settings call for, and
 * so also repairs failures.
 */
public final class ClusterNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);
    private static final long HAND_OVER_SECONDS = 5;
    private static final long TERMINATION_SECONDS = 3;
    private static final long STEP_MILLIS = 50;

    /** Nodes that are started together have found each other by then. */
    private static final long FORMATION_GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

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
    private final long startNanos = System.nanoTime();
    private final Upkeep upkeep = new Upkeep();
    private final Attempts attempts = new Attempts(System::nanoTime);

    private final RestartTurn turn = new RestartTurn();
    private final LongAdder starts = new LongAdder();
    private final QuorumWatch quorum = new QuorumWatch();
    private final DuplicateGuard duplicate = new DuplicateGuard(System::nanoTime);
    /** The wanted settings, with the storage directory that has the files; a running server may still have earlier ones. */
    private volatile RaftSettings settings;
    /** Differs from that of the settings until the files have been moved. */
    private volatile Path wantedStorage;
    /** Changed only by {@link #transition}. */
    private volatile ServerState state = new Unloaded();

    private volatile Trouble trouble = Trouble.NONE;
    /** Null with address lists. */
    private volatile Discovery discovery;
    /** Unregisters the log, which outlives restarts of the server. */
    private Optional<Runnable> registration = Optional.empty();

    /** Why the node does not serve; waiting for other nodes is no failure. */
    private record Trouble(String text, boolean isFailure) {
        static final Trouble NONE = new Trouble("", false);
    }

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
        wantedStorage = settings.storage();
        this.services = services;
        network = new NetworkHolder(networks, services, answerers());
        replica = new Replica(machine);
        main = Executors.newSingleThreadScheduledExecutor(Threads.named("rmqtt-raft-main"));
        waiting = Executors.newSingleThreadScheduledExecutor(Threads.named("rmqtt-raft-wait"));
        snapshots = Executors.newSingleThreadExecutor(Threads.named("rmqtt-raft-snapshot"));
        submitter = new Submitter(() -> this.settings.submit(), this::server, replica, network::network);
        readIndex = new ReadIndex(this::server, waiting);
        membership = new Membership(() -> this.settings, this::server, machine::zones);
        health = new HealthWatch(() -> this.settings.health(), exit);
        requests = new OperatorRequests(
                data,
                () -> new OperatorRequests.View(
                        this.settings,
                        identity(),
                        server(),
                        state instanceof Damaged damaged ? damaged.repair() : null),
                this::change,
                machine);
        main.scheduleWithFixedDelay(this::guardedStep, 0, STEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Completes when somebody uses the log; fails when it closes before. */
    public CompletionStage<Void> ready() {
        return ready;
    }

    /** Whether this node has never belonged to a cluster, and the other nodes are late. Any thread. */
    boolean awaitsFirstCluster() {
        return state instanceof Loaded loaded
                && loaded.identity().cluster() == null
                && System.nanoTime() - startNanos > FORMATION_GRACE_NANOS;
    }

    private void transition(ServerState next) {
        if (!state.mayBecome(next)) {
            throw new IllegalStateException("invalid transition of the Raft server from "
                    + state.getClass().getSimpleName() + " to "
                    + next.getClass().getSimpleName());
        }
        state = next;
    }

    private RaftNode server() {
        return state instanceof Running running ? running.server() : null;
    }

    private Identity identity() {
        return state instanceof Loaded loaded ? loaded.identity() : null;
    }

    // ---- the next step

    private void guardedStep() {
        requests.step();
        try {
            if (attempts.isDue()) {
                step();
            }
        } catch (IOException e) {
            fail(e.getMessage(), e);
        } catch (RuntimeException e) {
            fail(Causes.text(e), e);
        } catch (LinkageError | AssertionError e) {
            fail(e.toString(), e);
        }
        health.check(unavailability());
    }

    private String unavailability() {
        if (trouble.isFailure()) {
            return trouble.text();
        }
        return state instanceof Running running && !turn.isHeld() && network.network() != null
                ? quorum.check(running.server(), running.identity(), settings, network.network())
                : "";
    }

    private void fail(String why, Throwable cause) {
        if (!why.equals(trouble.text())) {
            LOG.error("Cluster is down on this node: {}", why);
            LOG.debug("Cause of the cluster failure", cause);
        }
        trouble = new Trouble(why, true);
        turn.release();
        attempts.failed();
    }

    private void step() throws IOException {
        if (state instanceof Unloaded) {
            load();
        }
        requests.restoreAtStart();
        if (duplicate.isFinal()) {
            withdraw();
        }
        moveStorage();
        // new security settings wait for the restart of the server
        if (!(state instanceof Running current)
                || current.server()
                        .settings()
                        .raft()
                        .security()
                        .equals(settings.raft().security())) {
            network.closeIfOutdated(settings);
        }
        network.open(settings, identity().clusterText());
        boolean isDiscovered = settings.discovery() == null || discover();
        if (isDuplicate() || !isDiscovered) {
            return;
        }
        switch (state) {
            case Running running -> step(running);
            case Damaged damaged -> repair(damaged);
            case Stopped stopped when stopped.identity().cluster() == null -> form();
            case Stopped stopped -> {
                Optional<Standing> standing = gate.standing(stopped.identity(), settings, network.network(), replica);
                if (standing.isPresent() && !isDuplicate()) {
                    begin(standing.get());
                }
            }
            case Unloaded _, Closed _ -> {}
        }
    }

    /** Returns whether other nodes keep this process from starting a server. */
    private boolean isDuplicate() {
        duplicate.update(network.handle().duplicateRejection());
        if (duplicate.reason().isEmpty() || state instanceof Running) {
            return false;
        }
        trouble = new Trouble(network.handle().duplicateRejection(), false);
        return true;
    }

    private void withdraw() throws IOException {
        unregister();
        closeServer();
        closeDiscovery();
        network.close();
        throw new IOException(duplicate.reason());
    }

    private void load() throws IOException {
        IdentityFile file = new IdentityFile(settings.storage());
        try {
            transition(new Stopped(file.load(settings.nodeId())));
        } catch (DamagedStorageException e) {
            onDamage(Identity.fresh(settings.nodeId()).in(file.clusters().get(0), Map.of()), e);
        }
    }

    private void onDamage(Identity identity, DamagedStorageException damage) {
        StorageRepair repair = new StorageRepair(damage.getMessage(), settings);
        transition(new Damaged(identity, repair));
        turn.release();
        // no failure yet: health.exit_on_node_unavailable would end each attempt to repair
        trouble = new Trouble(repair.status(), false);
        LOG.warn("{}", repair.status());
    }

    private void repair(Damaged damaged) throws IOException {
        StorageRepair repair = damaged.repair();
        Optional<Identity> successor = repair.step(damaged.identity(), settings, network.network());
        if (successor.isPresent()) {
            LOG.info("Repairing the Raft storage: the other nodes have a quorum; rejoining with an empty Raft log");
            enter(successor.get());
        } else if (repair.isBlocked() && !repair.status().equals(trouble.text())) {
            throw new IOException(repair.status());
        }
    }

    private void step(Running running) throws IOException {
        RaftNode server = running.server();
        if (!server.isAlive() || replica.broken() != null) {
            onFailure(server);
        } else if (running instanceof HandingOver handingOver) {
            if (handingOver.transfer().isDone()) {
                LOG.info("Restarting the Raft server to apply changed settings");
                restart();
            }
        } else if (server.hasOutdatedRole()) {
            LOG.info("Restarting the Raft server, because this node's voting role has changed");
            turn.seize();
            restart();
        } else if (isOutdated(server) && (turn.acquire(server, network.network()) || isUnreachable(running))) {
            turn.seize();
            transition(new HandingOver(running.identity(), server, handOver(server)));
        } else {
            run(running);
        }
    }

    private boolean isOutdated(RaftNode server) {
        return !server.settings().raft().equals(settings.raft()) || isMovingStorage();
    }

    private boolean isMovingStorage() {
        return !wantedStorage.equals(settings.storage());
    }

    /** The files go along, because a {@link RestartTurn} cannot rule out that a majority of the nodes changes its directory at once. */
    private void moveStorage() {
        if (!isMovingStorage() || !(state instanceof Stopped)) {
            return;
        }
        Path from = settings.storage();
        try {
            StorageMove.run(from, wantedStorage);
        } catch (IOException e) {
            LOG.error(
                    "Failed to move the Raft storage to {}: {}. This node continues with {}; correct storage.dir before it restarts",
                    wantedStorage,
                    e.toString(),
                    from);
            wantedStorage = from;
            return;
        }
        settings = settings.withStorage(wantedStorage);
        if (discovery != null) {
            discovery.storageMoved(wantedStorage);
        }
        LOG.info("Moved the Raft storage from {} to {}", from, wantedStorage);
    }

    /** The other nodes already dial the new address, so the quorum gains nothing if this one waits for its turn. */
    private boolean isUnreachable(Running running) {
        Function<RaftSettings, String> address =
                each -> each.membership().peers().addresses().get(each.nodeId());
        return !running.server().settings().raft().bind().equals(settings.raft().bind())
                && !Objects.equals(address.apply(running.server().settings()), address.apply(settings));
    }

    private static CompletableFuture<Void> handOver(RaftNode server) {
        return server.giveLeadershipAway().completeOnTimeout(null, HAND_OVER_SECONDS, TimeUnit.SECONDS);
    }

    private void restart() throws IOException {
        closeServer();
        moveStorage();
        network.closeIfOutdated(settings);
        network.open(settings, identity().clusterText());
        start();
    }

    /** Updates the address lists; returns whether the node has found its cluster. */
    private boolean discover() throws IOException {
        if (discovery == null) {
            discovery = new Discovery(settings.storage(), identity(), Threads.named("rmqtt-raft-dns"));
        }
        Identity found = discovery.step(settings.discovery(), identity(), network.handle(), server());
        if (!found.equals(identity())) {
            enter(found);
        }
        settings = discovery.complete(settings);
        network.update(settings, found.clusterText());
        if (state instanceof Stopped && !discovery.waiting().isEmpty()) {
            trouble = new Trouble(discovery.waiting(), false);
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
        Optional<Identity> found = formation.step(identity(), settings, network.network());
        trouble = new Trouble(formation.waiting(), false);
        if (found.isPresent()) {
            enter(found.get());
        }
    }

    private void enter(Identity found) throws IOException {
        GroupFolder.create(settings.storage(), found);
        become(found);
        LOG.info(
                "Node {} belongs to cluster {}{}",
                found.nodeId(),
                found.cluster(),
                found.isFounder() ? "" : " and is requesting to join");
    }

    private void become(Identity other) throws IOException {
        new IdentityFile(settings.storage()).store(other);
        transition(new Stopped(other));
        network.update(settings, other.clusterText());
        trouble = Trouble.NONE;
        attempts.succeeded();
    }

    /** Creates another cluster on this disk while no server runs: a restore or a recovery. */
    private void change(Identity other, boolean sameLog, OperatorRequests.Work work) throws IOException {
        if (!sameLog) {
            // this node leaves with its clients, and joins the other state in a new incarnation
            unregister();
        }
        closeServer();
        RatisLoader.call(() -> {
            work.run();
            return null;
        });
        if (sameLog) {
            replica.continueAs(other.cluster());
        }
        become(other);
    }

    private void unregister() {
        registration.ifPresent(Runnable::run);
        registration = Optional.empty();
    }

    private void begin(Standing standing) throws IOException {
        switch (standing) {
            case MEMBER, UNKNOWN -> start();
            case REMOVED -> throw new IOException(REMOVED);
            case WELCOME -> {
                LOG.info(
                        "This node was removed from cluster {} and is listed again; rejoining with an empty Raft log",
                        identity().cluster());
                enter(Identity.fresh(identity().nodeId())
                        .in(identity().cluster(), identity().founders()));
            }
        }
    }

    private void start() throws IOException {
        Identity identity = identity();
        RaftNode server;
        try {
            server = RatisLoader.call(() -> new RaftNode(
                    settings,
                    identity,
                    gate.reportedCommit(identity),
                    replica,
                    () -> settings.snapshots().compression(),
                    snapshots));
        } catch (DamagedStorageException e) {
            onDamage(identity, e);
            return;
        }
        if (state instanceof Closed) {
            server.close();
            return;
        }
        starts.increment();
        transition(new CatchingUp(identity, server));
        if (trouble.isFailure()) {
            LOG.info("Raft server restarted");
        }
        trouble = Trouble.NONE;
        upkeep.begin();
        server.locate(settings.membership().peers());
        if (discovery == null && !server.members().isEmpty()) {
            membership.compare(server);
        }
    }

    /** The server has closed itself: a pause of the JVM, a failure of the disk, an end by the leader. */
    private void onFailure(RaftNode server) throws IOException {
        closeServer();
        String why =
                server.failure() == null ? "the Raft server shut down unexpectedly; restarting it" : server.failure();
        if (server.isExpelled() && discovery != null) {
            LOG.info("This node lost its vote or its membership while it was unreachable; rejoining");
            return;
        }
        if (server.isExpelled()) {
            leaveAsRemoved();
            why = REMOVED;
        }
        if (replica.broken() != null) {
            why = replica.broken();
        }
        throw new IOException(why);
    }

    /** The node gets no commands any more, so it must not go on serving clients with its last routing table. */
    private void leaveAsRemoved() {
        gate.expelled();
        unregister();
    }

    private void run(Running running) throws IOException {
        RaftNode server = running.server();
        Identity identity = running.identity();
        server.locate(settings.membership().peers());
        boolean removed = discovery == null && server.own().isEmpty() && identity.isFounder();
        if ((removed && !server.isMember())
                || gate.isRemovedAfterAll(identity, settings, network.network(), server.leader() != 0)) {
            closeServer();
            leaveAsRemoved();
            throw new IOException(REMOVED);
        }
        String foreign = server.leader() == 0 ? network.handle().clusterRejection() : "";
        Trouble now = removed ? new Trouble(REMOVED, true) : new Trouble(foreign, false);
        if (now.isFailure() != trouble.isFailure()) {
            LOG.info("Cluster {}", removed ? "continues without this node: " + REMOVED : "is up again on this node");
        }
        trouble = now;
        attempts.works();
        membership.step(server, network.network(), identity);
        if (running instanceof CatchingUp catchingUp) {
            catchUp(catchingUp);
        }
        if (!isOutdated(server) && (state instanceof Serving || !turn.isHeld())) {
            turn.release();
        }
        upkeep.step(server, settings.snapshots());
    }

    private void catchUp(CatchingUp current) throws IOException {
        RaftNode server = current.server();
        Identity identity = current.identity();
        if (server.own().isEmpty() || !server.isStable() || server.hasOutdatedRole()) {
            return;
        }
        if (!identity.isFounder()) {
            // this disk never asks to be added again
            new IdentityFile(server.settings().storage()).store(identity.asMember());
            transition(new CatchingUp(identity.asMember(), server));
            LOG.info("Node {} is a member of cluster {}", identity.nodeId(), identity.cluster());
        } else if (current.readIndex().isCompletedExceptionally()) {
            transition(new CatchingUp(identity, server, barrier()));
        } else if (current.readIndex().isDone() && !server.isStartingTerm() && mayUseLog(current)) {
            transition(new Serving(identity, server));
            long leader = server.leader();
            LOG.info(
                    "Node {} has caught up; {}",
                    identity.nodeId(),
                    leader == 0 ? "a leader election is in progress" : "leader is node " + leader);
            if (registration.isEmpty()) {
                registration = Optional.of(services.offer(new RaftCommandLog(
                        submitter,
                        this::barrier,
                        this::status,
                        this::stepDown,
                        this::server,
                        () -> ready.complete(null))));
            }
        }
    }

    private boolean mayUseLog(CatchingUp current) throws IOException {
        List<Long> voters = current.server().members().stream()
                .filter(RaftNode.Peer::voting)
                .map(RaftNode.Peer::nodeId)
                .toList();
        try {
            return gate.mayUseLog(current.identity(), settings, network.network(), replica, voters);
        } catch (IOException e) {
            closeServer();
            throw e;
        }
    }

    // ---- the log

    private CompletableFuture<Void> barrier() {
        return readIndex.reach(settings.submit().timeout());
    }

    private CompletionStage<Void> stepDown() {
        return state instanceof Running running
                ? running.server().giveLeadershipAway()
                : CompletableFuture.completedFuture(null);
    }

    /** The status; any thread. */
    public LogStatus status() {
        ServerState now = state;
        if (now instanceof Running running && running.server().isAlive()) {
            return StatusReader.read(
                    running.server(),
                    replica,
                    List.of(
                            submitter::figures,
                            membership::figures,
                            metrics -> metrics.putAll(Map.of(
                                    "restart_pending",
                                    isOutdated(running.server()) ? 1L : 0L,
                                    "server_starts",
                                    starts.sum()))),
                    trouble.text(),
                    turn.isHeld());
        }
        String cluster = now instanceof Loaded loaded ? loaded.identity().clusterText() : "";
        String name = now instanceof Loaded && cluster.isEmpty() ? "forming" : "down";
        return new LogStatus(
                cluster,
                turn.isHeld() ? LogStatus.RESTARTING : name,
                trouble.text(),
                0,
                0,
                -1,
                List.of(),
                Map.of(),
                Map.of());
    }

    private Map<String, Function<PeerNetwork.Question, CompletionStage<byte[]>>> answerers() {
        return Map.of(
                Greeting.SUBJECT,
                question -> CompletableFuture.completedFuture(greeting(question.bytes())),
                Change.SUBJECT,
                question -> CompletableFuture.completedFuture(membership.answer(question)),
                Membership.RESIGN,
                question -> CompletableFuture.completedFuture(membership.answerResign(question)),
                PeerNetworkFactory.DISCOVERY,
                question -> CompletableFuture.completedFuture(announcement(question)),
                RestartTurn.SUBJECT,
                question -> CompletableFuture.completedFuture(turn.answer()),
                EarlyElection.SUBJECT,
                question -> CompletableFuture.completedFuture(EarlyElection.answer(server())),
                Submitter.SUBJECT,
                question -> submitter.propose(question),
                Submitter.RELAY,
                question -> submitter.relay(question));
    }

    private byte[] announcement(PeerNetwork.Question question) {
        Discovery current = discovery;
        return current == null ? new byte[0] : current.answer(question.bytes());
    }

    private byte[] greeting(byte[] question) {
        Identity now = identity();
        if (now == null) {
            throw new IllegalStateException("the node is still starting");
        }
        RaftNode current = server();
        List<String> members = current == null || !current.isLeader()
                ? List.of()
                : current.members().stream().map(RaftNode.Peer::id).toList();
        return new Greeting(
                        now,
                        settings.membership().peers().toString(),
                        Math.max(replica.level(), replica.lowestLevel()),
                        members,
                        reportedCommit(current, question))
                .toBytes();
    }

    /** An empty question only probes the link. */
    private static OptionalLong reportedCommit(RaftNode server, byte[] question) {
        if (server == null || question.length == 0) {
            return OptionalLong.empty();
        }
        Greeting asker = Greeting.of(question);
        return asker.committed().isPresent()
                ? OptionalLong.of(server.committed(asker.identity().peerId()))
                : OptionalLong.empty();
    }

    // ---- settings

    /** Applies other settings: immediately, by a membership change, or by a restart of the server when it is this node's turn. */
    public void update(RaftSettings wanted) {
        main.execute(() -> {
            RaftSettings before = settings;
            if (wanted.discovery() == null) {
                closeDiscovery();
            }
            wantedStorage = wanted.storage();
            if (isMovingStorage() && state instanceof Damaged) {
                LOG.warn(
                        "Leaving the damaged Raft storage in {}; this node rejoins the cluster from {}",
                        before.storage(),
                        wantedStorage);
                closeDiscovery();
                transition(new Unloaded());
            }
            RaftSettings next = state instanceof Unloaded ? wanted : wanted.withStorage(before.storage());
            settings = discovery == null ? next : discovery.complete(next);
            network.update(
                    settings, state instanceof Loaded loaded ? loaded.identity().clusterText() : "");
            if (before.discovery() == null && wanted.discovery() == null) {
                membership.difference(
                        before.membership().peers(), wanted.membership().peers());
            }
            attempts.succeeded();
        });
    }

    private void closeServer() {
        if (state instanceof Running running) {
            transition(new Stopped(running.identity()));
            try {
                RatisLoader.call(() -> {
                    running.server().close();
                    return null;
                });
            } catch (IOException e) {
                LOG.warn("Raft server did not shut down cleanly: {}", e.getMessage());
            }
        }
    }

    /** Unregisters the log while it still works, then closes the server and the network. */
    @Override
    public void close() {
        close(false);
    }

    /** The same; if the process ends, the other node of a pair is left with a quorum. */
    public void close(boolean processEnds) {
        if (state instanceof Closed) {
            return;
        }
        Threads.end(main);
        unregister();
        resign(processEnds);
        closeDiscovery();
        submitter.close();
        waiting.shutdownNow();
        CompletableFuture<Void> terminated = state instanceof Running running
                ? running.server().terminated()
                : CompletableFuture.completedFuture(null);
        closeServer();
        moveStorage();
        transition(new Closed(terminated));
        Threads.end(snapshots);
        replica.end();
        network.close();
        ready.completeExceptionally(new IllegalStateException("the cluster plug-in is stopping"));
    }

    /** After {@link #close}, waits a few seconds for Ratis' threads, which cannot load classes once their bundle is gone. */
    void awaitTermination() {
        if (state instanceof Closed closed) {
            closed.terminated()
                    .completeOnTimeout(null, TERMINATION_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
    }

    private void resign(boolean processEnds) {
        try {
            if (state instanceof Running running && network.network() != null) {
                membership.resign(running.server(), network.network(), processEnds);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The ports of all listed nodes. Raft ports count once this node runs its server, because they are closed until a cluster forms. Any thread. */
    List<PortProbe.Port> ports() {
        RaftSettings now = settings;
        List<PortProbe.Port> ports = new ArrayList<>();
        now.network().peers().addresses().forEach((node, at) -> ports.add(new PortProbe.Port(node, "node", at)));
        if (state instanceof Running) {
            now.membership().peers().addresses().forEach((node, at) -> ports.add(new PortProbe.Port(node, "Raft", at)));
        }
        return ports;
    }

    /** Copies a snapshot of now to a file. Any thread. */
    CompletionStage<String> backUp(Path target) {
        return requests.backUp(target);
    }
}
