package org.rmqtt.core.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.cluster.peer.RetainedCopies;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.retain.RetainedReplica;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.HeartbeatProto;
import org.rmqtt.wire.ItemProto;
import org.rmqtt.wire.RetainedRepairProto;
import org.rmqtt.wire.RetainedWatermarkProto;
import org.rmqtt.wire.RetainedWatermarksProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the retained messages of all nodes equal. Each change goes to every node at once; nodes compare digests with every
 * heartbeat, and one that finds a difference twice in a row starts a {@link RetainedRepair}: the newer version wins, so both
 * sides end with the same.
 */
final class RetainedSync {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedSync.class);

    private static final long PAUSE_MILLIS = 5;
    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** Nodes that start together have found each other after this time. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Retained messages are waited for as long as further ones come at least so often. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Publishers can add messages for ever. This limit does not cut short the first repair by another node. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(120);

    private final RetainedMessages retained;
    private final PeerHub hub;
    private final SessionLoop loop;

    private final LongSupplier nanos;
    private final OutageClock outage = new OutageClock(RetainedMessages.REMEMBERED_MILLIS);
    private final Map<Long, Comparison> comparisons = new HashMap<>();

    /** The repair that this node is running for each other one. Confined to the loop, as the next field. */
    private final Map<Long, RetainedRepair> repairs = new HashMap<>();

    private long lastRequest;
    private boolean settled;

    /** Whether this node's store must not decide what the cluster retains. */
    private boolean isSuspect;

    /** The number of this node's storage; 0 before the first heartbeat. */
    private volatile long store;

    private boolean hasJoined;
    private long joinedNanos;
    private long grownNanos;
    private int most;

    /** Whether another node has been offering messages since this one joined, and whether one has offered all. */
    private boolean isBeingRepaired;

    private boolean wasRepaired;
    private volatile boolean whole;

    private static final class Comparison {
        final boolean wasSettled;
        boolean isSettled;
        boolean isSuspect;
        boolean equal;
        int differences;
        boolean sending;
        long lastSentNanos;
        boolean isIncomplete;

        /** The other node's watermarks when this one last had all its messages, and this node's generation then. */
        RetainedWatermarksProto caughtUpWith;

        long caughtUpGeneration = -1;

        /** This node's generation when the other one began its repair; -1 if it has not. */
        long repairGeneration = -1;

        /** The incarnation of the other node that has been sent all messages of this one; null if none has. */
        NodeRef replicatedTo;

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

    /** This node has a place in the cluster. What others may have removed so long ago that no tombstone is left is held back. */
    void joined(boolean isStoreSuspect) {
        long since = outage.ended(hub.env().currentTimeMillis());
        if (since != 0 && !hub.peers().isEmpty()) {
            retained.replica().doubtBefore(since);
        }
        synchronized (this) {
            if (isStoreSuspect && !hasJoined) {
                isSuspect = true;
                retained.replica().doubtStore();
            }
            hasJoined = true;
            comparisons.clear();
            settled = false;
            whole = false;
            most = 0;
            isBeingRepaired = false;
            wasRepaired = false;
            joinedNanos = nanos.getAsLong();
            grownNanos = joinedNanos;
        }
    }

    /** Adds the retained messages to a heartbeat, which already names this node's storage. */
    synchronized void describe(HeartbeatProto.Builder heartbeat) {
        store = heartbeat.getStore();
        heartbeat.setRetainedSettled(settle()).setRetainedSuspect(isSuspect).setRetainedRepair(true);
        RetainedReplica.Summary summary = retained.replica().summary(store);
        heartbeat
                .setRetainedDigest(summary.digest())
                .setRetainedIncomplete(summary.isIncomplete())
                .setRetainedWatermarks(summary.watermarks());
    }

    /**
     * Decides on the old messages that this node holds back. One is discarded if a node that was there before has received it, and no
     * longer has it. All others are replicated.
     *
     * @return whether that is decided
     */
    synchronized boolean settle() {
        List<Comparison> others =
                hub.peers().stream().map(peer -> comparisons.get(peer.id())).toList();
        long generation = retained.replica().summary(store).generation();
        List<Comparison> witnesses = others.stream()
                .filter(other -> other != null && knowsBetter(other) && other.caughtUpGeneration == generation)
                .toList();
        if (!witnesses.isEmpty()) {
            int discarded = 0;
            for (Comparison witness : witnesses) {
                discarded += retained.replica().discardDeleted(witness.caughtUpWith, this::isOwn);
            }
            if (discarded > 0) {
                LOG.info("Discarded {} retained messages that were deleted while this node was offline", discarded);
            }
            retained.replica().trustStore();
            settled = true;
        } else if (nanos.getAsLong() - joinedNanos > SETTLE_NANOS
                && others.stream().noneMatch(other -> other == null || knowsBetter(other))) {
            retained.replica().trustStore();
            settled = true;
        }
        isSuspect &= !settled;
        return settled;
    }

    private boolean knowsBetter(Comparison other) {
        return other.wasSettled || isSuspect && !other.isSuspect;
    }

    /** A suspect storage has got a new number. */
    private boolean isOwn(RetainedWatermarkProto watermark) {
        NodeRef own = hub.own();
        return watermark.getStore() == store || isSuspect && own != null && watermark.getNode() == own.id();
    }

    /** Whether every other node has been sent the retained messages of this one, and one of them could store them. */
    synchronized boolean isReplicated() {
        List<NodeRef> peers = List.copyOf(hub.peers());
        if (peers.isEmpty() || retained.count() == 0) {
            return true;
        }
        RetainedReplica.Summary own = retained.replica().summary(store);
        return !own.holdsBack()
                && peers.stream()
                        .allMatch(peer -> comparisons.containsKey(peer.id())
                                && peer.equals(comparisons.get(peer.id()).replicatedTo))
                && (own.isIncomplete() || peers.stream().anyMatch(peer -> !comparisons.get(peer.id()).isIncomplete));
    }

    /** Another node has sent a heartbeat. */
    synchronized void onHeartbeat(long node, HeartbeatProto heartbeat) {
        outage.heard(hub.env().currentTimeMillis());
        Comparison comparison = comparisons.computeIfAbsent(
                node, id -> new Comparison(heartbeat.getRetainedSettled(), nanos.getAsLong() - 1));
        comparison.isSettled = heartbeat.getRetainedSettled();
        comparison.isSuspect = heartbeat.getRetainedSuspect();
        comparison.isIncomplete = heartbeat.getRetainedIncomplete();
        RetainedReplica.Summary own = retained.replica().summary(store);
        comparison.equal = heartbeat.getRetainedDigest() == own.digest();
        if (comparison.equal) {
            caughtUp(comparison, heartbeat.getRetainedWatermarks(), own.generation());
            comparison.replicatedTo = own.holdsBack() ? null : hub.peer(node);
        }
        comparison.differences = comparison.equal ? 0 : comparison.differences + 1;
        long now = nanos.getAsLong();
        if (comparison.differences >= 2 && !comparison.sending && now - comparison.lastSentNanos > REST_NANOS) {
            comparison.sending = true;
            comparison.lastSentNanos = now;
            loop.execute(() -> repair(node, comparison));
        }
    }

    private void caughtUp(Comparison comparison, RetainedWatermarksProto watermarks, long sinceGeneration) {
        retained.replica().caughtUp(watermarks, sinceGeneration);
        comparison.caughtUpWith = watermarks;
        comparison.caughtUpGeneration = sinceGeneration;
    }

    /** While publishers keep the digests different, only a whole repair shows that this node has caught up. */
    private synchronized void trackRepair(long node, RetainedRepairProto request) {
        Comparison comparison = comparisons.get(node);
        if (comparison != null && request.getDigestsCount() > 0) {
            comparison.repairGeneration = retained.replica().summary(store).generation();
        } else if (comparison != null && request.hasWatermarks()) {
            caughtUp(comparison, request.getWatermarks(), comparison.repairGeneration);
        }
    }

    private void repair(long node, Comparison comparison) {
        RetainedReplica.Summary own = retained.replica().summary(store);
        NodeRef peer = hub.peer(node);
        RetainedRepair repair = new RetainedRepair(retained, hub, loop, node, () -> ++lastRequest, ended -> {
            repairs.remove(node, ended);
            synchronized (this) {
                comparison.sending = false;
                if (ended.isComplete() && !own.holdsBack()) {
                    comparison.replicatedTo = peer;
                }
            }
        });
        RetainedRepair outdated = repairs.put(node, repair);
        if (outdated != null) {
            outdated.end();
        }
        repair.start(own.watermarks());
    }

    boolean isBacklogged() {
        return retained.isBacklogged();
    }

    /** Another node has sent a step of its repair, or a reply to one of this node; any thread. */
    void onRepair(long node, RetainedRepairProto step, RetainedCopies copies) {
        loop.execute(() -> {
            if (!step.getReply()) {
                answer(node, step, copies);
            } else if (repairs.containsKey(node)) {
                repairs.get(node).onReply(step);
            }
        });
    }

    /** The reply waits for the journal, which paces the sender. */
    private void answer(long node, RetainedRepairProto request, RetainedCopies copies) {
        if (retained.isBacklogged()) {
            loop.schedule(() -> answer(node, request, copies), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        trackRepair(node, request);
        RetainedRepairProto.Builder reply = RetainedRepairProto.newBuilder()
                .setReply(true)
                .setRequest(request.getRequest())
                .setWindowBytes(retained.windowBytes());
        List<Long> digests =
                request.getDigestsCount() == 0 ? List.of() : retained.replica().bucketDigests();
        for (int i = 0; i < Math.min(digests.size(), request.getDigestsCount()); i++) {
            if (digests.get(i) != request.getDigests(i)) {
                reply.addWanted(i);
            }
        }
        request.getRemovalsList().forEach(removal -> copies.merge(removal, taken -> {}));
        for (int i = 0; i < request.getOffersCount(); i++) {
            if (copies.wants(request.getOffers(i))) {
                reply.addWanted(i);
            }
        }
        if (request.getDigestsCount() == 0) {
            offered(request.getLast());
        }
        hub.lanes(loop)
                .send(node, ItemProto.newBuilder().setRetainedRepair(reply).build());
    }

    /** Another node has offered messages, which is progress even if this node has them all. */
    synchronized void offered(boolean isLast) {
        if (!wasRepaired) {
            grownNanos = nanos.getAsLong();
            wasRepaired = isLast;
            isBeingRepaired = !isLast;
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
        boolean late = now - grownNanos > STALL_NANOS || !isBeingRepaired && now - joinedNanos > WAIT_NANOS;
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
