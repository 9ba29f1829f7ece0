package org.rmqtt.bridge;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.bridge.Parcel.Stage;

/** The parcels of one batch of the feed, which is acknowledged when all are settled. Its lock guards their stages. */
final class Load {
    private final Outlet outlet;

    /** Null for a message that is not from the feed's window: a preview or a sample. */
    private final Feed.@Nullable Batch batch;

    private final List<Parcel> parcels = new ArrayList<>();
    private int open;

    /** The places that were acknowledged ahead of the batch, and the value of {@code open} at that time. */
    private final BitSet acknowledged = new BitSet();

    private int openAtAcknowledgement = -1;

    Load(Outlet outlet, Feed.@Nullable Batch batch) {
        this.outlet = outlet;
        this.batch = batch;
    }

    Outlet outlet() {
        return outlet;
    }

    Trail trail() {
        return outlet.site().trail();
    }

    /** Whether its messages are from the feed's window. */
    boolean isQueued() {
        return batch != null;
    }

    boolean isInherited(int place) {
        return batch != null && batch.isInherited(place);
    }

    /** See {@link Rejection#sourceOf}. A retried dead letter is a new queue entry, with a number of its own. */
    String sourceOf(Parcel parcel) {
        long number = batch == null ? 0 : batch.messages().get(parcel.place).number();
        return number == 0
                ? ""
                : Long.toHexString(parcel.queuedMillis) + "-" + Long.toHexString(number) + "-" + parcel.route();
    }

    boolean isWithdrawn() {
        return batch != null && batch.isWithdrawn();
    }

    void recordDrop(int place, DropReason reason) {
        if (batch != null) {
            batch.recordDrop(place, reason);
        }
    }

    /** Before any is sent. */
    synchronized void add(Parcel parcel) {
        parcels.add(parcel);
        open++;
    }

    List<Parcel> parcels() {
        return parcels;
    }

    /** How many parcels are not settled. */
    synchronized int open() {
        return open;
    }

    /** How many messages have a parcel that is not settled. */
    synchronized long openMessages() {
        return parcels.stream()
                .filter(parcel -> parcel.stage != Stage.SETTLED)
                .mapToInt(parcel -> parcel.place)
                .distinct()
                .count();
    }

    /** Changes the stage of a parcel if it is the expected one. */
    synchronized boolean move(Parcel parcel, Stage from, Stage to) {
        boolean isExpected = parcel.stage == from;
        if (isExpected) {
            parcel.stage = to;
        }
        return isExpected;
    }

    /** Returns false if the parcel was settled before. */
    boolean settle(Parcel parcel) {
        boolean isLast;
        synchronized (this) {
            if (parcel.stage == Stage.SETTLED) {
                return false;
            }
            parcel.stage = Stage.SETTLED;
            isLast = --open == 0;
        }
        if (isLast && batch != null) {
            outlet.site().meters().waited(parcel.queuedMillis);
            batch.acknowledge();
        }
        if (isLast) {
            dequeued(new BitSet());
        }
        return true;
    }

    /** Removes the messages whose parcels are all settled from the queue, so that only the others occupy the window. */
    void acknowledgeSettled() {
        BitSet pending = new BitSet();
        synchronized (this) {
            if (batch == null || open == openAtAcknowledgement) {
                return;
            }
            openAtAcknowledgement = open;
            parcels.stream()
                    .filter(parcel -> parcel.stage != Stage.SETTLED)
                    .forEach(parcel -> pending.set(parcel.place));
        }
        for (int place = 0; place < batch.messages().size(); place++) {
            if (!pending.get(place) && !acknowledged.get(place)) {
                acknowledged.set(place);
                batch.acknowledgeOne(place);
            }
        }
        dequeued(pending);
    }

    /** Runs the actions of all parcels but those at some places. */
    private void dequeued(BitSet pending) {
        List<Runnable> actions = new ArrayList<>();
        synchronized (this) {
            for (Parcel parcel : parcels) {
                if (parcel.onDequeued != null && !pending.get(parcel.place)) {
                    actions.add(parcel.onDequeued);
                    parcel.onDequeued = null;
                }
            }
        }
        if (!isWithdrawn()) {
            actions.forEach(Runnable::run);
        }
    }

    /** The connection is lost: returns the parcels that are to be sent again, in order. */
    synchronized List<Parcel> rewind() {
        parcels.forEach(parcel -> move(parcel, Stage.IN_FLIGHT, Stage.UNSENT));
        return parcels.stream().filter(parcel -> parcel.stage == Stage.UNSENT).toList();
    }
}
