package org.rmqtt.core.cluster.peer;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.flow.BulkWindow;
import org.rmqtt.core.delivery.Congestion;
import org.rmqtt.core.delivery.Forwarder;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.Resource;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.routing.SharedGroup;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.StateObserver.Gone;
import org.rmqtt.wire.CopiesProto;
import org.rmqtt.wire.ItemProto;
import org.rmqtt.wire.PickProto;
import org.rmqtt.wire.RetainedProto;
import org.rmqtt.wire.codec.WireMessages;

/** The lanes of one loop to all other nodes, and the lanes of other nodes that this loop serves. Confined to the loop. */
public final class LaneSet implements Forwarder {
    /** What members of shared groups are done with is told after so long at most. */
    private static final long REPORT_MILLIS = 20;

    /** A node that has said nothing to messages for so long is asked whether it is there: sessions may let them wait. */
    private static final long ASK_NANOS = 500_000_000L;

    /** A node that has not answered for so long, or not written copies, is not waited for as a keeper of copies. */
    private static final long SILENT_NANOS = 1_500_000_000L;

    /** So long a node that has left may take what is on its way to it. */
    private static final long LEFT_SECONDS = 30;

    private final LoopDelivery delivery;
    private final PeerHub hub;
    private final Counters.Page counters;
    private final Map<Long, OutLane> out = new HashMap<>();

    /**
     * For copies of inboxes: they wait for disks only. On one lane with messages, which wait for copies, two nodes could wait for
     * each other.
     */
    private final Map<Long, OutLane> copies = new HashMap<>();

    /**
     * For what sessions hold whose clients have come to another node: that waits for nothing. Messages for such sessions wait for it, and
     * would hold it up on their own lane.
     */
    private final Map<Long, OutLane> contents = new HashMap<>();

    private final Map<Long, InLane> in = new HashMap<>();
    private final FrameWriter writer = new FrameWriter();
    private final Rerouting rerouting;
    private final KeptPicks kept;
    private final PickReports reports = new PickReports(this);
    private final CapacityReports capacityReports;
    private final ItemIntake intake;
    private final RetainedQuorum retainedQuorum;
    private final BulkWindows bulkWindows;

    /** What commands have changed, in their order; the rest of the one that the loop has come to is in the next three. */
    private final Queue<Moves> untold = new ConcurrentLinkedQueue<>();

    private final Queue<MovedClient> moved = new ArrayDeque<>();
    private final Queue<GoneNode> gone = new ArrayDeque<>();
    private final Map<Long, OutLane> ending = new HashMap<>();

    /** Lanes to lives that have ended unseen, or have left, until clients have been followed and nothing is being routed. */
    private final Map<NodeRef, OutLane> replaced = new HashMap<>();

    /** The congested lanes that messages have met since {@link #takeCongestion}. */
    private final Set<OutLane> congested = new LinkedHashSet<>();

    private Congestion inFlightLimits = Congestion.NONE;

    /** Whether a retained message has met a full {@link RetainedQuorum} since then. */
    private boolean isQuorumCongested;

    private boolean flushScheduled;
    private long tickNanos;

    /** What one command has changed: a life of a node ends behind its clients. */
    private record Moves(List<MovedClient> moved, List<GoneNode> gone) {}

    /** A life of a node that has ended at a log index. */
    record GoneNode(NodeRef node, Gone how, long index) {}

    LaneSet(LoopDelivery delivery, PeerHub hub, Counters.Page counters) {
        this.delivery = delivery;
        this.hub = hub;
        this.counters = counters;
        this.tickNanos = hub.env().nanoTime();
        this.rerouting = new Rerouting(this, delivery, hub, counters);
        this.kept = new KeptPicks(hub.env(), counters);
        this.capacityReports = new CapacityReports(this, hub);
        this.retainedQuorum = new RetainedQuorum(this, hub);
        this.bulkWindows = new BulkWindows(hub, delivery.loop());
        this.intake = new ItemIntake(this, rerouting, hub, counters);
    }

    SessionLoop loop() {
        return delivery.loop();
    }

    /** The router of the loop. */
    public LoopDelivery delivery() {
        return delivery;
    }

    ItemIntake intake() {
        return intake;
    }

    KeptPicks kept() {
        return kept;
    }

    // ---- sending

    @Override
    public void forward(Message message, long nodeId, long index, Ticket ticket, boolean isKept) {
        OutLane lane = laneFor(message, nodeId);
        if (lane != null) {
            add(lane, new Outgoing(null, index, message, null, ticket, isKept, null, null));
            counters.add(Counter.FORWARDED);
        }
    }

