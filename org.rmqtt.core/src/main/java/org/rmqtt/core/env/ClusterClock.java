package org.rmqtt.core.env;

import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.rmqtt.api.time.SteadyClock;

/**
 * An environment whose time is the broker's: a {@link SteadyClock}, which this class sets when it differs from the other nodes'.
 *
 * <p>A starting node adopts the time of a synchronized one. If all are starting, they use the earliest of their times, so that one wrong
 * clock expires nothing. Synchronized nodes follow their median, which corrects drift and a paused virtual machine. Thread-safe.
 */
public final class ClusterClock implements Environment {
    private static final long TOLERANCE_MILLIS = 1000;

    /** A deviation from the median is corrected only when it lasts this long, because starting nodes may not have converged yet. */
    private static final long LASTING_MILLIS = 3000;

    /** A node that has been silent for so long has no vote. A node is synchronized when it has known another for so long. */
    private static final long FRESH_MILLIS = 2000;

    private static final long FORGET_MILLIS = 600_000;
    private static final long NONE = Long.MIN_VALUE;

    private final Environment base;
    private final SteadyClock clock;
    private volatile BooleanSupplier hasSessions = () -> false;

    /** Monotonic, as are the times below. */
    private volatile long firstHeard = NONE;

    // guarded by this
    private final Map<Long, Peer> peers = new HashMap<>();

    private boolean hadSessions;
    private boolean hasAdopted;
    private long deviatingSince = NONE;
    private long loggedMillis;

    /** Whose time prevails, in ascending order. */
    public enum Rank {
        /** The node knows only its own clock. */
        STARTING,
        /** The same, and the ages of its standalone sessions depend on that clock. */
        STARTING_WITH_SESSIONS,
        /** The node has the time of its cluster. */
        SYNCHRONIZED
    }

    /** Another node's time minus the monotonic clock, and when it was heard. */
    private record Peer(long offset, Rank rank, long heard) {}

    /** With a clock of its own, which starts at the system clock of {@code base}. */
    public ClusterClock(Environment base) {
        this(base, new SteadyClock(base::currentTimeMillis, base::nanoTime, () -> 0));
    }

    /** With a clock that reads the same sources as {@code base}. */
    public ClusterClock(Environment base, SteadyClock clock) {
        this.base = base;
        this.clock = clock;
    }

    /** Continues the time of the previous process; before anything reads this clock. */
    public void restore(ClockCheckpoint checkpoint) {
        long system = base.currentTimeMillis();
        // a forward step since the launch is no downtime
        long step = Math.max(0, system - base.launchClockMillis());
        long absorbed = step > TOLERANCE_MILLIS ? step : 0;
        clock.setOffsetMillis(checkpoint.offsetAt(system - absorbed) - absorbed);
    }

    /** What {@link #restore} needs. */
    public ClockCheckpoint checkpoint() {
        while (true) {
            long offset = clock.offsetMillis();
            long system = base.currentTimeMillis();
            if (offset == clock.offsetMillis()) {
                return new ClockCheckpoint(system, offset);
            }
        }
    }

    /** This node serves the clients of a broadcast cluster, so starting nodes adopt its time. */
    public synchronized void beginServing() {
        if (!isSynchronized()) {
            firstHeard = monotonicMillis() - FRESH_MILLIS;
        }
    }

    /** Sets what tells whether this node has standalone sessions. */
    public void findSessionsWith(BooleanSupplier test) {
        hasSessions = test;
    }

    /** Whether this node has standalone sessions, or has brought some into its cluster. */
    public synchronized boolean hasSessions() {
        hadSessions |= hasSessions.getAsBoolean();
        return hadSessions;
    }

    private long monotonicMillis() {
        return base.nanoTime() / 1_000_000;
    }

    private boolean isSynchronized() {
        long since = firstHeard;
        return since != NONE && monotonicMillis() - since >= FRESH_MILLIS;
    }

    /** The time; 0 until this node is synchronized. */
    public long agreedMillis() {
        return isSynchronized() ? currentTimeMillis() : 0;
    }

