package org.rmqtt.simulator.world;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.CommandLog.Failure;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.api.journal.TimedStore;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandCodec;

/**
 * Stands for Raft: one committed sequence of entries, a leader that needs a majority, elections, followers that lag or install a
 * snapshot, and submits whose outcome is unknown. It stores nothing, but waits for each node's {@link SimVolume}.
 */
public final class SimLog {
    private static final long TICK_MILLIS = 100;
    private static final long LEASE_MILLIS = 1500;
    private static final long REPLY_MILLIS = 3000;
    private static final long SUBMIT_MILLIS = 10_000;
    private static final int SNAPSHOT_LAG = 10;

    /** The id of the log server that belongs to no node. */
    private static final long EXTERNAL = 0;

    private final Scheduler scheduler;
    private final Dice dice;
    private final SimNetwork network;
    private final List<Long> members;
    private List<Long> voters;

    /** Nodes that an operator has removed from the cluster. */
    private final Set<Long> removed = new TreeSet<>();

    private final List<Batch> committed = new ArrayList<>();

    /** Entries that the leader has appended; the next leader commits some of them. */
    private final List<Batch> uncommitted = new ArrayList<>();

    private final Map<Long, Server> servers = new TreeMap<>();

    private final Map<Long, SimVolume> volumes = new TreeMap<>();
    /** Applies everything at once; snapshots come from here. */
    private final StateReplica reference;

    private final List<Consumer<Command>> listeners = new ArrayList<>();
    private Server leader;
    private long term;

    private record Submit(byte[] command, Consumer<Failure> onFailure, long millis) {}

    private static final class Batch {
        final List<Submit> submits;
        long takenMillis;
        int index = Integer.MAX_VALUE;

        Batch(List<Submit> submits) {
            this.submits = submits;
        }
    }

    SimLog(Scheduler scheduler, SimNetwork network, List<Long> members) {
        this.scheduler = scheduler;
        this.dice = scheduler.dice().split();
        this.network = network;
        this.members = members;
        this.voters = members;
        this.reference = new StateReplica(new SimProcess(scheduler, "log", 0));
        tick();
    }

    /** Tells a listener of each command when it is committed, before any node has applied it. */
    public void onCommit(Consumer<Command> listener) {
        listeners.add(listener);
    }

    /** The state after all committed commands. */
    public StateReplica state() {
        return reference;
    }

    /** While it is held, the running log server of a node sends no commands to the leader. */
    public void setHeld(long nodeId, boolean isHeld) {
        servers.get(nodeId).isHeld = isHeld;
    }

    /** While they are held, the running log server of a node completes no barriers. */
    public void setBarriersHeld(long nodeId, boolean areHeld) {
        servers.get(nodeId).areBarriersHeld = areHeld;
    }

    /**
     * Lets a server outside the nodes lead. It needs no quorum, sends no snapshots and declares no node down, so that a script decides
     * what happens. Called before the nodes start.
     */
    public void useExternalLeader() {
        voters = List.of(EXTERNAL);
        SimProcess process = new SimProcess(scheduler, "leader", 0);
        elect(start(EXTERNAL, process, new StateReplica(process), 0, log -> {}));
    }

    private boolean hasExternalLeader() {
        return voters.contains(EXTERNAL);
    }

    /** Cuts a node off from the external leader; returns what heals that. */
    public Runnable disconnect(long nodeId) {
        List<Runnable> cuts = List.of(network.cutLog(EXTERNAL, nodeId), network.cutLog(nodeId, EXTERNAL));
        return () -> cuts.forEach(Runnable::run);
    }

    /** The external leader commits a command that no node has submitted. A {@linkplain #onCommit listener} may call this. */
    public void append(Command command) {
        byte[] bytes = CommandCodec.encode(new CommandCodec.Entry(command, 0, 0));
        Batch batch = new Batch(List.of(new Submit(bytes, failure -> {}, scheduler.millis())));
        batch.takenMillis = leader.machine.stampMillis();
        uncommitted.add(batch);
        commit();
    }

    /** Lets only the first nodes vote. Called before the nodes start. */
    public void limitVoters(int count) {
        voters = members.subList(0, count);
    }

