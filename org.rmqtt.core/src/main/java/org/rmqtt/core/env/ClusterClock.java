package org.rmqtt.core.env;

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

    /** A delayed heartbeat looks like a clock that was set back; that is believed only when it lasts. */
    private static final long SET_BACK_MILLIS = 500;

    private static final long LASTING_MILLIS = 3000;

    /** Clocks drift, so that of a node that has been silent for so long no longer counts. */
    private static final long FORGET_MILLIS = 600_000;

    private static final long NONE = Long.MIN_VALUE;

    private final Environment base;

    /** Guarded by this. */
    private final Map<Long, Peer> peers = new HashMap<>();

    /** The median minus the monotonic clock. */
    private volatile long agreed = NONE;

    /**
     * What is known of another node's clock; times are monotonic.
     *
     * @param offset that clock minus the monotonic one
     * @param lowSince since when it has seemed to be set back, or {@link #NONE}
     */
    private record Peer(long offset, long heard, long lowSince) {}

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

    /** Another node has said what its wall clock shows; 0 if it has not. */
    public synchronized void observe(long node, long itsMillis) {
        if (itsMillis == 0) {
            return;
        }
        long now = monotonicMillis();
        Peer known = peers.get(node);
        long lowSince = known == null || known.lowSince() == NONE ? now : known.lowSince();
        boolean mayBeDelayed =
                known != null && itsMillis - now < known.offset() - SET_BACK_MILLIS && now - lowSince < LASTING_MILLIS;
        peers.put(node, mayBeDelayed ? new Peer(known.offset(), now, lowSince) : new Peer(itsMillis - now, now, NONE));
        peers.values().removeIf(peer -> now - peer.heard() > FORGET_MILLIS);
        agreed = median(wallMillis() - now);
    }

    /** Of two in the middle, the one that changes less. */
    private long median(long own) {
        long[] offsets = LongStream.concat(
                        LongStream.of(own), peers.values().stream().mapToLong(Peer::offset))
                .sorted()
                .toArray();
        long lower = offsets[(offsets.length - 1) / 2];
        long upper = offsets[offsets.length / 2];
        long before = agreed == NONE ? own : agreed;
        return Math.abs(lower - before) <= Math.abs(upper - before) ? lower : upper;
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
