package org.rmqtt.core.routing;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.RouteListener;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.InnerIds;
import org.rmqtt.state.Subscription;

/** Passes the changes of one routing table at a time to a {@link RouteListener}. Thread-safe. */
public final class RouteStream {

    private final Guarded<RouteListener> listener;

    /** The state of a table that was replaced may still change. */
    private @Nullable RoutingTable source;

    /** A stream that follows no table yet. */
    public RouteStream(Guarded<RouteListener> listener) {
        this.listener = listener;
    }

    /** Starts over with a table, while nothing is applied to its state. */
    synchronized void follow(RoutingTable table) {
        source = table;
        List<String> filters = new ArrayList<>();
        for (ClientRecord client : table.shown().clients()) {
            for (Subscription subscription : client.subscriptions()) {
                ifReported(client, subscription, filters::add);
            }
        }
        listener.run(each -> each.reset(filters));
        applied(table, table.shown().appliedIndex());
    }

    synchronized void applied(RoutingTable table, long index) {
        if (table == source) {
            listener.run(each -> each.applied(index));
        }
    }

    synchronized void changed(RoutingTable table, ClientRecord client, Subscription subscription, boolean isAdded) {
        if (table == source) {
            ifReported(
                    client,
                    subscription,
                    filter -> listener.run(isAdded ? each -> each.added(filter) : each -> each.removed(filter)));
        }
    }

    private static void ifReported(ClientRecord client, Subscription subscription, Consumer<String> action) {
        String filter = subscription.matched();
        if (!filter.startsWith(Subscription.NOTE)
                && !SessionKind.of(client.clientId()).isSiteLink()
                && !InnerIds.isObserver(client.clientId())) {
            action.accept(filter);
        }
    }
}
