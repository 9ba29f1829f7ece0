package org.rmqtt.core.recovery;

import java.util.function.Consumer;
import java.util.function.Predicate;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command.NodeRef;

/** The shared state of a node that is alone, as {@link PersistentClients} needs it. Every method waits until it is done. */
public interface StandaloneState {

    /** Puts clients and wills into a state. */
    @FunctionalInterface
    interface Filler {
        /**
         * Fills a state that nobody follows yet.
         *
         * @param self this node in it
         * @param isHere whether a client has a session in this process, which is put in afterwards
         */
        void fill(BrokerState state, NodeRef self, Predicate<String> isHere);
    }

    /** Does something while nothing is applied; with null instead of the state if the node has a place in a cluster. */
    void with(Consumer<BrokerState> action);

    /**
     * Goes on with a state that has in addition what the filler puts in. What is due by it waits for {@link #settle}. Nothing
     * happens if the node has a place in a cluster.
     */
    void refill(Filler filler);

    /** Everything is in its place: what is due may happen. */
    void settle();
}
