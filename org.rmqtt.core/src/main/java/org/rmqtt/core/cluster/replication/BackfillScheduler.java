package org.rmqtt.core.cluster.replication;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.cluster.flow.TransferRate;
import org.rmqtt.core.env.Environment;
import org.rmqtt.wire.BackfillProto;

/**
 * Gives the backfills of one loop their turns: a few transfers at a time, at a bounded rate. A transfer counts until the receiver has
 * synced it, so the receiver's disk sets the pace. Confined to the loop.
 */
public final class BackfillScheduler {
    private static final int MAX_IN_FLIGHT = 4;
    private static final long CHECK_MILLIS = 500;

    final BackfillLink link;
    private final SessionLoop loop;
    private final Environment env;
    private final TransferRate rate;
    // each inbox is in one of these at most
    private final Set<Backfill> urgent = new LinkedHashSet<>();
    private final Set<Backfill> background = new LinkedHashSet<>();
    private final Map<Long, Backfill> inFlight = new HashMap<>();
    /** The fetched batches that this node has not synced yet. A follower replies only after its own fsync. */
    private int unsynced;

    private long lastId;
    private long pausedUntilNanos;
    private boolean isPacing;

    /** The scheduler of a loop; all of a node share the rate. */
    public BackfillScheduler(Environment env, SessionLoop loop, BackfillLink link, TransferRate rate) {
        this.env = env;
        this.pausedUntilNanos = env.nanoTime();
        this.loop = loop;
        this.link = link;
        this.rate = rate;
    }

    /** Queues an inbox that has no transfer in flight. */
    void add(Backfill backfill, boolean isUrgent) {
        assert loop.isInside() && !inFlight.containsValue(backfill);
        if (isUrgent) {
            background.remove(backfill);
            urgent.add(backfill);
        } else if (!urgent.contains(backfill)) {
            background.add(backfill);
        }
        loop.execute(this::start);
    }

    /** The same after a while, for an inbox that waits for a node or the journal. */
    void retry(Backfill backfill, long delayNanos) {
        loop.schedule(backfill::resume, delayNanos, TimeUnit.NANOSECONDS);
    }

    private void start() {
        while (inFlight.size() < MAX_IN_FLIGHT && (!urgent.isEmpty() || (!background.isEmpty() && !isPaced()))) {
            Iterator<Backfill> first = (urgent.isEmpty() ? background : urgent).iterator();
            Backfill next = first.next();
            first.remove();
            long id = ++lastId;
            inFlight.put(id, next);
            if (next.begin(BackfillProto.newBuilder().setId(id).setLoop(loop.index()))) {
                watch(id);
            } else {
                inFlight.remove(id);
            }
        }
    }

    private boolean isPaced() {
        if (inFlight.size() + unsynced >= MAX_IN_FLIGHT) {
            return true;
        }
        long delay = pausedUntilNanos - env.nanoTime();
        if (delay > 0 && !isPacing) {
            isPacing = true;
            loop.schedule(
                    () -> {
                        isPacing = false;
                        start();
                    },
                    delay,
                    TimeUnit.NANOSECONDS);
        }
        return delay > 0;
    }

    private void watch(long id) {
        loop.schedule(() -> checkTimeout(id), CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void checkTimeout(long id) {
        Backfill backfill = inFlight.get(id);
        if (backfill != null && backfill.isOverdue()) {
            inFlight.remove(id);
            backfill.timedOut();
            start();
        } else if (backfill != null) {
            watch(id);
        }
    }

    /** Whether a transfer has neither finished nor timed out. */
    boolean isInFlight(long id) {
        return inFlight.containsKey(id);
    }

    /** Bytes have been moved for which no client waits. */
    void moved(long bytes) {
        pausedUntilNanos = rate.reserve(bytes);
    }

    /** This node has begun to sync fetched entries. */
    void onSyncStarted() {
        unsynced++;
    }

    void onSynced() {
        unsynced--;
        loop.execute(this::start);
    }

    /** Another node has replied to a request for an inbox. */
    public void onReply(long node, long inbox, long term, BackfillProto reply) {
        assert loop.isInside();
        Backfill backfill = inFlight.get(reply.getId());
        if (backfill != null && backfill.awaits(node, inbox, term)) {
            inFlight.remove(reply.getId());
            backfill.onReply(reply);
            start();
        }
    }
}