    /** Removes a node from the configuration, unless that has no quorum or fewer than two nodes would remain. */
    public void removeMember(long nodeId) {
        if (hasQuorum() && members.size() - removed.size() > 2) {
            commit();
            removed.add(nodeId);
        }
    }

    /** Makes some nodes the only members. */
    public void setMembers(Long... nodeIds) {
        commit();
        removed.addAll(members);
        List.of(nodeIds).forEach(this::addMember);
    }

    /** Adds a node that was removed. */
    public void addMember(long nodeId) {
        if (removed.remove(nodeId)) {
            servers.values().forEach(server -> server.heardFrom.put(nodeId, scheduler.millis()));
        }
    }

    /** Whether a node's log server follows a leader that can commit. */
    public boolean isInContact(long nodeId) {
        return hasQuorum()
                && isDurable(leader, SimVolume::isHealthy)
                && volume(nodeId).isHealthy()
                && servers.containsKey(nodeId)
                && talk(leader, servers.get(nodeId));
    }

    /** Whether a node still waits for the outcome of commands that it has sent to a leader more than so long ago. */
    public boolean hasUnansweredProposal(long nodeId, long millis) {
        Server server = servers.get(nodeId);
        return server != null && server.inFlight != null && scheduler.millis() - server.sentMillis > millis;
    }

    /** The volume of a node's log. */
    public SimVolume volume(long nodeId) {
        return volumes.computeIfAbsent(nodeId, id -> new SimVolume(scheduler));
    }

    /** As in Ratis, a commit or an election needs the disk of the leader, and those of a majority. */
    private boolean isDurable(Server head, Predicate<SimVolume> isReady) {
        return isReady.test(volume(head.id))
                && isMajority(server -> talk(head, server) && isReady.test(volume(server.id)));
    }

    private static boolean hasSynced(SimVolume volume) {
        return volume.hasSynced(TICK_MILLIS);
    }

    /** Whether the running log server of a node stands for no election. */
    public boolean isAbstaining(long nodeId) {
        return servers.get(nodeId).isAbstaining;
    }

    /** The node that leads, or 0. */
    public long leader() {
        return leader == null ? 0 : leader.id;
    }

    /**
     * Starts the log server of a node.
     *
     * @param applied how many entries its state machine has applied
     * @param caughtUp runs when the server has applied everything
     */
    Server start(long id, SimProcess process, StateMachine machine, int applied, Consumer<CommandLog> caughtUp) {
        Server server = new Server(id, process, machine, applied);
        servers.put(id, server);
        server.barrier().thenRun(() -> caughtUp.accept(server));
        return server;
    }

    private boolean talk(Server one, Server other) {
        return one.isUp()
                && other.isUp()
                && !removed.contains(one.id)
                && !removed.contains(other.id)
                && network.isLogOpen(one.id, other.id)
                && network.isLogOpen(other.id, one.id);
    }

    private boolean isMajority(Predicate<Server> which) {
        return servers.values().stream()
                                .filter(server -> voters.contains(server.id) && !removed.contains(server.id))
                                .filter(which)
                                .count()
                        * 2
                > voters.stream().filter(id -> !removed.contains(id)).count();
    }

    private boolean hasQuorum() {
        return leader != null && isMajority(server -> talk(leader, server));
    }

    private void tick() {
        long now = scheduler.millis();
        if (leader != null) {
            commit();
            servers.values().stream().filter(server -> talk(leader, server)).forEach(Server::hearLeader);
        }
        for (Server server : List.copyOf(servers.values())) {
            if (server.isUp()) {
                server.tick(now);
            }
        }
        scheduler.afterMillis(TICK_MILLIS, this::tick);
    }

    private void elect(Server winner) {
        term++;
        leader = winner;
        winner.leadsSince = scheduler.millis();
        members.forEach(id -> winner.heardFrom.put(id, scheduler.millis()));
        uncommitted
                .subList(dice.below(uncommitted.size() + 1), uncommitted.size())
                .clear();
        commit();
        servers.values().stream().filter(server -> talk(winner, server)).forEach(Server::hearLeader);
    }

