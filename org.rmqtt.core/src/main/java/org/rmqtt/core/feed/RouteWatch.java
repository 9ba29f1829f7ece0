package org.rmqtt.core.feed;

import org.rmqtt.api.broker.RouteListener;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.node.StateReader;
import org.rmqtt.core.routing.RouteStream;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.state.BrokerState;

/** Attaches a route stream to the routing table, as soon as that shows the current state. Thread-safe. */
final class RouteWatch implements RouteListener.Registration {

    private static final long RETRY_MILLIS = 50;

    private final Environment env;
    private final Routing routing;
    private final StateReader states;
    private final RouteStream stream;
    private boolean isClosed;

    RouteWatch(Environment env, Routing routing, StateReader states, RouteStream stream) {
        this.env = env;
        this.routing = routing;
        this.states = states;
        this.stream = stream;
    }

    void start() {
        states.read(this::attach).thenAccept(isDone -> {
            if (!isDone) {
                var unused = env.schedule(this::start, RETRY_MILLIS);
            }
        });
    }

    private synchronized boolean attach(BrokerState state) {
        return isClosed || routing.attach(stream, state);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        routing.detach(stream);
    }
}
