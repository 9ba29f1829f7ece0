package org.rmqtt.link;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.FilterSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the retained messages that have arrived over one link, and that it no longer keeps up to date. Thread-safe. */
final class RetainedCopies {

    private static final Logger LOG = LoggerFactory.getLogger(RetainedCopies.class);

    /** Messages that were in flight are stored by then. */
    private static final long DELAY_SECONDS = 1;

    /** Further filters are left to the sweep of the next connection. */
    private static final int MAX_PENDING = 200_000;

    private final LinkContext context;
    private final String origin;
    private final Supplier<@Nullable FilterSet> subscribed;
    private final Set<String> pending = new HashSet<>();

    /**
     * For the messages of a client id.
     *
     * @param subscribed the filters whose messages the other side sends; null while they are unknown
     */
    RetainedCopies(LinkContext context, String origin, Supplier<@Nullable FilterSet> subscribed) {
        this.context = context;
        this.origin = origin;
        this.subscribed = subscribed;
    }

    /** Soon deletes the copies that match one of these filters, and none of the subscribed ones. */
    synchronized void sweep(Collection<String> filters) {
        if (pending.isEmpty() && !filters.isEmpty()) {
            long nanos = Math.max(
                    TimeUnit.SECONDS.toNanos(DELAY_SECONDS), context.copies().lingerNanos(origin));
            var unused = context.sweeper().schedule(this::sweepPending, nanos, TimeUnit.NANOSECONDS);
        }
        if (pending.size() < MAX_PENDING) {
            pending.addAll(filters);
        }
    }

    private synchronized List<String> takePending() {
        List<String> filters = List.copyOf(pending);
        pending.clear();
        return filters;
    }

    private void sweepPending() {
        try {
            for (String filter : takePending()) {
                if (isObsolete(filter)) {
                    context.copies().discard(filter, copy -> copy.link().equals(origin) && isObsolete(copy.topic()));
                }
            }
        } catch (IllegalStateException e) {
            LOG.warn(
                    "Failed to delete the outdated retained messages of {}; retrying at its next connect: {}",
                    origin,
                    e.getMessage());
        }
    }

    private boolean isObsolete(String topicOrFilter) {
        FilterSet current = subscribed.get();
        return current != null && !current.covers(topicOrFilter);
    }
}