    @Override
    public void forwardShared(Message message, SharedGroup.Member member, long index, Ticket ticket, int hops) {
        OutLane lane = laneFor(message, member.nodeId());
        if (lane == null) {
            return;
        }
        boolean hasCopies = member.hasCopies();
        boolean isKept = message.qos() != QoS.AT_MOST_ONCE && !hasCopies;
        PickProto pick = PickProto.newBuilder()
                .setMessage(WireMessages.encode(message))
                .setClientId(member.clientId())
                .setFilter(member.filter().text())
                .setHops(hops)
                .setKept(
                        isKept
                                ? kept.keep(
                                        message, new SharedPick(member.filter().text(), member.clientId()), lane.peer())
                                : 0)
                .build();
        ItemProto item = ItemProto.newBuilder().setIndex(index).setPick(pick).build();
        add(lane, new Outgoing(item.toByteArray(), index, message, pick, ticket, hasCopies, null, null));
        counters.add(Counter.FORWARDED);
    }

    @Override
    public void give(Message message, SharedGroup.Member member, long index, Ticket ticket) {
        ItemProto item = MovedClient.follow(member.clientId(), index, message, member.filter(), member.options());
        NodeRef to = member.local() == null ? lifeOf(hub.lastKnown(member.nodeId())) : hub.own();
        if (item != null && to != null) {
            rerouting.give(to, item, message, ticket);
        }
    }