    /** Sets the latest time in the cluster's log, which starting nodes do not go back beyond. */
    public synchronized void lastLogged(long millis) {
        loggedMillis = millis;
    }

    /**
     * A heartbeat with a node's time has arrived. It may have been delayed, so it can only confirm the last measurement.
     *
     * @return false if the node's clock must be measured
     */
    public synchronized boolean confirm(long node, long itsMillis) {
        Peer peer = peers.get(node);
        boolean isMeasured = peer != null && peer.rank() == Rank.SYNCHRONIZED;
        long expected = isMeasured ? monotonicMillis() + peer.offset() : currentTimeMillis();
        boolean agrees = Math.abs(itsMillis - expected) <= TOLERANCE_MILLIS / 2;
        if (agrees) {
            Rank known = peer == null ? Rank.STARTING : peer.rank();
            observe(node, expected, isSynchronized() ? Rank.SYNCHRONIZED : known);
        }
        return agrees;
    }

    /** Another node's time has been measured; 0 if it has not responded. */
    public synchronized void observe(long node, long itsMillis, Rank rank) {
        if (itsMillis == 0) {
            return;
        }
        long now = monotonicMillis();
        long own = currentTimeMillis() - now;
        firstHeard = firstHeard == NONE ? now : firstHeard;
        peers.put(node, new Peer(itsMillis - now, rank, now));
        peers.values().removeIf(peer -> now - peer.heard() > FORGET_MILLIS);
        if (hasAdopted || isSynchronized()) {
            followMedian(own, now);
        } else if (rank == Rank.SYNCHRONIZED) {
            hasAdopted = true;
            advance(itsMillis - now - own);
        } else {
            advance(earliest(own, now) - own);
        }
    }

    /** A clock that is behind the log has lost time, and so counts as the log's time unless all clocks are behind it. */
    private long earliest(long own, long now) {
        List<Peer> withSessions = peers.values().stream()
                .filter(peer -> peer.rank() == Rank.STARTING_WITH_SESSIONS)
                .toList();
        boolean ownHasSessions = hasSessions();
        boolean allCount = withSessions.isEmpty() && !ownHasSessions;
        LongSummaryStatistics times = (allCount ? peers.values() : withSessions)
                .stream().mapToLong(Peer::offset).summaryStatistics();
        if (allCount || ownHasSessions) {
            times.accept(own);
        }
        return Math.min(times.getMax(), Math.max(times.getMin(), loggedMillis - now));
    }

    /** Of two in the middle it uses the earlier, so that two nodes converge and nothing expires early. */
    private void followMedian(long own, long now) {
        LongStream votes = peers.values().stream()
                .filter(peer -> peer.rank() == Rank.SYNCHRONIZED && now - peer.heard() <= FRESH_MILLIS)
                .mapToLong(Peer::offset);
        long[] sorted = LongStream.concat(LongStream.of(own), votes).sorted().toArray();
        long deviation = sorted[(sorted.length - 1) / 2] - own;
        if (Math.abs(deviation) <= TOLERANCE_MILLIS) {
            deviatingSince = NONE;
        } else if (deviatingSince == NONE) {
            deviatingSince = now;
        } else if (now - deviatingSince >= LASTING_MILLIS) {
            deviatingSince = NONE;
            advance(deviation);
        }
    }

    /** Prefers the system clock if that is close enough, so that a node with a correct clock has no offset. */
    private void advance(long millis) {
        if (Math.abs(millis) > TOLERANCE_MILLIS) {
            long offset = clock.offsetMillis() + millis;
            clock.setOffsetMillis(Math.abs(offset) <= TOLERANCE_MILLIS / 2 ? 0 : offset);
        }
    }

    /** The node is alone again. Its time continues. */
    public synchronized void forgetPeers() {
        peers.clear();
        firstHeard = NONE;
        deviatingSince = NONE;
        hasAdopted = false;
        hadSessions = false;
    }

    @Override
    public long currentTimeMillis() {
        return clock.millis();
    }

    @Override
    public long clockCorrectionMillis() {
        return clock.offsetMillis();
    }

    @Override
    public long systemMillis() {
        return base.currentTimeMillis();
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
