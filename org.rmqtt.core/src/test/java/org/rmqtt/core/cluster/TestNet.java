package org.rmqtt.core.cluster;

import static org.rmqtt.test.support.Await.until;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.api.cluster.PeerListener;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.peer.PeerHub;
import org.rmqtt.core.state.Command;
import org.rmqtt.core.state.Command.NodeRef;
import org.rmqtt.core.state.CommandCodec;

/** The log and the network of nodes in one process: a test says when whose commands come, and who hears whom. */
public final class TestNet implements AutoCloseable {

    private final Map<Long, Place> places = new ConcurrentSkipListMap<>();
    private final ExecutorService applier = Executors.newSingleThreadExecutor();

    /** All commands that were ever applied, in order. */
    private final List<byte[]> log = new CopyOnWriteArrayList<>();

    private Function<Command, Command> leader = command -> null;
    private Function<Command, Command> follower = command -> null;

    /** One node, as long as its process lives. */
    static final class Place {
        final long id;
        final Cluster cluster;
        final List<SessionLoop> loops;

        /** The nodes that this one cannot send anything to. */
        final Set<Long> unreachable = ConcurrentHashMap.newKeySet();

        /** When it has applied all that there is. */
        volatile CompletableFuture<Void> caughtUp = CompletableFuture.completedFuture(null);

        /** It hears of no command, and nobody of its. */
        volatile boolean isDead;

        /** It does nothing now, and hears of commands later. */
        volatile boolean isFrozen;

        /** What it has to say later; null if it may speak. */
        private List<byte[]> held;

        Place(long id, Cluster cluster, List<SessionLoop> loops) {
            this.id = id;
            this.cluster = cluster;
            this.loops = loops;
        }

        private boolean hears() {
            return !isDead && !isFrozen;
        }
    }

    /** A node has its log and its network from here; it does not use the log before it {@linkplain #join joins}. */
    public void add(long id, Cluster cluster, List<SessionLoop> loops) {
        Place place = new Place(id, cluster, loops);
        Place before = places.put(id, place);
        if (before != null) {
            // who was killed is not back yet
            place.isDead = before.isDead;
            place.unreachable.addAll(before.unreachable);
        }
        cluster.setNetwork(new Network(place));
    }

    Place place(long id) {
        return places.get(id);
    }

    /** A node becomes a member; returns when it is one. */
    public void join(long id) {
        join(id, ClusterSettings.DEFAULT);
    }

    /** The same with other settings. */
    public void join(long id, ClusterSettings settings) {
        Cluster cluster = place(id).cluster;
        cluster.configure(settings);
        cluster.setLog(new Log(place(id)));
        until("node " + id + " is a member", () -> cluster.member() != null);
    }

    /**
     * The node leaves the cluster; returns when it has.
     *
     * @param ends whether its process is to end
     */
    public void leave(long id, boolean ends) {
        Cluster cluster = place(id).cluster;
        cluster.unsetLog(cluster.log(), ends);
    }

    /** The plug-in of a node goes for an update; gives what brings it back. */
    public Runnable update(long id) {
        Place place = place(id);
        place.cluster.suspendLog(place.cluster.log());
        isolate(id);
        place.cluster.setNetwork(null);
        return () -> {
            place.cluster.setNetwork(new Network(place));
            heal(id);
            place.cluster.setLog(new Log(place));
        };
    }

    /** The present life of a node, or null. */
    public NodeRef ref(long id) {
        return place(id).cluster.member();
    }

    /** From now on each session has copies on two nodes. */
    public void keepCopies() {
        apply(new Command.SetLevel(2));
        apply(new Command.SetLevel(3));
        for (long id : places.keySet()) {
            until("node " + id + " has said what it keeps copies in", () -> store(id) != 0);
        }
    }

    /** What a node keeps copies of inboxes in; 0 if it has not said so. */
    long store(long node) {
        return places.values().iterator().next().cluster.replica.with(state -> state.store(node));
    }

    // ---- the log

    /** What comes right before a command. */
    void before(Function<Command, Command> newLeader) {
        leader = newLeader;
    }

    /** What comes right behind a command, and behind that, before any node does anything else. */
    void behind(Function<Command, Command> newFollower) {
        follower = newFollower;
    }

    /** From now on the commands of a node wait. */
    public synchronized void hold(long nodeId) {
        place(nodeId).held = new ArrayList<>();
    }