    @Override
    public void settled(Share share) {
        if (reports.add(share)) {
            loop().schedule(reports::flush, REPORT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void report(Resource resource, Capacity capacity) {
        capacityReports.add(resource, capacity);
    }

    @Override
    public void retain(Message message, long index, Ticket ticket) {
        RetainedProto retained = hub.retained(message);
        if (retained == null) {
            return;
        }
        if (ticket != null) {
            retainedQuorum.replicate(retained, index, ticket);
            isQuorumCongested = retainedQuorum.isFull();
            return;
        }
        byte[] item = Items.retained(retained, index);
        for (NodeRef peer : hub.peers()) {
            add(openLane(lifeOf(peer)), new Outgoing(item, index, null));
        }
    }

    /** Sends a change of a retained message; {@code onAccepted} learns whether that incarnation is certain to have stored it. */
    void sendRetained(NodeRef peer, byte[] item, long index, @Nullable Ticket ticket, Consumer<Boolean> onAccepted) {
        OutLane lane = openLane(lifeOf(peer));
        if (!lane.peer().equals(peer)) {
            onAccepted.accept(false);
            return;
        }
        long deferred = lane.retainedDeferred();
        LongConsumer taken = applied -> onAccepted.accept(lane.retainedDeferred() == deferred);
        add(lane, new Outgoing(item, index, null, null, ticket, false, null, taken));
    }

    /** Sends something that is no message; it is not dropped when the lane is full. */
    public void send(long nodeId, ItemProto item) {
        send(nodeId, item, null);
    }

    /** The same, with a callback for its acknowledgement. */
    public void send(long nodeId, ItemProto item, @Nullable LongConsumer taken) {
        assert loop().isInside();
        NodeRef peer = hub.peer(nodeId);
        if (peer != null) {
            add(lane(peer), new Outgoing(item.toByteArray(), item.getIndex(), null, null, null, false, null, taken));
        }
    }

    /**
     * Sends changes of inboxes to a node that keeps copies.
     *
     * @param taken as in {@code ReplicaLink}
     */
    public void sendCopies(long nodeId, CopiesProto changes, long index, LongConsumer taken) {
        assert loop().isInside();
        sendAside(
                copies,
                PeerHub.COPY_LANES,
                nodeId,
                ItemProto.newBuilder().setIndex(index).setCopies(changes).build(),
                taken);
    }

    /**
     * Sends something about what a session holds.
     *
     * @param taken as for copies; not called if the node goes before
     */
    public void sendContents(long nodeId, ItemProto item, LongConsumer taken) {
        assert loop().isInside();
        sendAside(contents, PeerHub.CONTENT_LANES, nodeId, item, taken);
    }

    /** Makes a round trip on the replication connection, behind what has been sent so far. It does not wait for a disk. */
    public void ping(long nodeId, Runnable answered) {
        sendContents(nodeId, Items.QUESTION, applied -> answered.run());
    }

    /** The window for bulk transfers to the current incarnation of a node; a closed one if the node is not up. */
    public BulkWindow bulkWindow(long nodeId) {
        assert loop().isInside();
        return bulkWindows.of(nodeId);
    }

    private void sendAside(Map<Long, OutLane> lanes, int numbers, long nodeId, ItemProto item, LongConsumer taken) {
        NodeRef peer = hub.peer(nodeId);
        if (peer != null) {
            OutLane lane = lanes.get(nodeId);
            if (lane == null || !lane.peer().equals(peer)) {
                if (lane != null) {
                    lane.end();
                }
                lane = newLane(peer, numbers + loop().index());
                lanes.put(nodeId, lane);
            }
            lane.add(new Outgoing(item.toByteArray(), item.getIndex(), null, null, null, false, null, taken));
            scheduleFlush();
        }
    }

    /** A task that was due before this loop heard of the end of a life may have begun a lane to the next one, which stays. */
    private static void end(Map<Long, OutLane> lanes, NodeRef gone) {
        OutLane lane = lanes.get(gone.id());
        if (lane != null && lane.peer().incarnation() <= gone.incarnation()) {
            lanes.remove(gone.id()).end();
        }
    }

    /** Sends a message for one client to its new node. */
    void follow(NodeRef to, ItemProto item, Message message, Ticket ticket) {
        // no news is looked at here: that of a later move would come before the rest of what follows the client now
        add(
                openLane(to),
                new Outgoing(
                        item.toByteArray(),
                        item.getIndex(),
                        message,
                        null,
                        ticket,
                        true,
                        item.getFollow().getClientId(),
                        null));
    }

    /** The life of another node that this loop sends to, by the last one that is known; null for null. */
    private NodeRef lifeOf(NodeRef peer) {
        // a life that is over: onGone comes to this loop after what was routed by the old table
        for (Moves each : untold) {
            for (GoneNode next : each.gone()) {
                if (peer != null && next.node().id() == peer.id()) {
                    return next.node();
                }
            }
        }
        return peer;
    }

    private OutLane laneFor(Message message, long nodeId) {
        NodeRef peer = lifeOf(hub.lastKnown(nodeId));
        if (peer == null) {
            return null;
        }
        OutLane lane = openLane(peer);
        if (message.qos() == QoS.AT_MOST_ONCE && !lane.admit(message)) {
            counters.add(Counter.DROPPED_LANE_FULL);
            congested.add(lane);
            return null;
        }
        return lane;
    }

    private OutLane lane(NodeRef peer) {
        OutLane lane = out.get(peer.id());
        if (lane != null && lane.peer().incarnation() < peer.incarnation()) {
            catchUp();
            openLane(peer);
            // what was left for the life before goes first
            catchUp();
        }
        return openLane(peer);
    }

    private OutLane openLane(NodeRef peer) {
        OutLane lane = out.get(peer.id());
        if (lane != null && lane.peer().incarnation() < peer.incarnation()) {
            replaced.put(lane.peer(), lane);
            loop().execute(this::catchUp);
            lane = null;
        }
        if (lane == null) {
            lane = newLane(peer);
            out.put(peer.id(), lane);
        }
        return lane;
    }

    private OutLane newLane(NodeRef peer) {
        return newLane(peer, loop().index());
    }

    private OutLane newLane(NodeRef peer, int number) {
        return new OutLane(peer, number, hub, writer, kept, delivery.memory());
    }

    /**
     * This node has a new life in the cluster, or has missed what happened to others. Lanes to lives that are still up go on
     * as they were; what nodes have not acknowledged that have gone meanwhile is routed again.
     */
    void rejoin() {
        delivery.catchUp();
        for (OutLane lane : List.copyOf(out.values())) {
            if (lane.peer().equals(hub.peer(lane.peer().id()))) {
                lane.goOn();
            } else {
                out.remove(lane.peer().id(), lane);
                routeAgain(lane);
            }
        }
    }

    private void routeAgain(OutLane lane) {
        rerouting.giveAgain(kept.takeOf(lane.peer()));
        rerouting.end(lane);
    }

    private void add(OutLane lane, Outgoing item) {
        assert loop().isInside();
        if (item.ticket() != null) {
            item.ticket().add();
        }
        lane.add(item);
        if (lane.isCongested() || lane.hasTooManyParked()) {
            congested.add(lane);
        }
        if (!lane.isLingering()) {
            scheduleFlush();
        }
    }

    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            // what that input brings for the same node goes into the same frame
            loop().afterInput(this::flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        copies.values().forEach(OutLane::flush);
        contents.values().forEach(OutLane::flush);
        out.values().forEach(OutLane::flush);
    }

    @Override
    public void limitInFlight(long nodeId, long items) {
        OutLane lane = out.get(nodeId);
        if (lane != null) {
            inFlightLimits = lane.inFlightAbove(items).or(inFlightLimits);
        }
    }

    @Override
    public long silenceNanos(long nodeId) {
        return hub.silenceNanos(nodeId);
    }

    @Override
    public long nanosSinceNodeLoss() {
        return hub.nanosSinceNodeLoss();
    }

    @Override
    public Congestion takeCongestion() {
        Congestion ofLanes = takeLaneCongestion().or(inFlightLimits);
        inFlightLimits = Congestion.NONE;
        if (!isQuorumCongested) {
            return ofLanes;
        }
        isQuorumCongested = false;
        return awaitsAcks -> retainedQuorum.isFull() || ofLanes.holds(awaitsAcks);
    }

    private Congestion takeLaneCongestion() {
        if (congested.isEmpty()) {
            return Congestion.NONE;
        }
        List<OutLane> met = List.copyOf(congested);
        congested.clear();
        return awaitsAcks -> met.stream().anyMatch(lane -> lane.isCongested() || awaitsAcks && lane.hasTooManyParked());
    }

    /** Whether the lane to a node takes no more for now. */
    public boolean isFull(long nodeId) {
        OutLane lane = out.get(nodeId);
        return lane != null && lane.isFull();
    }

    /** Whether nothing waits for an acknowledgement of another node. */
    public boolean isIdle() {
        return retainedQuorum.isIdle()
                && out.values().stream().allMatch(OutLane::isEmpty)
                && copies.values().stream().allMatch(OutLane::isEmpty)
                && contents.values().stream().allMatch(OutLane::isEmpty);
    }

    /** Whether other nodes know of all that they have sent that it is taken. */
    public boolean hasAcknowledged() {
        return in.values().stream().allMatch(InLane::isIdle);
    }

    /** Notes how much other nodes have sent so far. */
    public void mark() {
        in.values().forEach(InLane::mark);
    }

    /** Whether they know of that much that it is taken. */
    public boolean hasAcknowledgedMark() {
        return in.values().stream().allMatch(InLane::hasAcknowledgedMark);
    }

    /** Adds what the lanes have to the sums of their nodes. */
    void addTo(Streams streams) {
        long now = hub.env().nanoTime();
        out.values().forEach(lane -> streams.add(lane.load(now)));
        in.values().forEach(lane -> streams.add(lane.node(), lane.frames(), lane.unacknowledged()));
    }

    // ---- news of lanes

    void onReady(long nodeId, int number, boolean opened) {
        assert loop().isInside();
        OutLane lane = lanes(number).get(nodeId);
        if (lane != null) {
            if (opened) {
                lane.resend();
            } else {
                lane.flush();
            }
        }
    }

    void onSendProgress(long nodeId, int number) {
        OutLane lane = lanes(number).get(nodeId);
        if (lane != null) {
            lane.onProgress();
        }
    }

    /** A node has accepted the items of a stream up to a number; one that is back may still say so of the stream before. */
    void onAcknowledged(NodeRef peer, int number, Frame frame) {
        assert loop().isInside();
        // the round trips of the content lanes measure the link, and nothing on them depends on the log
        if (hub.applied() < frame.applied && lanes(number) != contents) {
            // the node may have left out a client that has gone elsewhere, which is still to be seen here
            hub.whenApplied(frame.applied, loop(), () -> onAcknowledged(peer, number, frame));
            return;
        }
        delivery.catchUp();
        OutLane lane = lanes(number).get(peer.id());
        if (lane != null && lane.peer().equals(peer) && lane.stream() == frame.stream) {
            lane.acknowledged(frame);
        }
    }

    private Map<Long, OutLane> lanes(int number) {
        if (number < PeerHub.CONTENT_LANES) {
            return out;
        }
        return number < PeerHub.COPY_LANES ? contents : copies;
    }

    void tick() {
        assert loop().isInside();
        long now = hub.env().nanoTime();
        // while this loop was not running, it could not hear an answer
        long paused = Math.max(0, now - tickNanos - TimeUnit.MILLISECONDS.toNanos(PeerHub.TICK_MILLIS));
        tickNanos = now;
        for (Map<Long, OutLane> lanes : List.of(copies, contents, out)) {
            lanes.values().forEach(lane -> lane.tick(now, paused, hub.settings().suspectNanos()));
        }
        out.values().forEach(lane -> ask(lane, now));
        for (NodeRef peer : hub.peers()) {
            long node = peer.id();
            // the silence of an incarnation that has left, or has ended inside a snapshot, must not outlast it
            NodeRef earlier = new NodeRef(node, peer.incarnation() - 1);
            end(copies, earlier);
            end(contents, earlier);
            boolean isSilent = isSilent(copies.get(node), now) || isSilent(contents.get(node), now);
            hub.heard(loop().index(), node, !isSilent);
        }
        bulkWindows.closeIf(peer -> !peer.equals(hub.peer(peer.id())));
        in.values().forEach(InLane::tick);
        retainedQuorum.tick();
        reports.flush();
    }

    private void ask(OutLane lane, long now) {
        long node = lane.peer().id();
        OutLane questions = contents.get(node);
        if (lane.isSilent(now, ASK_NANOS) && (questions == null || questions.isEmpty())) {
            ping(node, () -> {});
        }
    }

    private static boolean isSilent(OutLane lane, long now) {
        return lane != null && lane.isSilent(now, SILENT_NANOS);
    }

    /**
     * Sessions of clients have other nodes, and lives of nodes are over; any thread. What follows happens on the loop, before
     * anything is routed by the new table.
     */
    void changed(List<MovedClient> clients, List<GoneNode> nodes) {
        untold.add(new Moves(clients, nodes));
        loop().execute(this::catchUp);
    }

    @Override
    public boolean catchUp() {
        boolean any = false;
        while (true) {
            // what follows from one may lead here again
            if (!moved.isEmpty()) {
                MovedClient next = moved.poll();
                long from = next.from().id();
                rerouting.follow(
                        next,
                        replaced.getOrDefault(next.from(), ending.getOrDefault(from, out.get(from))),
                        moved.size());
            } else if (!gone.isEmpty()) {
                GoneNode next = gone.poll();
                onGone(next.node(), next.how(), next.index());
            } else if (!untold.isEmpty()) {
                begin(untold.poll());
            } else if (!replaced.isEmpty()) {
                routeAgain(replaced.remove(replaced.keySet().iterator().next()));
            } else {
                return any;
            }
            any = true;
        }
    }

    private void begin(Moves next) {
        for (GoneNode each : next.gone()) {
            OutLane lane = out.get(each.node().id());
            if (each.how() != Gone.LEFT && lane != null && lane.peer().equals(each.node())) {
                // clients may go to the next life of the same node, which has another lane
                out.remove(each.node().id());
                ending.put(each.node().id(), lane);
            }
        }
        moved.addAll(next.moved());
        gone.addAll(next.gone());
    }

    /** A life of a node has ended; the messages for its persistent sessions have followed them already. */
    private void onGone(NodeRef gone, Gone how, long index) {
        if (how == Gone.LEFT) {
            onLeft(gone, index);
            return;
        }
        in.values().stream().filter(lane -> lane.node() == gone.id()).forEach(InLane::drop);
        end(copies, gone);
        end(contents, gone);
        bulkWindows.closeIf(gone::equals);
        rerouting.giveAgain(kept.takeOf(gone));
        OutLane lane = ending.remove(gone.id());
        if (lane != null) {
            rerouting.end(lane);
        }
    }

    /**
     * A node has left by plan: it still takes what is on its way to it, which follows its sessions, and is told that there is
     * no more. If it does not take it in time, others get it.
     */
    private void onLeft(NodeRef gone, long leftAt) {
        // the members of shared groups there take along what they have
        kept.takeOf(gone);
        OutLane lane = out.computeIfAbsent(gone.id(), id -> newLane(gone));
        if (lane.peer().equals(gone)) {
            lane.left();
            byte[] item = Items.left(leftAt, hub.laneCount()).toByteArray();
            lane.add(new Outgoing(item, leftAt, null));
            scheduleFlush();
            loop().schedule(() -> retire(lane), LEFT_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void retire(OutLane lane) {

        if (out.remove(lane.peer().id(), lane)) {
            rerouting.end(lane);
        }
    }

    /** There is no cluster any more: nobody waits for other nodes. */
    void end() {
        assert loop().isInside();
        out.values().forEach(lane -> lane.end().forEach(Outgoing::settle));
        out.clear();
        replaced.values().forEach(lane -> lane.end().forEach(Outgoing::settle));
        replaced.clear();
        copies.values().forEach(OutLane::end);
        copies.clear();
        contents.values().forEach(OutLane::end);
        contents.clear();
        bulkWindows.closeIf(peer -> true);
        in.clear();
        kept.clear();
        retainedQuorum.end();
    }

    // ---- receiving

    void onFrame(long node, int lane, Frame frame) {
        assert loop().isInside();
        in.computeIfAbsent(PeerHub.laneKey(node, lane), key -> new InLane(node, lane, this, hub))
                .onFrame(frame);
    }
}
