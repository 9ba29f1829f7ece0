package org.rmqtt.queue;

/** A consumer on any node, as the dispatcher knows it. */
final class Worker {
    /** A consumer that holds this much gets no more, so that a hung one cannot hold all the memory for leases. */
    private static final long MAX_BYTES = 4L << 20;

    final Link link;
    final int id;
    final int window;

    /** Whether it has subscribed with {@code $share}, so that MQTT 5.0 section 4.8.2 applies. */
    final boolean isShared;

    /** Its deliveries that have not ended, including those that have timed out. */
    int occupied;

    /** Those that have not timed out. */
    int active;

    long activeBytes;
    boolean hasSuspect;

    /** From a timeout to its next PUBACK. */
    boolean isUnresponsive;

    boolean hasLeft;

    /** Whether it is in the dispatcher's list of those with room. */
    boolean isListed;

    Worker(Link link, int id, int window, boolean isShared) {
        this.link = link;
        this.id = id;
        this.window = window;
        this.isShared = isShared;
    }

    /** An unresponsive one gets one message at a time. */
    boolean hasRoom() {
        return !hasLeft && occupied < window && activeBytes < MAX_BYTES && (!isUnresponsive || active == 0);
    }
}
