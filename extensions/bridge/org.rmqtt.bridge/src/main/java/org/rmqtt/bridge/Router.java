package org.rmqtt.bridge;

import java.util.List;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.expression.Variables;

/** Makes a parcel of a message for each entry that accepts it. */
final class Router {
    private static final int ALL_ENTRIES = -1;

    /** That of a parcel which becomes a dead letter without being sent. */
    private static final Route NO_ROUTE = new Route("#", false, 0, false);

    static final String NO_ENTRY = "no entry of the bridge matches its topic";
    private static final String INHERITED = "it was queued for a removed bridge with the same name";

    private final List<Route> routes;

    Router(List<Route> routes) {
        this.routes = routes;
    }

    /**
     * Adds the parcels of a message of the feed to a load.
     *
     * @param place the index of the message in its batch
     * @param position grows with each message of the feed
     */
    void route(Load load, int place, long position, Message queued) {
        Parcel.Source source = new Parcel.Source(place, position, queued, queued.createdMillis());
        if (queued.topic().equals(Feed.APPENDED)) {
            retry(load, place, position, queued);
        } else if (load.trail().hasPassed(queued)
                || (BridgeOrigin.marks(queued.origin()) && !load.outlet().site().forwardsBridged())) {
            count(load, Meters.Count.LOOPED);
        } else if (load.isInherited(place)) {
            reject(load, source, INHERITED);
        } else if (!add(load, source, ALL_ENTRIES)) {
            unmatched(load, source);
        }
    }

    /** Its entry was removed while it was queued. Narrowing a link revokes a permission, and a client can address any session directly. */
    private static void unmatched(Load load, Parcel.Source source) {
        if (load.outlet().site().options().hasDynamicFilters()
                || !Topics.isValidName(source.message().topic())) {
            count(load, Meters.Count.DROPPED);
            load.recordDrop(source.place(), DropReason.REFUSED);
        } else {
            reject(load, source, NO_ENTRY);
        }
    }

    private static void reject(Load load, Parcel.Source source, String reason) {
        Parcel parcel = new Parcel(load, source, ALL_ENTRIES, NO_ROUTE);
        parcel.failure = reason;
        load.add(parcel);
    }

    /** Adds the parcels of any message, without checking for loops. */
    void match(Load load, Message message) {
        add(load, new Parcel.Source(0, 1, message, message.createdMillis()), ALL_ENTRIES);
    }

    /** A dead letter goes to the entry that rejected it, or to those that match now if the entries were changed. */
    private void retry(Load load, int place, long position, Message queued) {
        Rejection letter = Rejection.decode(queued);
        Parcel.Source source = new Parcel.Source(place, position, letter.message(), queued.createdMillis());
        if (load.isInherited(place)) {
            reject(load, source, INHERITED);
        } else if (!((letter.entry() >= 0 && add(load, source, letter.entry())) || add(load, source, ALL_ENTRIES))) {
            reject(load, source, NO_ENTRY);
        }
    }

    /** Returns whether any topic filter matches. */
    private boolean add(Load load, Parcel.Source source, int entry) {
        boolean isMatched = false;
        Variables variables = null;
        for (int i = 0; i < routes.size(); i++) {
            Route route = routes.get(i);
            if ((entry != ALL_ENTRIES && entry != i)
                    || !Topics.matches(route.filter(), source.message().topic())) {
                continue;
            }
            isMatched = true;
            Parcel parcel = new Parcel(load, source, i, route);
            if (route.mapping() != Mapping.NONE) {
                variables = variables == null ? Mapping.variables(source.message()) : variables;
                if (!parcel.map(variables)) {
                    count(load, Meters.Count.FILTERED);
                    continue;
                }
            }
            load.add(parcel);
        }
        return isMatched;
    }

    private static void count(Load load, Meters.Count count) {
        if (load.isQueued()) {
            load.outlet().site().meters().add(count, 1);
        }
    }
}
