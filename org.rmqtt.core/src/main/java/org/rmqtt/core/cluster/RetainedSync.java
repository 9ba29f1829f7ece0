package org.rmqtt.core.cluster;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.peer.PeerHub;
import org.rmqtt.core.peer.RetainedCopies;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.retain.RetainedMessages.Copy;
import org.rmqtt.wire.HeartbeatProto;
import org.rmqtt.wire.ItemProto;
import org.rmqtt.wire.RetainedProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the retained messages of all nodes equal. Each change goes to every node at once; nodes compare digests with every
 * sign of life, and one that finds a difference twice in a row sends all it has, removals included: the newer version
 * wins, so both sides end with the same.
 */
final class RetainedSync {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedSync.class);

    private static final int BATCH = 500;
    private static final long PAUSE_MILLIS = 5;
    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** Nodes that start together have found each other after this time. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Retained messages are waited for as long as further ones come at least so often, and not longer than {@link #WAIT_NANOS}. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(120);

    private final RetainedMessages retained;
    private final PeerHub hub;
    private final SessionLoop loop;

    private final LongSupplier nanos;
    private final OutageClock outage = new OutageClock(RetainedMessages.REMEMBERED_MILLIS);
    private final Map<Long, Comparison> comparisons = new HashMap<>();
    private boolean settled;

    /** Whether this node's store must not decide what the cluster retains. */
    private boolean isSuspect;

    private boolean hasJoined;
    private long joinedNanos;
    private long grownNanos;
    private int most;
    private volatile boolean whole;

    private static final class Comparison {
        final boolean wasSettled;
        boolean isSettled;
        boolean isSuspect;
        boolean equal;
        int differences;
        boolean sending;
        long lastSentNanos;

        /** Begins with what another node says first. */
        Comparison(boolean wasSettled, long nowNanos) {
            this.lastSentNanos = nowNanos - REST_NANOS;
            this.wasSettled = wasSettled;
        }
    }

    RetainedSync(RetainedMessages retained, PeerHub hub, SessionLoop loop, LongSupplier nanos) {
        this.retained = retained;
        this.hub = hub;
        this.loop = loop;

        this.nanos = nanos;
    }

    /** This node has a place in the cluster. What others may have removed so long ago that nobody knows is discarded. */
    void joined(boolean isStoreSuspect) {
        long since = outage.ended(hub.env().currentTimeMillis());
        if (since != 0 && !hub.peers().isEmpty()) {
            LOG.warn(
                    "This node was offline for longer than tombstones are stored: {} older retained messages are"
                            + " discarded and replicated again",
                    retained.discardBefore(since));
        }
        synchronized (this) {
            if (isStoreSuspect && !hasJoined) {
                isSuspect = true;
                retained.doubtStore();
            }
            hasJoined = true;
            comparisons.clear();
            settled = false;
            whole = false;
            most = 0;
            joinedNanos = nanos.getAsLong();
            grownNanos = joinedNanos;
        }
    }

    /**
     * What a store has brought is old. If another node was there before this one, what that one has not was removed; if there
     * is none, it is what the cluster retains.
     *
     * @return whether that is decided
     */
    synchronized boolean settle() {
        List<Comparison> others =
                hub.peers().stream().map(peer -> comparisons.get(peer.id())).toList();
        if (others.stream().anyMatch(other -> other != null && knowsBetter(other) && other.equal)) {
            int discarded = retained.discardDoubtful();
            if (discarded > 0) {
                LOG.warn("Discarded {} persisted retained messages: the cluster no longer has them", discarded);
            }
            settled = true;
        } else if (nanos.getAsLong() - joinedNanos > SETTLE_NANOS
                && others.stream().noneMatch(other -> other == null || knowsBetter(other))) {
            retained.trustStore();
            settled = true;
        }
        isSuspect &= !settled;
        return settled;
    }

    private boolean knowsBetter(Comparison other) {
        return other.wasSettled || isSuspect && !other.isSuspect;
    }

    synchronized boolean isSuspect() {
        return isSuspect;
    }

    /** Another node has sent a heartbeat. */
    synchronized void onHeartbeat(long node, HeartbeatProto heartbeat) {
        compare(node, heartbeat.getRetainedDigest(), heartbeat.getRetainedSettled());
        comparisons.get(node).isSuspect = heartbeat.getRetainedSuspect();
    }

    /**
     * Another node has said what it has.
     *
     * @param isSettled what it says of {@link #settle}
     */
    synchronized void compare(long node, long digest, boolean isSettled) {
        outage.heard(hub.env().currentTimeMillis());
        Comparison comparison =
                comparisons.computeIfAbsent(node, id -> new Comparison(isSettled, nanos.getAsLong() - 1));
        comparison.isSettled = isSettled;
        comparison.equal = digest == retained.digest();
        comparison.differences = comparison.equal ? 0 : comparison.differences + 1;
        long now = nanos.getAsLong();
        if (comparison.differences >= 2 && !comparison.sending && now - comparison.lastSentNanos > REST_NANOS) {
            comparison.sending = true;
            comparison.lastSentNanos = now;
            Iterator<Copy> copies = retained.copies().iterator();
            loop.execute(() -> send(node, comparison, copies));
        }
    }

    private void send(long node, Comparison comparison, Iterator<Copy> copies) {
        for (int i = 0;
                i < hub.env().batchLimit(BATCH)
                        && copies.hasNext()
                        && !hub.lanes(loop).isFull(node);
                i++) {
            RetainedProto proto = RetainedCopies.encode(copies.next());
            hub.lanes(loop).send(node, ItemProto.newBuilder().setRetained(proto).build());
        }
        if (copies.hasNext() && hub.peer(node) != null) {
            loop.schedule(() -> send(node, comparison, copies), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            synchronized (this) {
                comparison.sending = false;
            }
        }
    }

    /**
     * Whether this node has what the cluster retains, or need not wait for it any longer; asked again and again after {@link
     * #joined}. It has it if a node that was there before has the same, or if none was and all have the same. Of what only a
     * node has that is away, nobody here knows.
     */
    synchronized boolean isWhole() {
        if (!whole) {
            whole = !isSuspect && isLevel() || isLate();
        }
        return whole;
    }

    /** What {@link #isWhole} has said last; any thread. */
    boolean wasWhole() {
        return whole;
    }

    private boolean isLevel() {
        List<Comparison> others =
                hub.peers().stream().map(peer -> comparisons.get(peer.id())).toList();
        return others.stream().anyMatch(other -> other != null && other.isSettled && other.equal)
                || others.stream().allMatch(other -> other != null && !other.isSettled && other.equal);
    }

    private boolean isLate() {
        long now = nanos.getAsLong();
        if (retained.count() > most) {
            most = retained.count();
            grownNanos = now;
        }
        boolean late = now - grownNanos > STALL_NANOS || now - joinedNanos > WAIT_NANOS;
        if (late) {
            LOG.warn(
                    "Retained messages may be missing on this node: after {} s it has {}, and no other node reports"
                            + " the same set; synchronization continues",
                    TimeUnit.NANOSECONDS.toSeconds(now - joinedNanos),
                    most);
        }
        return late;
    }

    synchronized void forget() {
        comparisons.clear();
        settled = false;
    }
}
