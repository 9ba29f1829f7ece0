package org.rmqtt.core.cluster.peer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.cluster.flow.LossDetector;
import org.rmqtt.core.delivery.Congestion;
import org.rmqtt.core.limits.memory.Holder;
import org.rmqtt.core.limits.memory.LoopMemory;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.FrameProto;
import org.rmqtt.wire.PickProto;

/**
 * What one loop sends to one life of another node: numbered items in frames of what waits, sent again after a loss until
 * they are acknowledged. Confined to the loop.
 *
 * <p>A node that has not acknowledged anything for the failure detection time is suspected: publishers wait for it only with
 * what is for sessions with copies, and what is sent to it stays in this bounded buffer.
 */
final class OutLane {
    /** From this many items or bytes under way publishers are not read, and QoS 0 messages beyond a reserve are dropped. */
    static final int MAX_ITEMS = 16_384;

    static final long MAX_BYTES = 64L * 1024 * 1024;

    /** With so many bytes a lane is full if all lanes of the node have more than their part of the memory. */
    private static final long FREE_BYTES = 1024 * 1024;

    /** A full lane still accepts so many bytes of small QoS 0 messages: their publishers are rarely the ones that filled it. */
    static final int RESERVE_BYTES = 2 * 1024 * 1024;

    private static final int SMALL_BYTES = 32 * 1024;

    /** A node that is silent for longer has probably failed. Its messages are then buffered until the lane is full. */
    private static final long MAX_PACED_SILENCE_NANOS = 750_000_000L;

    private static final long PARKED_POLL_NANOS = 1_000_000_000L;
    /** Other lanes may be queued behind a frame that takes longer than this. */
    private static final long SLOW_FRAME_NANOS = 200_000_000L;

    private static final long NO_ITEM = 0;
    private static final int MAX_FRAME_BYTES = 256 * 1024;

    private final long stream;
    private final NodeRef peer;
    private final int lane;
    private final PeerHub hub;
    private final FrameWriter writer;
    private final KeptPicks kept;
    private final LoopMemory memory;
    private final FrameLinger linger;
    private final LaneWindow window;
    private final LossDetector loss;
    private final Deque<Outgoing> unsent = new ArrayDeque<>();
    private final Deque<Outgoing> sent = new ArrayDeque<>();
    private final Deque<SentFrame> frames = new ArrayDeque<>();

    /** Items that the node has received, and that wait for a session there; by number. They hold up nothing else. */
    private final NavigableMap<Long, Outgoing> parked = new TreeMap<>();

    /** Unacknowledged picks that were resent to their member's next node, by identity. They are not resent from here again. */
    private final Set<PickProto> rerouted = Collections.newSetFromMap(new IdentityHashMap<>());

    private long parkedBytes;
    private int reserveUsed;
    private long retainedDeferred;
    private long firstSent = 1;
    private long bytes;
    private long progressNanos;
    /** The number whose way there and back is measured; one at a time. */
    private long timedItem = NO_ITEM;

    private long timedItemNanos;
    private boolean isTimedItemAlone;

    private boolean suspected;
    private boolean hasLeft;
    /** Whether the network has not taken what waits. */
    private boolean blocked;

    /**
     * What a lane has at one moment.
     *
     * @param nodeId the node that it goes to
     * @param blocked whether the network does not take what is not sent yet
     * @param frames frames that are not acknowledged
     * @param sent items in them
     * @param unsent items that are not sent yet
     * @param bytes about how many bytes all items have
     * @param silentNanos how long nothing has been acknowledged; 0 if there are no items
     */
    record Load(long nodeId, boolean blocked, int frames, int sent, int unsent, long bytes, long silentNanos) {}

    private record SentFrame(long lastItem, long sentNanos) {}

    OutLane(NodeRef peer, int lane, PeerHub hub, FrameWriter writer, KeptPicks kept, LoopMemory memory) {
        this.memory = memory;
        this.peer = peer;
        this.lane = lane;
        this.hub = hub;
        this.writer = writer;
        this.kept = kept;
        this.linger = new FrameLinger(hub.loop(PeerHub.loopOf(lane)), hub.env(), this::flush);
        this.stream = hub.env().randomLong();
        this.progressNanos = hub.env().nanoTime();
        this.window = new LaneWindow(progressNanos);
        this.loss = new LossDetector(hub.env());
    }

    NodeRef peer() {
        return peer;
    }

    /** The number of this row of items; that to another life of the node has another one. */
    long stream() {
        return stream;
    }

    /** The peer's {@link PeerItems#retainedDeferred} at its last acknowledgement. */
    long retainedDeferred() {
        return retainedDeferred;
    }

    boolean isEmpty() {
        return hasDeliveredAll() && parked.isEmpty();
    }

    private boolean hasDeliveredAll() {
        return unsent.isEmpty() && sent.isEmpty();
    }

    Load load(long nowNanos) {
        long silent = isEmpty() ? 0 : nowNanos - progressNanos;
        return new Load(peer.id(), blocked, frames.size(), sent.size() + parked.size(), unsent.size(), bytes, silent);
    }

