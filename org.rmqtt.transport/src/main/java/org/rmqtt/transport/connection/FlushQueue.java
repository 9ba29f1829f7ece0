package org.rmqtt.transport.connection;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.rmqtt.api.connection.SessionLoop;

/**
 * The connections of one loop that have unflushed output. One task at the end of the turn flushes them, so a connection causes one
 * system call however many packets it was sent. Confined to the loop.
 *
 * <p>The loop polls for input after a slice of connections or bytes. Packets for a single client, fan-outs and bulk data each have their
 * own slices, so an acknowledgement never waits behind the other two.
 */
public final class FlushQueue implements Runnable {
    /** This many replies take about a millisecond. */
    private static final int URGENT_SLICE = 128;
    /** A fan-out writes more to each connection, and a connection that waits gathers more for its system call. */
    private static final int FAN_OUT_SLICE = 32;

    static final int BULK_BYTES = 32 << 10;
    static final int BULK_SLICE_BYTES = 4 << 20;

    /** A connection, as the queue sees it. */
    interface Flushable {
        /** Whether the output has a packet that is not part of a fan-out. */
        boolean isUrgent();

        long pendingBytes();

        /** Does nothing if there is no unflushed output. It may add the connection again. */
        void flushTurn();
    }

    private final SessionLoop loop;
    private final Set<Flushable> deferredUrgent = new LinkedHashSet<>();
    private final Set<Flushable> deferredFanOut = new LinkedHashSet<>();
    private final Set<Flushable> deferredBulk = new LinkedHashSet<>();
    private List<Flushable> waiting = new ArrayList<>();
    private List<Flushable> flushing = new ArrayList<>();

    /** Since the last poll. A client that reads as fast as its backlog is written would otherwise never end the turn. */
    private long bulkBytes;

    private boolean isScheduled;
    private boolean isNextSliceScheduled;

    /** A queue for the connections of a loop. */
    public FlushQueue(SessionLoop loop) {
        this.loop = loop;
    }

    /** Called when a connection gets output, and again when its output becomes urgent. */
    void add(Flushable connection) {
        waiting.add(connection);
        if (!isScheduled) {
            isScheduled = true;
            loop.execute(this);
        }
    }

    /** A connection leaves the loop. */
    void remove(Flushable connection) {
        waiting.removeIf(connection::equals);
        deferredUrgent.remove(connection);
        deferredFanOut.remove(connection);
        deferredBulk.remove(connection);
    }

    @Override
    public void run() {
        isScheduled = false;
        List<Flushable> batch = waiting;
        waiting = flushing;
        flushing = batch;
        int urgent = 0;
        int fanOut = 0;
        for (int i = 0; i < batch.size(); i++) {
            Flushable connection = batch.get(i);
            boolean isUrgent = connection.isUrgent();
            if (connection.pendingBytes() >= BULK_BYTES
                    || (isUrgent ? urgent++ < URGENT_SLICE : fanOut++ < FAN_OUT_SLICE)) {
                flush(connection);
            } else {
                (isUrgent ? deferredUrgent : deferredFanOut).add(connection);
            }
        }
        batch.clear();
        scheduleNextSlice();
    }

    private void flush(Flushable connection) {
        long bytes = connection.pendingBytes();
        if (bytes < BULK_BYTES) {
            connection.flushTurn();
        } else if (bulkBytes < BULK_SLICE_BYTES) {
            bulkBytes += bytes;
            connection.flushTurn();
        } else {
            deferredBulk.add(connection);
        }
    }

    private void scheduleNextSlice() {
        if (!isNextSliceScheduled && (bulkBytes > 0 || !deferredUrgent.isEmpty() || !deferredFanOut.isEmpty())) {
            isNextSliceScheduled = true;
            loop.afterInput(this::flushNextSlice);
        }
    }

    private void flushNextSlice() {
        isNextSliceScheduled = false;
        bulkBytes = 0;
        while (bulkBytes < BULK_SLICE_BYTES && !deferredBulk.isEmpty()) {
            flush(removeFirst(deferredBulk));
        }
        flushSlice(deferredUrgent, URGENT_SLICE);
        flushSlice(deferredFanOut, FAN_OUT_SLICE);
        scheduleNextSlice();
    }

    private void flushSlice(Set<Flushable> deferred, int slice) {
        for (int i = 0; i < slice && !deferred.isEmpty(); i++) {
            flush(removeFirst(deferred));
        }
    }

    private static Flushable removeFirst(Set<Flushable> deferred) {
        Iterator<Flushable> each = deferred.iterator();
        Flushable first = each.next();
        each.remove();
        return first;
    }
}
