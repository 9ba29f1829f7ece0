package org.rmqtt.core.cluster.peer;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.rmqtt.api.cluster.PeerListener;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.cluster.flow.TransferRate;
import org.rmqtt.core.cluster.peer.LaneSet.GoneNode;
import org.rmqtt.core.delivery.Forwarder;
import org.rmqtt.core.delivery.NodeDelivery;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.metrics.Histogram;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.routing.RoutingTable;
import org.rmqtt.core.routing.SharedGroup;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.StateObserver;
import org.rmqtt.wire.FrameProto;
import org.rmqtt.wire.HeartbeatProto;
import org.rmqtt.wire.RetainedProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way between this node's loops and other nodes. As an observer it is told by the applier who is up; as a listener it
 * is told by the network what has come. The state of lanes is kept here, so that a network may come and go.
 */
public final class PeerHub implements PeerListener, StateObserver {
    /** The lane of signs of life. */
    public static final int HEARTBEAT_LANE = 255;

    /** The numbers of lanes for copies of inboxes begin here. */
    public static final int COPY_LANES = 128;

    /** As above, for what sessions hold that go to another node. */
    public static final int CONTENT_LANES = 64;

    /** The most loops of a node. */
    private static final int MOST_LOOPS = 64;

    /** So many bits have the numbers of lanes. */
    static final int LANE_BITS = 8;

    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.peer.PeerHub");
    static final long TICK_MILLIS = 500;

    private final Routing routing;
    private final Counters counters;
    private final LaneSet[] lanes;
    private final FrameInbox inbox;
    private final Map<Long, NodeRef> peers = new ConcurrentHashMap<>();
    private final Map<Long, NodeRef> known = new ConcurrentHashMap<>();

    private final AppliedWaits waits = new AppliedWaits();
    private final AppliedReports reports;
    private final PeerProgress progress;
    private final TransferRate bulkRate;
    private final Environment env;
    private final Map<NodeRef, Gone> goneInCommand = new LinkedHashMap<>();
    private final List<NodeRef> upInCommand = new ArrayList<>();
    private final List<MovedClient> movedInCommand = new ArrayList<>();

    /** For each node the loops that have not heard of it lately, and the connections that are broken. */
    private final Map<Long, Silence> silent = new ConcurrentHashMap<>();

    private volatile long lostNodeNanos;
    private volatile boolean hasLostNode;

    private volatile Runnable silenceListener = () -> {};
    private final List<NodeRef> reportTo = new ArrayList<>();
    private final Set<NodeRef> reportsUnderWay = ConcurrentHashMap.newKeySet();
    private volatile PeerSettings settings = PeerSettings.DEFAULT;
    private volatile Detours network;
    private volatile PeerItems items;
    private volatile LongSupplier stateIndex = () -> 0;
    private volatile BooleanSupplier isStateRewound = () -> false;
    private volatile Function<Message, RetainedProto> retainer;
    private volatile NodeRef own = new NodeRef(0, 0);
    private final StateObserver early = new Early();
    private volatile boolean closed;

    /** A hub without a network; nothing is sent before {@link #join}. */
    public PeerHub(Routing routing, NodeDelivery nodeDelivery, List<SessionLoop> loops, Counters counters) {
        this.routing = routing;
        this.counters = counters;
        this.env = nodeDelivery.journal().env();
        this.reports = new AppliedReports(env::nanoTime, peers::containsKey, this::hears);
        this.progress = new PeerProgress(env);
        this.bulkRate = new TransferRate(env, () -> settings.bulkRate());
        this.lanes = new LaneSet[loops.size()];
        for (SessionLoop loop : loops) {
            lanes[loop.index()] = new LaneSet(nodeDelivery.on(loop), this, counters.page(loop.index()));
        }
        this.inbox = new FrameInbox(this, lanes, counters);
    }

    /** Sets who takes what is no message. */
    public void start(PeerItems newItems, Function<Message, RetainedProto> newRetainer) {
        items = newItems;
        retainer = newRetainer;
        for (LaneSet set : lanes) {
            tick(set);
        }
        probe();
    }

    /** Not on a loop: a busy one must not delay the search for a detour. */
    private void probe() {
        Detours current = network;
        if (!closed) {
            env.schedule(this::probe, TICK_MILLIS);
            if (current != null) {
                current.probe();
            }
        }
    }