    boolean isFull() {
        return isOverLimit(unsent.size() + sent.size(), bytes - parkedBytes, memory);
    }

    /** Whether publishers have to slow down. */
    boolean isCongested() {
        return isFull()
                || window.isExceededBy(unsent.size() + sent.size(), bytes - parkedBytes)
                        && !isSilent(hub.env().nanoTime(), MAX_PACED_SILENCE_NANOS);
    }

    /** Holds while more than this many of the items so far are in flight. Later items do not prolong it. */
    Congestion inFlightAbove(long items) {
        long limit = firstSent + sent.size() + unsent.size() - items;
        return awaitsAcks ->
                firstSent < limit && !isSilent(hub.env().nanoTime(), MAX_PACED_SILENCE_NANOS) && !isEmpty();
    }

    /** Whether there is room for a message that may be dropped. */
    boolean admit(Message message) {
        if (!isFull()) {
            reserveUsed = 0;
            return true;
        }
        int size = Outgoing.sizeOf(message);
        boolean fits = size <= SMALL_BYTES && reserveUsed + size <= RESERVE_BYTES;
        reserveUsed += fits ? size : 0;
        return fits;
    }

    /** Parked items have the same limits, of their own. */
    boolean hasTooManyParked() {
        return isOverLimit(parked.size(), parkedBytes, memory);
    }

    static boolean isOverLimit(int items, long itsBytes, LoopMemory memory) {
        return items >= MAX_ITEMS
                || itsBytes >= MAX_BYTES
                || itsBytes >= FREE_BYTES && memory.budget().isCrowded(Holder.LANES);
    }

    void add(Outgoing item) {
        if (isEmpty()) {
            progressNanos = hub.env().nanoTime();
        }
        unsent.add(suspected ? released(item) : item);
        weigh(item.size());
        linger.onQueued(item.message(), unsent.size(), hub.settings().batchSize());
        if (unsent.size() == hub.settings().batchSize()) {
            // a full frame does not wait for the end of the turn: its messages are still in the caches;
            // what the network does not take is not written again for each item that follows
            flush();
        }
    }

    /** Whether the lane will flush itself shortly. */
    boolean isLingering() {
        return linger.isLingering();
    }

    /** Sends the queued items, unless they linger, as far as the network accepts them. */
    void flush() {
        Detours network = hub.network();
        blocked = network == null && !unsent.isEmpty();
        while (network != null
                && !linger.isLingering()
                && !unsent.isEmpty()
                && frames.size() < hub.settings().windowFrames()) {
            // when the window limits an idle lane, one item goes ahead to measure the distance
            boolean measures = sent.isEmpty() && window.isExceededBy(unsent.size(), bytes - parkedBytes);
            int maxCount = measures ? 1 : hub.settings().batchSize();
            int size = 0;
            int count = 0;
            for (Iterator<Outgoing> next = unsent.iterator();
                    next.hasNext() && count < maxCount && size < MAX_FRAME_BYTES;
                    count++) {
                size += next.next().size();
            }
            FrameProto header = hub.frame(peer)
                    .setStream(stream)
                    .setFirst(firstSent + sent.size())
                    .build();
            if (!network.send(peer.id(), lane, writer.write(header, unsent, count))) {
                blocked = true;
                return;
            }
            for (int i = 0; i < count; i++) {
                sent.add(unsent.poll());
            }
            SentFrame frame =
                    new SentFrame(firstSent + sent.size() - 1, hub.env().nanoTime());
            frames.add(frame);
            linger.onSent();
            if (timedItem == NO_ITEM) {
                timedItem = frame.lastItem();
                timedItemNanos = frame.sentNanos();
                isTimedItemAlone = sent.size() == 1;
            }
        }
    }

    /** The stream has been opened anew: what was not acknowledged may not have arrived. */
    void resend() {
        while (!sent.isEmpty()) {
            unsent.addFirst(sent.pollLast());
        }
        frames.clear();
        loss.onRetransmit();
        timedItem = NO_ITEM;
        flush();
    }

    /** The node has accepted everything up to a number, and perhaps a range behind that. */
    void acknowledged(Frame ack) {
        retainedDeferred = Math.max(retainedDeferred, ack.retainedDeferred);
        boolean isAdjacent = ack.rangeFirst <= Math.max(firstSent, ack.acknowledged + 1);
        long upTo = isAdjacent ? Math.max(ack.acknowledged, ack.rangeLast) : ack.acknowledged;
        if (upTo >= firstSent || hasDeliveredAll()) {
            onProgress();
            window.advance(progressNanos);
            suspected = false;
        }
        if (timedItem != NO_ITEM && timedItem <= upTo) {
            hub.forwardLatency().record(progressNanos - timedItemNanos);
            window.onRoundTrip(progressNanos - timedItemNanos, isTimedItemAlone);
            timedItem = NO_ITEM;
        }
        if (!parked.isEmpty()) {
            unpark(parked.headMap(ack.acknowledged, true), ack);
            unpark(parked.subMap(ack.rangeFirst, true, ack.rangeLast, true), ack);
        }
        while (firstSent <= upTo && !sent.isEmpty()) {
            long number = firstSent++;
            Outgoing item = sent.poll();
            window.onAccepted(item.size());
            if (ack.isParked(number)) {
                parked.put(number, item);
                parkedBytes += item.size();
            } else {
                accepted(item, ack);
            }
        }
        while (!frames.isEmpty() && frames.peek().lastItem() <= upTo) {
            frames.poll();
        }
        if (loss.isLoss(ack.hasGap)) {
            resend();
        } else {
            flush();
        }
    }

