package org.rmqtt.core.cluster.peer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.rmqtt.core.limits.budget.Steps;
import org.rmqtt.core.limits.budget.WorkAccount;
import org.rmqtt.wire.FrameProto;

/**
 * What one lane of another node brings: frames are taken in their order when this node has applied what their sender had, repeated
 * items are left out, and what was accepted is acknowledged. Confined to one loop.
 *
 * <p>Acknowledgements are cumulative. Items that wait for a session for too long are <em>parked</em>: the acknowledgement then names
 * them, and covers the items behind them, so that other publishers do not wait.
 */
final class InLane {
    /** An item is parked after once or twice this time. All parked items are reported at this interval. */
    private static final long PARK_MILLIS = 100;

    private final long node;
    private final int lane;
    private final LaneSet loop;
    private final PeerHub hub;
    private final WorkAccount account;
    private final Deque<Frame> waiting = new ArrayDeque<>();
    private final Deque<Acceptance> accepting = new ArrayDeque<>();
    private final Set<Acceptance> parked = new LinkedHashSet<>();
    private long stream;
    private long senderIncarnation;
    private long receiverIncarnation;
    private long last;

    /** All items up to this number are accepted or parked. */
    private long passed;

    /** The sender has been told of {@link #passed} up to this number. */
    private long reported;

    private long acknowledged;
    private long marked;
    private boolean isYielding;
    private boolean hasGap;
    private boolean ackScheduled;
    private boolean parkingScheduled;

    /** The new items of a frame, until all loops and nodes that have to take them have done so. */
    final class Acceptance {
        private final long first;
        private long upTo;
        private int handovers = 1;
        private int open;

        /** For each item, how many still have something to do; null while that is nobody. */
        private int[] openByItem;

        private Acceptance(long first, long upTo) {
            this.first = first;
            this.upTo = upTo;
        }

        /** Somebody more has something to do for an item. */
        void open(long number) {
            assert loop.loop().isInside();
            openByItem = openByItem == null ? new int[(int) (upTo - first + 1)] : openByItem;
            openByItem[(int) (number - first)]++;
            open++;
        }

        /** Somebody has done it; any thread. */
        void settle(long number) {
            loop.loop().execute(() -> {
                openByItem[(int) (number - first)]--;
                open--;
                advance(this);
            });
        }

        private void handedOver() {
            handovers--;
            advance(this);
        }

        private boolean isDone() {
            return handovers == 0 && open == 0;
        }
    }

    InLane(long node, int lane, LaneSet loop, PeerHub hub) {
        this.node = node;
        this.lane = lane;
        this.loop = loop;
        this.hub = hub;
        this.account = new WorkAccount(loop.delivery().budget());
    }

    long node() {
        return node;
    }

    /** How many frames wait until this node has applied what their sender had. */
    int frames() {
        return waiting.size();
    }

    /** How many items have been taken and not acknowledged. */
    long unacknowledged() {
        return last - acknowledged;
    }

    /** Whether everything that has come is taken and acknowledged. */
    boolean isIdle() {
        return waiting.isEmpty() && acknowledged == last;
    }

    void mark() {
        marked = last;
    }

    /** Whether all is acknowledged that had been taken at the {@link #mark}. */
    boolean hasAcknowledgedMark() {
        return acknowledged >= marked;
    }

    void onFrame(Frame frame) {
        if (frame.senderIncarnation < senderIncarnation || frame.receiverIncarnation < receiverIncarnation) {
            return;
        }
        senderIncarnation = frame.senderIncarnation;
        receiverIncarnation = frame.receiverIncarnation;
        if (frame.stream != stream) {
            stream = frame.stream;
            last = 0;
            passed = 0;
            reported = 0;
            acknowledged = 0;
            marked = 0;
            waiting.clear();
            accepting.clear();
            parked.clear();
        }
        waiting.add(frame);
        proceed();
    }

    /** The sender is dead: what waits here has not been taken. */
    void drop() {
        waiting.clear();
    }

    /** Takes in what this node is ready for. */
    void proceed() {
        while (!waiting.isEmpty() && !isYielding && !hub.isSuspended(lane)) {
            Frame frame = waiting.peek();
            if (hub.applied() < frame.needed) {
                hub.whenApplied(frame.needed, loop.loop(), this::proceed);
                return;
            }
            waiting.poll();
            take(frame);
        }
    }

