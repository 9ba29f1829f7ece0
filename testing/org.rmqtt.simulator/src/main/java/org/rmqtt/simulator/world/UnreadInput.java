package org.rmqtt.simulator.world;

/** Something other than a request has waited in a writable socket, from which the broker read nothing for the whole period. */
public record UnreadInput(String clientId, String what, long fromMillis, long untilMillis) {
    /** Longer than a node that rejoins pauses its sockets. */
    static final long PERIOD_MILLIS = 3000;
}
