package org.rmqtt.bridge;

import org.rmqtt.api.mqtt.Message;

/** Publishes an incoming dead letter that had no entry, by the entries that its bridge has now. Called on the thread of the bridge. */
@FunctionalInterface
public interface RetryRouter {
    /** Leaves every message in the dead letters. */
    RetryRouter NONE = (inlet, arrival, original) -> false;

    /**
     * Passes an arrival to the inlet for each entry that matches, and returns whether one does.
     *
     * @param original the message with its remote topic, QoS and RETAIN flag
     */
    boolean route(Inlet inlet, Arrival arrival, Message original);
}