    private void commit() {
        if (uncommitted.isEmpty() || !hasQuorum() || !isDurable(leader, SimLog::hasSynced)) {
            return;
        }
        List<Batch> batches = List.copyOf(uncommitted);
        uncommitted.clear();
        for (Batch batch : batches) {
            batch.index = committed.size();
            committed.add(batch);
            apply(batch, reference);
            batch.submits.forEach(submit -> tellListeners(submit.command()));
        }
        int size = committed.size();
        Server sender = leader;
        for (Server server : servers.values()) {
            scheduler.after(server == sender ? 0 : network.latency(), () -> {
                if (talk(sender, server)) {
                    server.learn(size);
                }
            });
        }
    }

    private void tellListeners(byte[] bytes) {
        try {
            Command command = CommandCodec.decode(bytes).command();
            listeners.forEach(listener -> listener.accept(command));
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("a node has submitted a command that cannot be decoded", e);
        }
    }

    private static void apply(Batch batch, StateMachine machine) {
        batch.submits.forEach(submit -> machine.apply(submit.command(), batch.takenMillis));
        machine.entryApplied();
    }

    /** The log server in one process. */
    final class Server implements CommandLog, TimedStore {
        private final long id;
        private final SimProcess process;
        private final StateMachine machine;
        private final SimExecutor applier;
        private final Deque<Submit> outbox = new ArrayDeque<>();
        private final List<CompletableFuture<Void>> barriers = new ArrayList<>();
        private final Map<Long, Long> heardFrom = new TreeMap<>();
        private final CompletableFuture<Void> inUse = new CompletableFuture<>();
        private Server knownLeader;
        private long heardLeaderMillis;
        private long electionMillis = dice.between(500, 2000);
        private long leadsSince = -1;

        /** How many entries the applier has been given, and how many it has applied. */
        private int known;

        private int applied;
        private Batch inFlight;
        private long sentMillis;
        private boolean isStopped;
        private boolean isAbstaining;
        private boolean isHeld;
        private boolean areBarriersHeld;
        private boolean isApplying;

        Server(long id, SimProcess process, StateMachine machine, int applied) {
            this.id = id;
            this.process = process;
            this.machine = machine;
            this.applier = process.newThread("applier");
            this.known = applied;
            this.applied = applied;
            this.heardLeaderMillis = scheduler.millis() - electionMillis / 2;
        }

        private boolean isUp() {
            return !isStopped && process.isRunning();
        }

        /** Whether the applier is blocked inside an entry; it cannot continue before whoever asks has returned. */
        boolean isApplying() {
            return isApplying;
        }

        SimExecutor applier() {
            return applier;
        }

        CompletableFuture<Void> whenInUse() {
            return inUse;
        }

        /** Stops the server; returns how many entries have been applied. */
        int stop() {
            isStopped = true;
            servers.remove(id, this);
            if (process.isAlive()) {
                giveUp();
                while (!outbox.isEmpty()) {
                    fail(outbox.remove(), Failure.UNAVAILABLE);
                }
            }
            return applied;
        }

        private void fail(Submit submit, Failure failure) {
            applier.execute(() -> submit.onFailure().accept(failure));
        }

        private void giveUp() {
            if (inFlight != null) {
                inFlight.submits.forEach(submit -> fail(submit, Failure.UNKNOWN));
                inFlight = null;
            }
        }

        private void hearLeader() {
            knownLeader = leader;
            heardLeaderMillis = scheduler.millis();
            leadsSince = this == leader ? leadsSince : -1;
            leader.heardFrom.put(id, scheduler.millis());
            learn(committed.size());
            if (hasQuorum() && known == committed.size() && !areBarriersHeld) {
                barriers.forEach(barrier -> applier.execute(() -> barrier.complete(null)));
                barriers.clear();
            }
        }

        private boolean missesLeader(long now) {
            return leadsSince < 0 && now - heardLeaderMillis > electionMillis;
        }

        private void tick(long now) {
            if (leadsSince >= 0
                    && !isMajority(other -> other == this || now - heardFrom.get(other.id) <= LEASE_MILLIS)) {
                leadsSince = -1;
                knownLeader = null;
                leader = leader == this ? null : leader;
            }
            if (missesLeader(now)) {
                knownLeader = null;
                if (voters.contains(id)
                        && !isAbstaining
                        && isDurable(this, SimLog::hasSynced)
                        && isMajority(other -> talk(this, other) && other.missesLeader(now))) {
                    elect(this);
                }
            }
            if (inFlight != null && now - sentMillis > REPLY_MILLIS) {
                giveUp();
            }
            while (!outbox.isEmpty() && now - outbox.peek().millis() > SUBMIT_MILLIS) {
                fail(outbox.remove(), Failure.UNAVAILABLE);
            }
            send();
        }

