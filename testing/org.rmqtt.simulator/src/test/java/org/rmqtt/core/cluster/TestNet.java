package org.rmqtt.core.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.api.cluster.PeerListener;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.peer.PeerHub;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandCodec;

/** A scripted log and network: a test decides when the commands of a node are committed, and which nodes reach each other. */
final class TestNet {
    private final Scheduler scheduler;
    private final Map<Long, Place> places = new TreeMap<>();
    private final SimExecutor applier;

    /** All committed commands. */
    private final List<byte[]> log = new ArrayList<>();

    /** Has applied all of them. */
    final StateReplica committed;

    private UnaryOperator<Command> leader = command -> null;
    private UnaryOperator<Command> follower = command -> null;

    /** One process of a node. */
    static final class Place {
        final TestNode node;

        /** The nodes that this one cannot send to. */
        final Set<Long> unreachable = new HashSet<>();

        /** What its log answers to a barrier. */
        CompletableFuture<Void> caughtUp = CompletableFuture.completedFuture(null);

        /** It applies no command, and its own are lost. */
        boolean isDead;

        /** It applies commands later. */
        private boolean isLagging;

        /** Its commands that are to be committed later; null if they are committed at once. */
        private List<byte[]> held;

        private Place(TestNode node) {
            this.node = node;
        }
    }

    TestNet(Scheduler scheduler, SimProcess process) {
        this.scheduler = scheduler;
        applier = process.newThread("applier");
        committed = new StateReplica(process);
    }

    /** Gives a node its network. A process that replaces a killed one is cut off until it is revived. */
    void add(TestNode node) {
        Place place = new Place(node);
        Place before = places.put(node.id, place);
        if (before != null) {
            place.isDead = before.isDead;
            place.unreachable.addAll(before.unreachable);
        }
        node.cluster.setNetwork(new Network(place));
    }

    Place place(long id) {
        return places.get(id);
    }

    /** Gives a node its log, so that it begins to join. */
    void connect(long id) {
        place(id).node.cluster.setLog(new Log(place(id)));
    }

    // ---- the log

    /** Sets what is committed right before a command; null for nothing. */
    void before(UnaryOperator<Command> newLeader) {
        leader = newLeader;
    }

    /** Sets what is committed right behind a command, and behind that, before any node does anything else. */
    void behind(UnaryOperator<Command> newFollower) {
        follower = newFollower;
    }

    /** Holds back the commands of a node. */
    void hold(long nodeId) {
        place(nodeId).held = new ArrayList<>();
    }

    /** Commits the commands that were held back. */
    void release(long nodeId) {
        List<byte[]> waiting = place(nodeId).held;
        place(nodeId).held = null;
        waiting.forEach(this::commit);
    }

    void commit(Command command) {
        commit(entry(command));
    }

    private void commit(byte[] command) {
        applier.execute(() -> apply(command));
    }

    private static byte[] entry(Command command) {
        return CommandCodec.encode(new CommandCodec.Entry(command, 0, 0));
    }