    private void tick(LaneSet set) {
        if (!closed) {
            set.loop()
                    .schedule(
                            () -> {
                                set.tick();
                                tick(set);
                            },
                            TICK_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Sets who knows the index of the shared state. In a node that was declared down that is ahead of the routing table, and it decides
     * which changes of replicas the node ignores.
     */
    public void followState(LongSupplier index, BooleanSupplier isRewound) {
        stateIndex = index;
        isStateRewound = isRewound;
    }

    /**
     * Whether a lane neither accepts nor acknowledges anything until this node has joined again. A state that replays the log does not
     * know the current terms, so this node would confirm changes of replicas that it has ignored.
     */
    boolean isSuspended(int lane) {
        return lane >= CONTENT_LANES && isStateRewound();
    }

    /** Whether the shared state has gone back to an earlier index since this node last joined; any thread. */
    public boolean isStateRewound() {
        return isStateRewound.getAsBoolean();
    }

    /** Ends the ticks. */
    public void close() {
        closed = true;
    }

    /** Changes the settings; any thread. */
    public void configure(PeerSettings newSettings) {
        settings = newSettings;
    }

    /** Uses a network from now on; null for none. */
    public void use(PeerNetwork newNetwork) {
        Detours detours = newNetwork == null ? null : new Detours(newNetwork, this, laneNumbers(), counters);
        network = detours;
        if (detours != null) {
            newNetwork.listen(detours);
        }
    }

    private List<Integer> laneNumbers() {
        List<Integer> numbers = new ArrayList<>();
        for (int loop = 0; loop < lanes.length; loop++) {
            numbers.addAll(List.of(loop, CONTENT_LANES + loop, COPY_LANES + loop));
        }
        return numbers;
    }

    /** How many nodes this one reaches through a third one. */
    public long detours() {
        Detours current = network;
        return current == null ? 0 : current.count();
    }

    /** Whether connections with a node have worked only in the opposite direction for this long; any thread. */
    public boolean isBlocked(long node, OneWayLinks.Direction direction, long millis) {
        Detours current = network;
        return current != null && current.oneWay().isBlocked(node, direction, millis);
    }

    /** This node is part of a cluster with these nodes up; while nothing is applied. */
    public void join(NodeRef newOwn, Collection<NodeRef> up) {
        // frames are accepted as soon as the incarnation is set, and what they trigger must find the peers
        own = new NodeRef(newOwn.id(), own.incarnation());
        know(up);
        own = newOwn;
        reports.retain(peers.keySet());
        forEachLoop(set -> {
            set.delivery().setForwarder(set);
            set.rejoin();
        });
        waits.reached(applied());
    }

    /** A node has gone while this one was about to {@link #join}, which the others knew to be up; right after that. */
    public void hasGone(NodeRef node, Gone how, long index) {

        tell(List.of(), List.of(new GoneNode(node, how, index)));
    }

    /** Clients have gone to other nodes while this one did not see it; before anything is routed by the new table. */
    public void haveMoved(List<MovedClient> clients, Collection<NodeRef> up) {
        tell(clients, List.of());
        know(up);
    }

    /** Loops may route meanwhile: who stays up is never missing. */
    private void know(Collection<NodeRef> up) {
        up.forEach(this::add);
        peers.remove(ownId());
        known.remove(ownId());
        peers.values().retainAll(up);
        known.values().retainAll(up);
    }

    private void tell(List<MovedClient> moved, List<GoneNode> gone) {
        for (LaneSet set : lanes) {
            set.changed(moved, gone);
        }
    }

    /** This node is alone. */
    public void leave() {
        peers.clear();
        forEachLoop(set -> {
            set.delivery().setForwarder(Forwarder.NONE);
            set.end();
        });
        reports.retain(peers.keySet());
    }

    long ownId() {
        return own.id();
    }

    /** This node in the life that it is in. */
    public NodeRef own() {
        return own;
    }

    // ---- who answers

    /** Who has not heard of a node lately. */
    private static final class Silence {
        private final AtomicLong loops = new AtomicLong();
        private volatile boolean isBroken;
        private volatile long sinceNanos;

        boolean isOver() {
            return !isBroken && loops.get() == 0;
        }
    }

    /** Sets who is told when a node has fallen silent, or answers again; on any thread. */
    public void whenSilenceChanges(Runnable listener) {
        silenceListener = listener;
    }

    private void change(long node, Consumer<Silence> change) {
        Silence silence = silent.computeIfAbsent(node, id -> new Silence());
        boolean before = silence.isOver();
        if (before) {
            silence.sinceNanos = env.nanoTime();
        }
        change.accept(silence);
        if (before != silence.isOver()) {
            LOG.debug("Node {} {}", node, before ? "is unresponsive" : "is responding again");
            silenceListener.run();
        }
    }

    /** A loop has heard of a node lately, or not though it should have. */
    void heard(int loop, long node, boolean hasHeard) {
        if (!hasHeard || silent.containsKey(node)) {
            change(
                    node,
                    silence -> silence.loops.accumulateAndGet(
                            1L << loop, (all, bit) -> hasHeard ? all & ~bit : all | bit));
        }
    }

    /** Whether another node is up and answers; any thread. */
    public boolean hears(long node) {
        return peers.containsKey(node) && !isSilent(node);
    }

    private boolean isSilent(long node) {
        Silence silence = silent.get(node);
        return silence != null && !silence.isOver();
    }

    /** For how long another node has not responded; {@link Long#MAX_VALUE} if it responds. Any thread. */
    long silenceNanos(long node) {
        Silence silence = silent.get(node);
        return silence == null || silence.isOver() ? Long.MAX_VALUE : env.nanoTime() - silence.sinceNanos;
    }

    /** The time since another node has last gone down or left; {@link Long#MAX_VALUE} if none has. Any thread. */
    long nanosSinceNodeLoss() {
        return hasLostNode ? env.nanoTime() - lostNodeNanos : Long.MAX_VALUE;
    }

    /** The other nodes that are up and do not answer; any thread. */
    public List<Long> silentNodes() {
        return silent.isEmpty()
                ? List.of()
                : peers.keySet().stream().filter(node -> !hears(node)).toList();
    }

    /** The life of this node that it is in. */
    long ownIncarnation() {
        return own.incarnation();
    }

    // ---- the applier calls

    @Override
    public void nodeUp(NodeRef node) {
        upInCommand.add(node);
    }

    private void add(NodeRef node) {
        if (node.id() != ownId()) {

            known.put(node.id(), node);
            // what was not heard of was another life
            silent.remove(node.id());
            peers.put(node.id(), node);
        }
    }

    @Override
    public void nodeGone(NodeRef node, Gone how) {
        if (peers.remove(node.id(), node)) {
            lostNodeNanos = env.nanoTime();
            hasLostNode = true;
            goneInCommand.put(node, how);
            progress.forget(node.id());
        }
    }

    /** What has to be told before loops see the table that a command has made. */
    public StateObserver early() {
        return early;
    }

    private final class Early implements StateObserver {
        private long applying;

        @Override
        public void begin(long index) {
            applying = index;
        }

        @Override
        public void moved(ClientRecord client, NodeRef oldOwner) {
            if (client.inbox() != null) {
                movedInCommand.add(new MovedClient(
                        client.clientId(),
                        oldOwner,
                        client.owner(),
                        client.formerSince(),
                        applying,
                        List.copyOf(client.subscriptions())));
            }
        }

        @Override
        public void end(long index) {
            if (movedInCommand.isEmpty() && upInCommand.isEmpty() && goneInCommand.isEmpty()) {
                return;
            }

            List<GoneNode> over = goneInCommand.entrySet().stream()
                    .map(gone -> new GoneNode(gone.getKey(), gone.getValue(), index))
                    .toList();
            if (!movedInCommand.isEmpty() || !over.isEmpty()) {
                tell(List.copyOf(movedInCommand), over);
            }
            movedInCommand.clear();
            over.forEach(gone -> reports.gone(gone.node().id()));
            goneInCommand.clear();
            // only now: a loop that sees a new life of a node knows that the one before is over
            upInCommand.forEach(PeerHub.this::add);
            upInCommand.clear();
        }
    }

    @Override
    public void reportWanted(NodeRef by, long index) {
        if (by.id() != ownId()) {
            reportTo.add(by);
        }
    }

    @Override
    public void end(long index) {
        waits.reached(index);
        for (NodeRef to : reportTo) {
            if (reportsUnderWay.add(to)) {
                // one report for all commands that are applied until the loop comes to it
                loop(0).execute(() -> {
                    reportsUnderWay.remove(to);
                    sendFrame(to, 0, frame(to));
                });
            }
        }
        reportTo.clear();
    }

    /** One number for a node and a lane, for use as a map key. */
    public static long laneKey(long node, int lane) {
        return node << LANE_BITS | lane;
    }

    /** The number of the loop that has a lane to another node. */
    static int loopOf(int lane) {
        return lane & MOST_LOOPS - 1;
    }

    // ---- for lanes

    /** The environment of the node. */
    public Environment env() {
        return env;
    }

    Detours network() {
        return network;
    }

    Histogram forwardLatency() {
        return counters.forwardLatency();
    }

    TransferRate bulkRate() {
        return bulkRate;
    }

    /** Whether other nodes are slow or stalled. */
    public PeerProgress progress() {
        return progress;
    }

    /** The settings in effect; any thread. */
    public PeerSettings settings() {
        return settings;
    }

    PeerItems items() {
        return items;
    }

    /** The other nodes that are up. */
    public Collection<NodeRef> peers() {
        return peers.values();
    }

    /** Another node in its present life, or null if it is not up. */
    public NodeRef peer(long nodeId) {
        return peers.get(nodeId);
    }

    /** Another node in its last life, even if that is over. */
    NodeRef lastKnown(long nodeId) {
        return known.get(nodeId);
    }

    /** The lanes of a loop, to be used on that loop. */
    public LaneSet lanes(SessionLoop loop) {
        return lanes[loop.index()];
    }

    /** Does something with the lanes of each loop, on that loop. */
    public void forEachLoop(Consumer<LaneSet> action) {
        for (LaneSet set : lanes) {
            set.loop().execute(() -> action.accept(set));
        }
    }

    /** How many lanes this node has to each other one. */
    public int laneCount() {
        return lanes.length;
    }

    /** The loop with a number. */
    public SessionLoop loop(int index) {
        return lanes[index].loop();
    }

    /** The routing table in use. */
    public RoutingTable routing() {
        return routing.current();
    }

    /** Up to where this node has applied the log. */
    public long applied() {
        return routing.current().index();
    }

    void whenApplied(long index, SessionLoop loop, Runnable then) {
        waits.add(index, loop, then);
        waits.reached(applied());
    }

    RetainedProto retained(Message message) {
        return retainer.apply(message);
    }

    SharedGroup.Member member(String clientId, String filterText) {
        TopicFilter filter = TopicFilter.parse(filterText).orElse(null);
        return filter == null ? null : routing.current().member(filter, clientId);
    }

    /** What other nodes have said that they have applied. */
    public AppliedReports reports() {
        return reports;
    }

    FrameProto.Builder frame(NodeRef to) {
        return address(FrameProto.newBuilder(), to);
    }

    private FrameProto.Builder address(FrameProto.Builder frame, NodeRef to) {
        return frame.setSenderIncarnation(own.incarnation())
                .setReceiverIncarnation(to.incarnation())
                .setApplied(applied());
    }

    private boolean sendFrame(NodeRef to, int lane, FrameProto.Builder frame) {
        Detours current = network;
        return current != null && current.send(to.id(), lane, frame.build().toByteArray());
    }

    boolean acknowledge(long nodeId, long itsIncarnation, int lane, FrameProto.Builder ack) {
        NodeRef to = known.get(nodeId);
        if (to == null || to.incarnation() != itsIncarnation) {
            return true;
        }
        if (isSuspended(lane)) {
            return false;
        }
        Detours current = network;
        // a client that has just gone may have been left out: the other node is to know of that before it counts this
        routing.current().stamp();
        byte[] frame = address(ack, to)
                .setApplied(Math.max(applied(), stateIndex.getAsLong()))
                .setSettles(true)
                .setRetainedDeferred(items.retainedDeferred())
                .build()
                .toByteArray();
        return current != null && current.reply(nodeId, lane, frame);
    }

    /** Tells a node that this one is alive. */
    public void heartbeat(NodeRef to, HeartbeatProto heartbeat) {
        sendFrame(to, HEARTBEAT_LANE, frame(to).setHeartbeat(heartbeat));
    }

    // ---- the network calls

    @Override
    public void onFrame(long fromNode, int lane, byte[] bytes) {
        inbox.onFrame(fromNode, lane, bytes);
    }

    @Override
    public void onReply(long fromNode, int lane, byte[] bytes) {
        inbox.onReply(fromNode, lane, bytes);
    }

    @Override
    public void onReady(long toNode, int lane, boolean opened) {
        if (silent.containsKey(toNode)) {
            change(toNode, silence -> silence.isBroken = false);
        }
        int loop = loopOf(lane);
        if (loop < lanes.length) {
            LaneSet set = lanes[loop];
            set.loop().execute(() -> set.onReady(toNode, lane, opened));
        }
    }

    @Override
    public void onLost(long toNode, int lane, String why) {
        LOG.debug("Lost lane {} to node {}: {}", lane, toNode, why);
        change(toNode, silence -> silence.isBroken = true);
    }

    @Override
    public void onReceiveProgress(long fromNode, int lane) {
        if (lane >= CONTENT_LANES) {
            progress.onIncompleteFrame(fromNode);
        }
    }

    @Override
    public void onSendProgress(long toNode, int lane) {
        if (lane < Detours.LANE && loopOf(lane) < lanes.length) {
            LaneSet set = lanes[loopOf(lane)];
            set.loop().execute(() -> set.onSendProgress(toNode, lane));
        }
    }
}
