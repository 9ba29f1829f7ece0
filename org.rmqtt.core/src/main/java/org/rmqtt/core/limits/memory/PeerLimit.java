package org.rmqtt.core.limits.memory;

/**
 * What other nodes report of their memory.
 *
 * @param count how many nodes this describes
 * @param node the one with the least capacity
 * @param capacity the most replicated state that it can hold, in bytes
 * @param isIndexFull whether any of them has no room for the index of more queued messages
 */
public record PeerLimit(int count, long node, long capacity, boolean isIndexFull) {

    /** No other node. */
    public static final PeerLimit NONE = new PeerLimit(0, 0, Long.MAX_VALUE, false);

    /** The report of one node. */
    public static PeerLimit of(long node, long capacity, boolean isIndexFull) {
        return new PeerLimit(1, node, capacity, isIndexFull);
    }

    /** The limit of these nodes and some others. */
    public PeerLimit and(PeerLimit other) {
        PeerLimit least = other.capacity < capacity ? other : this;
        return new PeerLimit(count + other.count, least.node, least.capacity, isIndexFull || other.isIndexFull);
    }

    /** An unreachable node must still be able to return, but gets no messages meanwhile. */
    public PeerLimit unreachable() {
        return new PeerLimit(count, node, capacity, false);
    }
}