    private void apply(byte[] bytes) {
        List<byte[]> commands = new ArrayList<>(List.of(bytes));
        try {
            Command command = CommandCodec.decode(bytes).command();
            Optional.ofNullable(leader.apply(command)).ifPresent(first -> commands.add(0, entry(first)));
            for (Command next = follower.apply(command); next != null; next = follower.apply(next)) {
                commands.add(entry(next));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
        log.addAll(commands);
        commands.forEach(command -> committed.apply(command, 0));
        for (Place place : places.values()) {
            if (!place.isDead && !place.isLagging) {
                applyMissed(place.node.id, log.size());
            }
        }
    }

    /** A node applies some of the commands that it has missed. */
    void applyMissed(long nodeId, int most) {
        StateReplica replica = place(nodeId).node.cluster.replica;
        int from = (int) replica.applied();
        List.copyOf(log.subList(from, Math.min(log.size(), from + most))).forEach(command -> replica.apply(command, 0));
        replica.entryApplied();
    }

    /** Returns when what was submitted has been applied. */
    void awaitApplied() {
        onApplier(() -> {});
    }

    /** Runs an action between two commands. */
    void onApplier(Runnable action) {
        TestScheduler.await(scheduler, CompletableFuture.runAsync(action, applier));
    }

    // ---- faults

    /** Cuts a node off from the log and from all other nodes, and nobody is told. Its process keeps running. */
    void kill(long nodeId) {
        place(nodeId).isDead = true;
        places.values().forEach(place -> place.unreachable.add(nodeId));
        place(nodeId).unreachable.addAll(places.keySet());
    }

    /** Reconnects a node that was {@linkplain #kill cut off}; it applies the first command that it has missed. */
    void beginToRevive(long nodeId) {
        places.forEach((id, other) -> {
            if (!other.isDead || id == nodeId) {
                other.unreachable.remove(nodeId);
                place(nodeId).unreachable.remove(id);
            }
        });
        onApplier(() -> applyMissed(nodeId, 1));
    }

    /** Reconnects a node that was cut off; it applies all commands that it has missed. */
    void revive(long nodeId) {
        beginToRevive(nodeId);
        onApplier(() -> {
            place(nodeId).isDead = false;
            applyMissed(nodeId, log.size());
        });
    }

    /** What a node sends to another one is lost, and neither is told. */
    void mute(long from, long to) {
        place(from).unreachable.add(to);
    }

    /** Two nodes lose their connections to each other, and are told. */
    void cut(long one, long other) {
        for (long node : List.of(one, other)) {
            long peer = one + other - node;
            mute(node, peer);
            place(node).node.cluster.hub.onLost(peer, 0, "cut");
        }
    }

    /** Two nodes open new connections to each other. */
    void reconnect(long one, long other) {
        place(one).unreachable.remove(other);
        place(other).unreachable.remove(one);
        for (int lane : List.of(0, PeerHub.COPY_LANES, PeerHub.CONTENT_LANES)) {
            place(one).node.cluster.hub.onReady(other, lane, true);
            place(other).node.cluster.hub.onReady(one, lane, true);
        }
    }

    /** A node's log stops; its lanes go on. */
    void lag(long nodeId) {
        hold(nodeId);
        place(nodeId).isLagging = true;
    }

    /** Pauses the process of a node; what others send waits for it. */
    void pause(long nodeId) {
        lag(nodeId);
        place(nodeId).node.process.setPaused(true);
    }

    /**
     * Resumes a paused node.
     *
     * @param readsFirst whether it reads what others have sent before it applies what it has missed
     */
    void resume(long nodeId, boolean readsFirst) {
        Place place = place(nodeId);
        if (readsFirst) {
            place.node.process.setPaused(false);
            place.node.settle();
        }
        onApplier(() -> {
            place.node.process.setPaused(false);
            applyMissed(nodeId, log.size());
            place.isLagging = false;
        });
        release(nodeId);
    }

    private final class Log implements CommandLog {
        private final Place place;

        Log(Place place) {
            this.place = place;
        }

        @Override
        public void submit(byte[] command, Consumer<Failure> onFailure) {
            if (place.isDead) {
                return;
            }
            if (place.held == null) {
                commit(command);
            } else {
                place.held.add(command);
            }
        }

        @Override
        public CompletionStage<Void> barrier() {
            return place.caughtUp;
        }

        /** No node leads, so only a test declares nodes down. */
        @Override
        public LogStatus status() {
            return new LogStatus("c", "follower", "", 9, 1, -1, List.of(), Map.of(), Map.of());
        }

        @Override
        public void inUse() {
            // no test waits for readiness
        }

        @Override
        public CompletionStage<Void> stepDown() {
            return CompletableFuture.completedFuture(null);
        }
    }

    private final class Network implements PeerNetwork {
        private final Place place;

        Network(Place place) {
            this.place = place;
        }

        @Override
        public void listen(PeerListener listener) {
            // frames are handed to the hub directly
        }

        @Override
        public Collection<Long> peers() {
            return places.keySet();
        }

        private Optional<PeerHub> hubOf(long nodeId) {
            return place.unreachable.contains(nodeId) ? Optional.empty() : Optional.of(place(nodeId).node.cluster.hub);
        }

        @Override
        public boolean send(long nodeId, int lane, byte[] frame) {
            hubOf(nodeId).ifPresent(hub -> hub.onFrame(place.node.id, lane, frame));
            return true;
        }

        @Override
        public boolean reply(long nodeId, int lane, byte[] frame) {
            hubOf(nodeId).ifPresent(hub -> hub.onReply(place.node.id, lane, frame));
            return true;
        }

        @Override
        public void reconnect(long nodeId) {
            // only a test opens connections
        }

        @Override
        public CompletionStage<byte[]> ask(long nodeId, String subject, byte[] question) {
            return CompletableFuture.failedFuture(new UnsupportedOperationException(subject));
        }

        @Override
        public void answerLater(String subject, Function<Question, CompletionStage<byte[]>> answerer) {
            // no test asks
        }
    }
}