    /** The node has acknowledged items, or has received a part of a frame. */
    void onProgress() {
        restartTimers(hub.env().nanoTime());
        SentFrame oldest = frames.peek();
        if (oldest != null && progressNanos - oldest.sentNanos() > SLOW_FRAME_NANOS) {
            hub.progress().frames(peer.id()).onProgress(oldest.sentNanos());
        }
    }

    private void restartTimers(long nanos) {
        progressNanos = nanos;
        loss.onProgress();
    }

    /** The time in which the oldest frame waits behind those of other lanes is no silence. */
    private void discountQueueing(long nowNanos) {
        SentFrame oldest = frames.peek();
        if (oldest != null) {
            long stalled = hub.progress().frames(peer.id()).stalledNanos(oldest.sentNanos());
            if (stalled < nowNanos - oldest.sentNanos() && stalled < nowNanos - progressNanos) {
                restartTimers(nowNanos - stalled);
            }
        }
    }

    private void sendLossProbe() {
        Detours network = hub.network();
        if (network != null) {
            FrameProto.Builder frame = hub.frame(peer)
                    .setStream(stream)
                    .setProbe(firstSent + sent.size() - 1)
                    .addItems(Items.QUESTION);
            network.send(peer.id(), lane, frame.build().toByteArray());
        }
    }

    private void unpark(Map<Long, Outgoing> covered, Frame ack) {
        for (long number : List.copyOf(covered.keySet())) {
            Outgoing item = ack.isParked(number) ? null : parked.remove(number);
            if (item != null) {
                parkedBytes -= item.size();
                accepted(item, ack);
            }
        }
    }

    private void accepted(Outgoing item, Frame ack) {
        weigh(-item.size());
        if (item.pick() != null) {
            kept.accepted(item.pick().getKept());
            if (!rerouted.isEmpty()) {
                rerouted.remove(item.pick());
            }
        }
        item.settle();
        if (item.taken() != null) {
            item.taken().accept(ack.applied);
        }
    }

    /** Checks whether the node has been silent for too long, apart from a time in which this loop was paused. */
    void tick(long nowNanos, long pausedNanos, long suspectNanos) {
        window.advance(nowNanos);
        progressNanos += Math.min(pausedNanos, nowNanos - progressNanos);
        discountQueueing(nowNanos);
        if (!suspected && !isEmpty() && nowNanos - progressNanos > suspectNanos) {
            suspected = true;
            parked.replaceAll((number, item) -> released(item));
            release(sent);
            release(unsent);
        }
        if (hasDeliveredAll() && isSilent(nowNanos, PARKED_POLL_NANOS)) {
            // the acknowledgement of the last parked item may have been lost
            add(new Outgoing(Items.QUESTION.toByteArray(), 0, null));
        }
        if (!sent.isEmpty() && loss.startsProbe(nowNanos - progressNanos)) {
            // a relay may have dropped a frame, and so may a node that did not know its incarnation yet
            sendLossProbe();
        }
        flush();
    }

    private void release(Deque<Outgoing> items) {
        for (int left = items.size(); left > 0; left--) {
            items.add(released(items.poll()));
        }
    }

    private Outgoing released(Outgoing item) {
        return item.isAwaited() && !hasLeft ? item : item.released();
    }

    /** The node has left: what was for sessions with copies has followed them, and waits no longer than anything else. */
    void left() {
        hasLeft = true;
        suspected = false;
    }

    /** This node begins a new life, in which acknowledgements of the one before do not count. */
    void goOn() {
        restartTimers(hub.env().nanoTime());
        resend();
    }

    /** What is not acknowledged, in order. */
    List<Outgoing> unacknowledged() {
        List<Outgoing> left = new ArrayList<>(parked.values());
        left.addAll(sent);
        left.addAll(unsent);
        return left;
    }

    /** How many items the lane has ever had. */
    long itemsAdded() {
        return firstSent - 1 + sent.size() + unsent.size();
    }

    void markRerouted(Outgoing item) {
        rerouted.add(item.pick());
    }

    boolean isRerouted(Outgoing item) {
        return rerouted.contains(item.pick());
    }

    /** Whether the node has not acknowledged anything for so long though it should. */
    boolean isSilent(long nowNanos, long nanos) {
        return !isEmpty() && nowNanos - progressNanos > nanos;
    }

    /** Ends the lane; gives what was not acknowledged, in order. */
    List<Outgoing> end() {
        List<Outgoing> left = unacknowledged();
        parked.clear();
        parkedBytes = 0;
        sent.clear();
        unsent.clear();
        weigh(-bytes);
        return left;
    }

    private void weigh(long more) {
        bytes += more;
        memory.lanes().add(more);
    }
}
