package org.rmqtt.core.client;

import java.util.List;
import java.util.function.Function;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.core.limits.budget.Steps;

/**
 * Splits the filters of a SUBSCRIBE or UNSUBSCRIBE into slices that each fit into a round of the work budget and into one command.
 * The client's later packets wait for the last slice. Confined to the session's loop.
 *
 * @param <T> an entry of the packet
 */
final class FilterSlices<T> {
    private static final int SLICES_PER_ROUND = 4;

    private final ClientConnection client;
    private final List<T> entries;
    private final Function<T, String> filterOf;
    private int start;
    private int end;

    FilterSlices(ClientConnection client, List<T> entries, Function<T, String> filterOf) {
        this.client = client;
        this.entries = entries;
        this.filterOf = filterOf;
    }

    /** Returns the next slice, and charges the client for it. */
    List<T> next() {
        // a plug-in's connection cannot be paused, so its next packet would overtake a slice
        long maxSteps = client.connection().info().isInner()
                ? Long.MAX_VALUE
                : client.context().delivery().budget().roundSteps() / SLICES_PER_ROUND;
        long steps = 0;
        start = end;
        while (end < entries.size() && steps <= maxSteps) {
            steps += Steps.ofFilter(filterOf.apply(entries.get(end++)));
        }
        if (!isLast()) {
            client.hold(Hold.FILTERS);
        }
        client.charge(steps, entries.size() > 1 ? ThrottleReason.MANY_FILTERS : ThrottleReason.PACKET_FLOOD);
        return entries.subList(start, end);
    }

    boolean isFirst() {
        return start == 0;
    }

    boolean isLast() {
        return end == entries.size();
    }

    /** The index in the packet at which the current slice ends. */
    int end() {
        return end;
    }

    /** The current slice is complete. If there is another one, runs {@code next} within the budget, unless the connection closes. */
    void complete(Runnable next) {
        if (!isLast()) {
            client.whenInBudget(next);
        } else if (!isFirst()) {
            client.release(Hold.FILTERS);
        }
    }
}
