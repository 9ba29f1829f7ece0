package org.rmqtt.core.env;

import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.LongStream;

/**
 * An environment whose wall clock is the median of the clocks of a cluster, so that one node's clock may jump or be wrong. The median
 * is carried forward on the monotonic clock. While this node's own clock is close to it, or no other is known, the own clock is used.
 * Thread-safe.
 */
public final class ClusterClock implements Environment {
    private static final long TOLERANCE_MILLIS = 1000;

    /** Delayed heartbeats can look like a majority that has jumped; a step of the median is followed only when it lasts so long. */
    private static final long LASTING_MILLIS = 3000;

    /** A node that has been silent for so long votes for no change. */
    private static final long FRESH_MILLIS = 2000;

    private static final long FORGET_MILLIS = 600_000;
    private static final long NONE = Long.MIN_VALUE;

    private final Environment base;

    /** The median minus the monotonic clock. */
    private volatile long agreed = NONE;

    private volatile long firstHeard;

    // guarded by this; times are monotonic
    private final Map<Long, Peer> peers = new HashMap<>();

    private long steppingSince = NONE;
    private long loggedMillis;

    /** Another node's clock minus the monotonic one, and when that was heard. */
    private record Peer(long offset, long heard) {}

    /** Uses the clock of {@code base} until another one is known. */
    public ClusterClock(Environment base) {
        this.base = base;
    }

    /** This node's own wall clock. */
    public long wallMillis() {
        return base.currentTimeMillis();
    }

    private long monotonicMillis() {
        return base.nanoTime() / 1_000_000;
    }

    /** The time; 0 until other nodes' clocks have been known for a moment. */
    public long agreedMillis() {
        return agreed == NONE || monotonicMillis() - firstHeard < FRESH_MILLIS ? 0 : currentTimeMillis();
    }

    /** Begins with another node's {@link #agreedMillis}, unless a time is agreed here already. */
    public synchronized void adopt(long agreedMillis) {
        if (agreed == NONE && agreedMillis != 0) {
            firstHeard = monotonicMillis();
            agreed = agreedMillis - firstHeard;
        }
    }

    /** Says the latest time in the cluster's log. If the first two clocks that are compared disagree, the one closer to it is used. */
    public synchronized void lastLogged(long millis) {
        loggedMillis = millis;
    }

    /**
     * A heartbeat with a node's wall clock has arrived. It may have been delayed, so it can only confirm the last measurement.
     *
     * @return false if the node's clock must be measured
     */
    public synchronized boolean confirm(long node, long itsMillis) {
        Peer peer = peers.get(node);
        long expected = peer == null ? wallMillis() : monotonicMillis() + peer.offset();
        boolean agrees = Math.abs(itsMillis - expected) <= TOLERANCE_MILLIS / 2;
        if (agrees) {
            observe(node, expected);
        }
        return agrees;
    }

    /** Another node's wall clock has been measured; 0 if it has not responded. */
    public synchronized void observe(long node, long itsMillis) {
        if (itsMillis == 0) {
            return;
        }
        long now = monotonicMillis();
        long own = wallMillis() - now;
        if (agreed == NONE) {
            agreed = loggedMillis == 0 ? own : loggedMillis - now;
            firstHeard = now;
        }
        peers.put(node, new Peer(itsMillis - now, now));
        peers.values().removeIf(peer -> now - peer.heard() > FORGET_MILLIS);
        LongStream votes =
                peers.values().stream().mapToLong(peer -> now - peer.heard() <= FRESH_MILLIS ? peer.offset() : agreed);
        long[] offsets = LongStream.concat(LongStream.of(own), votes).sorted().toArray();
        long median = median(offsets);
        steppingSince = steppingSince == NONE ? now : steppingSince;
        boolean isUnanimous = offsets[offsets.length - 1] - offsets[0] <= TOLERANCE_MILLIS;
        boolean hasJustBegun = now - firstHeard < FRESH_MILLIS;
        if (isUnanimous
                || hasJustBegun
                || Math.abs(median - agreed) <= TOLERANCE_MILLIS
                || now - steppingSince >= LASTING_MILLIS) {
            agreed = median;
            steppingSince = NONE;
        }
    }

    /** Of two in the middle, the one that changes less. */
    private long median(long[] sorted) {
        long lower = sorted[(sorted.length - 1) / 2];
        long upper = sorted[sorted.length / 2];
        return Math.abs(lower - agreed) <= Math.abs(upper - agreed) ? lower : upper;
    }

    /** The node is alone again. */
    public synchronized void forgetPeers() {
        peers.clear();
        agreed = NONE;
    }

    @Override
    public long currentTimeMillis() {
        long wall = wallMillis();
        return wall + correction(wall);
    }

    @Override
    public long clockCorrectionMillis() {
        return agreed == NONE ? 0 : correction(wallMillis());
    }

    private long correction(long wall) {
        long offset = agreed;
        long correction = offset == NONE ? 0 : monotonicMillis() + offset - wall;
        return Math.abs(correction) <= TOLERANCE_MILLIS ? 0 : correction;
    }

    @Override
    public long nanoTime() {
        return base.nanoTime();
    }

    @Override
    public long randomLong() {
        return base.randomLong();
    }

    @Override
    public UUID randomUuid() {
        return base.randomUuid();
    }

    @Override
    public long maxHeapBytes() {
        return base.maxHeapBytes();
    }

    @Override
    public int batchLimit(int standard) {
        return base.batchLimit(standard);
    }

    @Override
    public <T> WeakReference<T> weakReference(T value) {
        return base.weakReference(value);
    }

    @Override
    public ScheduledExecutorService newExecutor(String name, int threads) {
        return base.newExecutor(name, threads);
    }

    @Override
    public Future<?> schedule(Runnable task, long delayMillis) {
        return base.schedule(task, delayMillis);
    }

    @Override
    public boolean await(CompletableFuture<?> future, long timeoutMillis) {
        return base.await(future, timeoutMillis);
    }

    @Override
    public <T> T join(CompletableFuture<T> future) {
        return base.join(future);
    }
}
