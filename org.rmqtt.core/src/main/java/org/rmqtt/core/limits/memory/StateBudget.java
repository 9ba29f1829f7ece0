package org.rmqtt.core.limits.memory;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.rmqtt.core.limits.capacity.StoreUsage;

/**
 * The part of the heap that client state may use: sessions, subscriptions, wills, connections and the index of persisted messages.
 * Thread-safe.
 *
 * <p>State and messages share one total. State cannot be evicted, so it has priority: as it grows, the {@link MemoryBudget} shrinks.
 * A command that adds state first reserves its weight, and releases that when it has been applied.
 */
public final class StateBudget {

    /** The default of {@code mqtt.max_state_percent}. */
    public static final int DEFAULT_PERCENT = 50;

    /** State and messages together. The old generation of the serial and parallel collectors is two thirds of the heap. */
    static final int TOTAL_PERCENT = 65;

    /** Messages keep this much when the state is over its limit. */
    private static final int LEAST_MESSAGE_PERCENT = 10;

    /** Existing clients may exceed the limit by one part in so many, so that they can resume and drain a full node. */
    private static final int RESUME_PART = 8;

    /** The index of persisted messages may always use one part in so many, so that a full node still queues messages. */
    private static final int INDEX_PART = 4;

    /** Duplicate detection after a failover may use one part in so many, beside the limit. */
    private static final int FAILOVER_PART = 8;

    private final MemoryBudget messages;
    private final long onePercent;
    private final LongAdder connections = new LongAdder();
    private final AtomicLong reserved = new AtomicLong();
    private final AtomicLong failoverBytes = new AtomicLong();
    private volatile int percent = DEFAULT_PERCENT;
    private volatile StoreUsage sampledFill = StoreUsage.UNLIMITED;
    private volatile Usage usage = new Usage() {};

    /** What is measured elsewhere, in bytes. Every method is quick, and may be called on any thread. */
    public interface Usage {

        /** Client records, subscriptions and wills, which are the same on all nodes of a Raft cluster. */
        default long replicated() {
            return 0;
        }

        /** The sessions of this node. */
        default long sessions() {
            return 0;
        }

        /** The index of the journal. */
        default long index() {
            return 0;
        }

        /** What the process needs beyond the 32 MB of a standalone node. */
        default long overhead() {
            return 0;
        }

        /** The limit that other nodes set. */
        default PeerLimit peers() {
            return PeerLimit.NONE;
        }
    }

    StateBudget(MemoryBudget messages, long onePercent) {
        this.messages = messages;
        this.onePercent = onePercent;
    }

    /** Sets the source of the usage. */
    public void measureWith(Usage newUsage) {
        usage = newUsage;
    }

    /** Changes the limit; state over it stays. */
    public void setPercent(int newPercent) {
        percent = newPercent;
    }

    /** Adds the weight of a connection; a negative number removes it. */
    public void addConnection(int bytes) {
        connections.add(bytes);
    }

    /** Counts message numbers that are held after a failover, or forgets them; false if they exceed their allowance. */
    public boolean addFailoverBytes(long bytes) {
        return failoverBytes.addAndGet(bytes) <= configured() / FAILOVER_PART;
    }

    /** The weight of all connections. */
    public long connections() {
        return connections.sum();
    }

    /** The weight of all client state on this node. */
    public long used() {
        return usage.replicated() + local();
    }

    /** The weight of client records, subscriptions and wills. */
    public long replicated() {
        return usage.replicated();
    }

    private long local() {
        return usage.sessions() + usage.index() + connections();
    }

    private long configured() {
        return percent * onePercent;
    }

    private long total() {
        int least = Math.max(TOTAL_PERCENT, percent + TOTAL_PERCENT - DEFAULT_PERCENT);
        return Math.max(least * onePercent, messages.configuredLimit()) - usage.overhead();
    }

    /** The limit that the heap of this node sets. */
    public long ownLimit() {
        return Math.max(0, Math.min(configured(), total() - messages.pinnedLimit()));
    }

    /** The limit in force: this node's, or that of the member with the least capacity. */
    public long limit() {
        return limit(usage.peers());
    }

    private long limit(PeerLimit peers) {
        long own = ownLimit();
        return Math.min(own, Math.min(own, peers.capacity()) + local());
    }

    /** The state in relation to the limit in force. */
    public StoreUsage fill() {
        return new StoreUsage(used(), Math.max(1, limit()));
    }

    /** The same as of the last second, which is cheap enough to read for each queued message. */
    public StoreUsage sampledFill() {
        return sampledFill;
    }

    /** Updates that. */
    public void sampleFill() {
        sampledFill = fill();
    }

    /** The most replicated state that this node can hold beside its own; at least 1. */
    public long capacity() {
        return Math.max(1, ownLimit() - local());
    }

    /** Whether this node has no room for the index of more persisted messages. */
    public boolean isIndexFull() {
        return usage.index() > configured() / INDEX_PART && used() > ownLimit();
    }

    /** Gives messages what the state leaves of the total. */
    public void resizeMessageBudget() {
        long least = Math.max(LEAST_MESSAGE_PERCENT * onePercent, messages.pinnedLimit());
        messages.setCap(Math.max(least, total() - used()));
    }

    /** Reserves memory for a new session or subscription, until {@link #release}; false if it does not fit. */
    public boolean reserve(long bytes) {
        PeerLimit peers = usage.peers();
        return reserve(bytes, peers, limit(peers) - used());
    }

    /** The same for a connection to an existing session. Only its will concerns other nodes. */
    public boolean reserveToResume(long bytes, boolean hasWill) {
        PeerLimit peers = hasWill ? usage.peers() : PeerLimit.NONE;
        long limit = limit(peers);
        long wills = hasWill ? messages.held(Holder.WILLS) * (peers.count() + 1) : 0;
        // after an upgrade or a failover, the state may be far over the limit
        long guaranteed = configured() / RESUME_PART - connections() - wills;
        return reserve(bytes, peers, Math.max(guaranteed, limit + limit / RESUME_PART - used()));
    }

    /** Other nodes have commands in flight too, so each node may reserve only its share of the free memory. */
    private boolean reserve(long bytes, PeerLimit peers, long free) {
        if (reserved.addAndGet(bytes) <= free / (peers.count() + 1)) {
            return true;
        }
        release(bytes);
        return false;
    }

    /** The command has been applied or refused. */
    public void release(long bytes) {
        long left = reserved.addAndGet(-bytes);
        assert left >= 0 : "a reservation was released twice";
    }
}
