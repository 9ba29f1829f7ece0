package org.rmqtt.core.delivery;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.core.routing.FilterRoutes;

/** The filters that match one topic name, as of one version of the routing table. Immutable; the routes are live. */
final class Match {
    private static final FilterRoutes[] NOTHING = {};

    final FilterRoutes[] routes;
    final long version;

    private Match(FilterRoutes[] routes, long version) {
        this.routes = routes;
        this.version = version;
    }

    /** A bit for each loop with a subscriber that is not in a shared group. */
    long loopMask() {
        long mask = 0;
        for (FilterRoutes route : routes) {
            mask |= route.local().loopMask();
        }
        return mask;
    }

    /** How many such subscriptions this node has. */
    long subscriptions() {
        long count = 0;
        for (FilterRoutes route : routes) {
            count += route.local().count();
        }
        return count;
    }

    /** How many other nodes have. */
    long remoteSubscriptions() {
        long count = 0;
        for (FilterRoutes route : routes) {
            count += route.remoteCount();
        }
        return count;
    }

    /** Whether such a subscriber at another node has a persistent session. */
    boolean isPersistentAt(long nodeId) {
        for (FilterRoutes route : routes) {
            if (route.isPersistentAt(nodeId)) {
                return true;
            }
        }
        return false;
    }

    /** Collects routes; confined to one loop. */
    static final class Collector {
        private final List<FilterRoutes> found = new ArrayList<>();

        void add(FilterRoutes routes) {
            found.add(routes);
        }

        Match take(long version) {
            Match match = new Match(found.isEmpty() ? NOTHING : found.toArray(NOTHING), version);
            found.clear();
            return match;
        }
    }
}
