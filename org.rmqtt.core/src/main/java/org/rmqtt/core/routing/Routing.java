package org.rmqtt.core.routing;

import java.util.function.Function;

/** The routing table of now: it is exchanged as a whole when the log is, or when a snapshot takes the state's place. */
public final class Routing {
    private volatile RoutingTable current;
    private volatile Function<String, LocalClient> relays = clientId -> null;

    /** Begins with a table. */
    public Routing(RoutingTable first) {
        current = first;
    }

    /** The table to read; any thread. */
    public RoutingTable current() {
        return current;
    }

    /** Puts another table in its place. */
    public void replace(RoutingTable next) {
        next.relayBy(relays);
        current = next;
    }

    /** As {@link RoutingTable#relayBy}, for all tables. */
    public void relayBy(Function<String, LocalClient> newRelays) {
        relays = newRelays;
        current.relayBy(newRelays);
    }
}
