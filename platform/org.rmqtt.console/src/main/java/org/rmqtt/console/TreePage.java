package org.rmqtt.console;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.RouteView;

/**
 * One page of the topic tree: the first subscriptions after a position, selected in one pass over all of them. Its memory does not depend on
 * the number of subscriptions or of the page. Used by one thread at a time.
 */
final class TreePage {
    /** Deeper levels are drawn as one. */
    private static final int MAX_DEPTH = 32;

    /** A position must fit in a URL, so it has only this much of a filter or client id. */
    private static final int MAX_NAME = 200;

    /** With the separator as the lowest character, the children of a level follow it directly. */
    private static final Comparator<Position> ORDER = Comparator.comparing(Position::filter, TreePage::compareByLevel)
            .thenComparingInt(Position::filterHash)
            .thenComparing(Position::clientId)
            .thenComparingInt(Position::hash);

    private final @Nullable Position after;
    private final int size;
    private final TreeMap<Position, RouteView> routes = new TreeMap<>(ORDER);
    private boolean hasMore;

    /** The place of a subscription in the order of all. The hashes order those whose shortened names are equal. */
    record Position(String filter, int filterHash, String clientId, int hash) {
        static Position of(RouteView route) {
            return new Position(
                    shorten(route.filter()),
                    route.filter().hashCode(),
                    shorten(route.clientId()),
                    31 * route.clientId().hashCode() + route.text().hashCode());
        }
    }

    /** One level of the tree, with the subscriptions whose filter ends there. */
    record Row(int depth, String level, List<RouteView> subscribers) {}

    TreePage(@Nullable Position after, int size) {
        this.after = after;
        this.size = size;
    }

    static String shorten(String name) {
        if (name.length() <= MAX_NAME) {
            return name;
        }
        return name.substring(0, Character.isLowSurrogate(name.charAt(MAX_NAME)) ? MAX_NAME - 1 : MAX_NAME) + "…";
    }

    private static int compareByLevel(String a, String b) {
        return a.replace('/', '\0').compareTo(b.replace('/', '\0'));
    }

    void offer(RouteView route) {
        Position position = Position.of(route);
        if (after == null || ORDER.compare(position, after) > 0) {
            routes.put(position, route);
            if (routes.size() > size) {
                routes.pollLastEntry();
                hasMore = true;
            }
        }
    }

    /** The position after which the next page begins; null on the last page. */
    @Nullable
    Position next() {
        return hasMore ? routes.lastKey() : null;
    }

    /** The rows from top to bottom. The first filter is drawn from the root. */
    List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        String[] previous = {};
        for (RouteView route : routes.values()) {
            String[] levels = route.filter().split("/", MAX_DEPTH);
            int shared = Arrays.mismatch(previous, levels);
            for (int depth = Math.min(shared, levels.length - 1); shared >= 0 && depth < levels.length; depth++) {
                rows.add(new Row(depth, levels[depth], new ArrayList<>()));
            }
            rows.get(rows.size() - 1).subscribers().add(route);
            previous = levels;
        }
        return rows;
    }
}
