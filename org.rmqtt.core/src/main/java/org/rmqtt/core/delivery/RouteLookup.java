package org.rmqtt.core.delivery;

import java.util.Arrays;
import org.rmqtt.core.routing.FilterRoutes;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.routing.RoutingTable;

/**
 * One consistent look into the routing table: where a topic goes, and at which index. A loop has one and fills it anew for
 * each message. Delivering may look again, so whoever needs a part afterwards takes it out before. Confined to its loop.
 */
final class RouteLookup {
    private static final int FIRST_NODES = 8;

    private final Routing routing;
    private final MatchCache cache;
    private Match match;
    private long index;
    private long stamp;
    private long loops;
    private long[] nodes = new long[FIRST_NODES];
    private int nodeCount;

    RouteLookup(Routing routing, MatchCache cache) {
        this.routing = routing;
        this.cache = cache;
    }

    /** Looks into the table until owners stand still meanwhile, which they nearly always do. */
    RouteLookup look(String topic) {
        RoutingTable table = routing.current();
        long before;
        long after = table.stamp();
        do {
            before = after;
            index = table.index();
            match = cache.match(table, topic);
            loops = match.loopMask();
            nodeCount = 0;
            for (FilterRoutes routes : match.routes) {
                addNodes(routes.remoteNodes());
            }
            after = table.stamp();
        } while (before != after);
        stamp = after;
        return this;
    }

    private void addNodes(long[] more) {
        for (long node : more) {
            int i = 0;
            while (i < nodeCount && nodes[i] != node) {
                i++;
            }
            if (i == nodeCount) {
                if (nodeCount == nodes.length) {
                    nodes = Arrays.copyOf(nodes, nodeCount * 2);
                }
                nodes[nodeCount++] = node;
            }
        }
    }

    Match match() {
        return match;
    }

    /** The routing index. */
    long index() {
        return index;
    }

    /** As {@link RoutingTable#stamp}. */
    long stamp() {
        return stamp;
    }

    /** A bit for each loop with a subscriber that is not in a shared group. */
    long loops() {
        return loops;
    }

    /** How many other nodes have such a subscriber. */
    int nodeCount() {
        return nodeCount;
    }

    long node(int i) {
        return nodes[i];
    }
}