    private void take(Frame frame) {
        long upTo = frame.first + frame.count - 1;
        if (frame.first > last + 1) {
            return;
        }
        if (upTo <= last) {
            hasGap = frame.probe > last;
            scheduleAck();
            return;
        }
        Acceptance acceptance = new Acceptance(last + 1, upTo);
        long loops = 0;
        loop.intake().open();
        int item = 0;
        while (item < frame.count && !isYielding) {
            boolean isNew = frame.first + item > last;
            loops |= loop.intake().take(node, lane, frame, item++, isNew, acceptance);
            if (isNew && lane < PeerHub.CONTENT_LANES) {
                chargeDelivery();
            }
        }
        if (item < frame.count) {
            // the next pass skips the items of this one as repeats
            waiting.addFirst(frame);
        }
        last = frame.first + item - 1;
        acceptance.upTo = last;
        accepting.add(acceptance);
        for (long rest = loops; rest != 0; rest &= rest - 1) {
            acceptance.handovers++;
            loop.delivery()
                    .after(
                            hub.loop(Long.numberOfTrailingZeros(rest)),
                            () -> loop.loop().execute(acceptance::handedOver));
        }
        acceptance.handedOver();
        scheduleParking();
    }

    /** A lane yields like a local publisher: when it has used its share of the round, and during a large fan-out. */
    private void chargeDelivery() {
        long steps = loop.delivery().takeWork();
        account.charge(Steps.PACKET + steps);
        if (account.isOutOfSteps()) {
            isYielding = true;
            BooleanSupplier isFanningOut = loop.delivery().pendingFanOut();
            account.suspend(List.of(node), () -> resumeAfter(isFanningOut));
        }
    }

    private void resumeAfter(BooleanSupplier isFanningOut) {
        if (isFanningOut.getAsBoolean()) {
            loop.loop().schedule(() -> resumeAfter(isFanningOut), 1, TimeUnit.MILLISECONDS);
        } else {
            isYielding = false;
            proceed();
        }
    }

    private void advance(Acceptance acceptance) {
        if (acceptance.isDone()) {
            parked.remove(acceptance);
            while (!accepting.isEmpty() && accepting.peek().isDone()) {
                passed = accepting.poll().upTo;
            }
            scheduleAck();
        }
    }

    /** Only messages are parked: the other lanes wait for this node's disk, which their senders must notice. */
    private void scheduleParking() {
        if (!parkingScheduled && lane < PeerHub.CONTENT_LANES && !(accepting.isEmpty() && parked.isEmpty())) {
            parkingScheduled = true;
            long upTo = last;
            loop.loop().schedule(() -> park(upTo), PARK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void park(long upTo) {
        parkingScheduled = false;
        for (Acceptance next = accepting.peek();
                next != null && next.handovers == 0 && (next.upTo <= upTo || next.isDone());
                next = accepting.peek()) {
            passed = accepting.poll().upTo;
            if (!next.isDone()) {
                parked.add(next);
            }
        }
        if (!parked.isEmpty()) {
            // all of them each time, since a reply may be lost
            reported = accepted();
            acknowledge(parkedItems());
        }
        scheduleParking();
    }

    /** The parked items, each as its distance from the one before. */
    private List<Long> parkedItems() {
        List<Long> distances = new ArrayList<>();
        long before = reported + 1;
        for (Acceptance each : parked) {
            for (int item = 0; item < each.openByItem.length; item++) {
                if (each.openByItem[item] > 0) {
                    distances.add(each.first + item - before);
                    before = each.first + item;
                }
            }
        }
        return distances;
    }

    /** All items up to this number are accepted. */
    private long accepted() {
        return parked.isEmpty() ? passed : parked.iterator().next().first - 1;
    }

    private void scheduleAck() {
        if (!ackScheduled) {
            ackScheduled = true;
            loop.loop().afterInput(() -> {
                ackScheduled = false;
                acknowledge(List.of());
            });
        }
    }

    private void acknowledge(List<Long> parkedItems) {
        long accepted = accepted();
        FrameProto.Builder ack = FrameProto.newBuilder()
                .setStream(stream)
                .setAcknowledged(accepted)
                .setGap(hasGap);
        hasGap = false;
        if (!parked.isEmpty() && reported < passed) {
            ack.setRangeFirst(reported + 1).setRangeLast(passed).addAllParked(parkedItems);
        }
        reported = passed;
        if (hub.acknowledge(node, senderIncarnation, lane, ack)) {
            acknowledged = accepted;
        }
    }

    /** Acknowledges again what could not be acknowledged before. */
    void tick() {
        if (acknowledged < accepted()) {
            acknowledge(List.of());
        }
        proceed();
    }
}