        private void send() {
            Server target = isHeld ? null : knownLeader;
            if (inFlight != null || outbox.isEmpty() || target == null || target.isStopped || isStopped) {
                return;
            }
            Batch batch = new Batch(List.copyOf(outbox));
            outbox.clear();
            inFlight = batch;
            sentMillis = scheduler.millis();
            scheduler.after(network.latency(), () -> {
                if (target == leader && !removed.contains(id) && network.isLogOpen(id, target.id) && target.isUp()) {
                    batch.takenMillis = target.machine.stampMillis();
                    uncommitted.add(batch);
                    scheduler.after(2 * network.latency() + Scheduler.MILLIS, SimLog.this::commit);
                }
            });
        }

        private void learn(int size) {
            if (!hasSynced(volume(id))) {
                return;
            }
            if (size - known > SNAPSHOT_LAG && size == committed.size() && !hasExternalLeader() && dice.oneIn(2)) {
                installSnapshot(size);
            }
            for (; known < size; known++) {
                Batch batch = committed.get(known);
                applier.execute(() -> {
                    if (!isStopped) {
                        applied++;
                        isApplying = true;
                        apply(batch, machine);
                        isApplying = false;
                    }
                });
            }
            if (inFlight != null && inFlight.index < known) {
                inFlight = null;
                send();
            }
        }

        private void installSnapshot(int size) {
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            try (StateMachine.Image image = reference.capture()) {
                image.writeTo(snapshot);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            known = size;
            applier.execute(() -> {
                try {
                    if (!isStopped) {
                        applied = size;
                        machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }

        @Override
        public void submit(byte[] command, Consumer<Failure> onFailure) {
            Submit submit = new Submit(command, onFailure, scheduler.millis());
            if (isStopped) {
                fail(submit, Failure.UNAVAILABLE);
            } else {
                outbox.add(submit);
                send();
            }
        }

        @Override
        public CompletionStage<Void> barrier() {
            barriers.add(new CompletableFuture<>());
            return barriers.get(barriers.size() - 1);
        }

        @Override
        public LogStatus status() {
            long now = scheduler.millis();
            Map<Long, Long> silent = new HashMap<>();
            if (leadsSince >= 0) {
                heardFrom.forEach((node, millis) -> silent.put(node, now - millis));
                silent.remove(id);
                removed.forEach(silent::remove);
            }
            return new LogStatus(
                    "simulated",
                    leadsSince >= 0 ? "leader" : "follower",
                    "",
                    knownLeader == null ? 0 : knownLeader.id,
                    term,
                    leadsSince < 0 ? -1 : now - leadsSince,
                    members.stream()
                            .filter(member -> !removed.contains(member))
                            .map(member ->
                                    new LogStatus.Member(member, "", hasExternalLeader() || voters.contains(member)))
                            .toList(),
                    silent,
                    Map.of());
        }

        @Override
        public String location() {
            return "simulated-raft/";
        }

        @Override
        public long latencyMillis() {
            return volume(id).latencyMillis();
        }

        @Override
        public void probe() {
            // the latency is always up to date
        }

        @Override
        public void inUse() {
            inUse.complete(null);
        }

        @Override
        public void setAbstaining(boolean isAbstaining) {
            this.isAbstaining = isAbstaining;
        }

        @Override
        public CompletionStage<Void> stepDown() {
            CompletableFuture<Void> done = new CompletableFuture<>();
            scheduler.after(4 * network.latency(), () -> {
                List<Server> others = servers.values().stream()
                        .filter(other -> voters.contains(other.id) && !other.isAbstaining)
                        .filter(other -> other != this && talk(this, other) && isDurable(other, SimLog::hasSynced))
                        .toList();
                if (leader == this && !others.isEmpty()) {
                    commit();
                    elect(dice.pick(others));
                }
                applier.execute(() -> done.complete(null));
            });
            return done;
        }
    }
}
