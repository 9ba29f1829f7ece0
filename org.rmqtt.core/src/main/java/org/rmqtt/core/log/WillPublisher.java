package org.rmqtt.core.log;

import java.util.function.Consumer;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.state.Obligation;

/** Publishes the wills of one client in their place among its other messages. */
public interface WillPublisher {
    /** The loop on which the client's messages were published. */
    SessionLoop loop();

    /** Decides whether the client may still publish a will; on the loop, where the verdict comes at once or later. */
    void authorize(Obligation will, Consumer<Boolean> isAllowed);

    /**
     * Publishes a will, unless the client has left in a way that discards it; on the loop.
     *
     * @param whenAccepted runs on the loop when whoever is to have the will has it, or is going to get it before anything
     *     that is published from then on
     */
    void publish(Obligation will, Runnable whenAccepted);
}