    /** They come now. */
    public synchronized void goOn(long nodeId) {
        List<byte[]> waiting = place(nodeId).held;
        place(nodeId).held = null;
        waiting.forEach(this::commit);
    }

    private synchronized void submit(Place from, byte[] command) {
        if (from.isDead) {
            return;
        }
        if (from.held != null) {
            from.held.add(command);
        } else {
            commit(command);
        }
    }

    void commit(byte[] command) {
        applier.execute(() -> apply(command));
    }

    void commit(Command command) {
        commit(entry(command));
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
        for (Place place : places.values()) {
            if (place.hears()) {
                StateReplica replica = place.cluster.replica;
                replica.with(state -> {
                    commands.forEach(command -> replica.apply(command, 0));
                    replica.entryApplied();
                    return null;
                });
            }
        }
    }

    /** Applies a command on all nodes before this returns. */
    public void apply(Command command) {
        commit(command);
        settle();
    }

    /** A node takes in some of the commands that it has missed. */
    void applyMissed(long nodeId, int most) {
        StateReplica replica = place(nodeId).cluster.replica;
        int from = (int) replica.applied();
        List<byte[]> all = List.copyOf(log);
        for (byte[] command : all.subList(from, Math.min(all.size(), from + most))) {
            replica.apply(command, 0);
            replica.entryApplied();
        }
    }

    /** Returns when what was submitted has been applied. */
    public void awaitApplied() {
        onApplier(() -> {});
    }

