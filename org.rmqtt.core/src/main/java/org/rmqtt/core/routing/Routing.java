package org.rmqtt.core.routing;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.rmqtt.api.topic.TopicIndexes;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.state.BrokerState;

/** The routing table of now: it is exchanged as a whole when the log is, or when a snapshot takes the state's place. */
public final class Routing {
    private final List<RouteStream> streams = new ArrayList<>();
    private volatile RoutingTable current;
    private volatile Function<String, LocalClient> relays = clientId -> null;
    private Supplier<ClusterCapacity> storage = () -> ClusterCapacity.AVAILABLE;

    /** Begins with a table. */
    public Routing(RoutingTable first) {
        current = first;
    }

    /**
     * Lets a stream follow this table and its successors.
     *
     * @param held a state to which nothing is applied during the call
     * @return false if the table shows another state, because the node is joining or leaving a cluster
     */
    public synchronized boolean attach(RouteStream stream, BrokerState held) {
        if (held != current.shown()) {
            return false;
        }
        stream.follow(current);
        streams.add(stream);
        current.reportTo(streams);
        return true;
    }

    /** Ends a stream. */
    public synchronized void detach(RouteStream stream) {
        streams.remove(stream);
        current.reportTo(streams);
    }

    /** The table to read; any thread. */
    public RoutingTable current() {
        return current;
    }

    /** The service that creates new indexes; any thread. */
    public TopicIndexes indexes() {
        return current.indexes();
    }

    /**
     * Moves the current table to an index of another service. If that fails with an exception, nothing changes.
     *
     * @param held a state to which nothing is applied during the call
     * @return false if the table shows another state, because the node is joining or leaving a cluster
     */
    public synchronized boolean reindex(TopicIndexes wanted, BrokerState held) {
        return current.reindex(wanted, held);
    }

    /** Puts another table in its place, while nothing is applied to the state of that one. */
    public synchronized void replace(RoutingTable next) {
        // the service may have changed while the table was filled
        next.reindex(indexes(), next.shown());
        next.relayBy(relays);
        next.capacity().setStorage(storage);
        streams.forEach(stream -> stream.follow(next));
        next.reportTo(streams);
        current = next;
    }

    /** Sets where all tables find the capacity of the nodes. */
    public synchronized void setStorage(Supplier<ClusterCapacity> newStorage) {
        storage = newStorage;
        current.capacity().setStorage(newStorage);
    }

    /** As {@link RoutingTable#relayBy}, for all tables. */
    public void relayBy(Function<String, LocalClient> newRelays) {
        relays = newRelays;
        current.relayBy(newRelays);
    }
}
