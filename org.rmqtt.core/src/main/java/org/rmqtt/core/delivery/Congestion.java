package org.rmqtt.core.delivery;

/** The backpressure that one message has met on its way. Confined to the publisher's loop. */
@FunctionalInterface
public interface Congestion {
    /** It has met none. */
    Congestion NONE = awaitsAcks -> false;

    /** Whether its publisher must not be read now; {@code awaitsAcks} if any of that publisher's messages is unacknowledged. */
    boolean holds(boolean awaitsAcks);

    /** Holds while either one does. */
    default Congestion or(Congestion other) {
        return other == NONE ? this : awaitsAcks -> holds(awaitsAcks) || other.holds(awaitsAcks);
    }
}