    /** Does something between two commands. */
    void onApplier(Runnable action) {
        try {
            applier.submit(action).get();
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns when all that was submitted has been applied and the loops have come round. */
    public void settle() {
        awaitApplied();
        places.values().stream().filter(place -> !place.isFrozen).forEach(TestNet::settle);
    }

    private static void settle(Place place) {
        try {
            for (SessionLoop loop : place.loops) {
                CompletableFuture.runAsync(() -> {}, loop::execute).join();
            }
        } catch (RejectedExecutionException e) {
            // its process has ended
        }
    }

    // ---- what happens to nodes

    /** Nobody hears of a node any more, nor it of anybody. */
    public void kill(long nodeId) {
        place(nodeId).isDead = true;
        places.values().forEach(place -> place.unreachable.add(nodeId));
        place(nodeId).unreachable.addAll(places.keySet());
    }

    /** The process of a node dies: the others see at once that their connections to it are gone. */
    public void crash(long nodeId) {
        kill(nodeId);
        places.values().stream()
                .filter(place -> !place.isDead)
                .forEach(place -> place.cluster.hub.onLost(nodeId, 0, "killed"));
    }

    /** A node that was {@linkplain #kill cut off} is heard and hears again, and takes in the first command that it has missed. */
    void beginToRevive(long nodeId) {
        places.values().forEach(place -> place.unreachable.remove(nodeId));
        place(nodeId).unreachable.clear();
        applyMissed(nodeId, 1);
    }

    /** A node whose process has been {@linkplain #kill killed} comes back with another one, and takes in what it has missed. */
    public void restarted(long nodeId) {
        beginToRevive(nodeId);
        places.values().stream()
                .filter(other -> other.isDead && other.id != nodeId)
                .forEach(other -> {
                    mute(nodeId, other.id);
                    mute(other.id, nodeId);
                });
        revive(nodeId);
    }

    /** It takes in the others. */
    void revive(long nodeId) {
        applier.execute(() -> {
            place(nodeId).isDead = false;
            applyMissed(nodeId, log.size());
        });
        settle();
    }

    /** A node goes on, and nobody hears of it, nor it of anybody; what it has to say to the log waits. */
    public void isolate(long nodeId) {
        Place place = place(nodeId);
        hold(nodeId);
        place.isFrozen = true;
        places.keySet().stream().filter(other -> other != nodeId).forEach(other -> cut(nodeId, other));
    }

    /** It hears and is heard again. */
    public void heal(long nodeId) {
        places.keySet().stream().filter(other -> other != nodeId).forEach(other -> mend(nodeId, other));
        catchUp(place(nodeId));
    }

    /** Two nodes hear each other again. */
    public void mend(long one, long other) {
        place(one).unreachable.remove(other);
        place(other).unreachable.remove(one);
        opened(place(one), other);
        opened(place(other), one);
    }

    /** What a node sends to another one is lost, and neither knows it. */
    public void mute(long from, long to) {
        place(from).unreachable.add(to);
    }

    /** A node hears of commands only when it is {@linkplain #heal healed}; its lanes go on. */
    public void lag(long nodeId) {
        hold(nodeId);
        place(nodeId).isFrozen = true;
    }

    /** Whether the log says of some inbox that no other node has a copy. */
    public boolean hasOnlyCopy(long nodeId) {
        awaitApplied();
        StateReplica reader = new StateReplica();
        log.forEach(command -> reader.apply(command, 0));
        return reader.copies().containsKey(Set.of(nodeId));
    }

    /** The lanes from a node to another one are open again. */
    private static void opened(Place from, long to) {
        for (SessionLoop loop : from.loops) {
            from.cluster.hub.onReady(to, loop.index(), true);
            from.cluster.hub.onReady(to, PeerHub.COPY_LANES + loop.index(), true);
            from.cluster.hub.onReady(to, PeerHub.CONTENT_LANES + loop.index(), true);
        }
    }

    /** Two nodes do not hear each other any more, and know it; the others hear both. */
    public void cut(long one, long other) {
        for (long node : List.of(one, other)) {
            long peer = one + other - node;
            place(node).unreachable.add(peer);
            place(node).cluster.hub.onLost(peer, 0, "cut");
        }
    }

    /** A node does nothing more until it {@linkplain #wake wakes}, and what others send waits for it. */
    public Runnable freeze(long nodeId) {
        Place place = place(nodeId);
        place.isFrozen = true;
        hold(nodeId);
        List<CountDownLatch> latches = place.loops.stream().map(TestNet::block).toList();
        return () -> latches.forEach(CountDownLatch::countDown);
    }

    /**
     * It goes on.
     *
     * @param wake what {@link #freeze} gave
     * @param readsFirst whether it reads what others have sent before it hears of what has been decided; else both at once
     */
    public void wake(long nodeId, Runnable wake, boolean readsFirst) {
        Place place = place(nodeId);
        if (readsFirst) {
            wake.run();
            settle(place);
        }
        applier.execute(wake);
        catchUp(place);
    }

    private void catchUp(Place place) {
        onApplier(() -> {
            applyMissed(place.id, log.size());
            place.isFrozen = false;
        });
        goOn(place.id);
    }

    /** A loop does nothing more until the latch opens. */
    static CountDownLatch block(SessionLoop loop) {
        CountDownLatch latch = new CountDownLatch(1);
        loop.execute(() -> {
            try {
                latch.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        return latch;
    }

    @Override
    public void close() {
        places.keySet().forEach(this::kill);
        applier.shutdown();
    }

    private final class Log implements CommandLog {
        private final Place place;

        Log(Place place) {
            this.place = place;
        }

        @Override
        public void submit(byte[] command, Consumer<Failure> onFailure) {
            TestNet.this.submit(place, command);
        }

        @Override
        public CompletionStage<Void> barrier() {
            return place.caughtUp;
        }

        @Override
        public LogStatus status() {
            return new LogStatus("c", "follower", "", 9, 1, -1, List.of(), Map.of(), Map.of());
        }

        @Override
        public void inUse() {
            // nobody waits for that here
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

        private PeerHub hubOf(long nodeId) {
            return place.unreachable.contains(nodeId) || place(place.id) != place ? null : place(nodeId).cluster.hub;
        }

        @Override
        public boolean send(long nodeId, int lane, byte[] frame) {
            Optional.ofNullable(hubOf(nodeId)).ifPresent(hub -> hub.onFrame(place.id, lane, frame));
            return true;
        }

        @Override
        public boolean reply(long nodeId, int lane, byte[] frame) {
            Optional.ofNullable(hubOf(nodeId)).ifPresent(hub -> hub.onReply(place.id, lane, frame));
            return true;
        }

        @Override
        public void reconnect(long nodeId) {
            // nothing breaks here
        }

        @Override
        public CompletionStage<byte[]> ask(long nodeId, String subject, byte[] question) {
            return CompletableFuture.failedFuture(new IllegalStateException("nobody asks here"));
        }

        @Override
        public void answerLater(String subject, Function<Question, CompletionStage<byte[]>> answerer) {
            // nobody asks here
        }
    }
}
