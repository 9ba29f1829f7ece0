package org.rmqtt.core.feed;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.state.InnerIds;

/** A work queue on one node. */
final class NodeWorkQueue extends NodeFeed implements WorkQueue {

    private final Feeds feeds;
    private final AtomicInteger window;
    private final boolean hasFilter;

    private NodeWorkQueue(
            Feeds feeds,
            FeedSettings settings,
            Set<String> filters,
            AtomicInteger window,
            long maxLeasedBytes,
            Consumer<List<Lease>> reader) {
        super(
                feeds,
                settings,
                filters,
                loop -> new LeaseConnection(loop, settings, filters, window::get, maxLeasedBytes, reader, feeds::poke));
        this.feeds = feeds;
        this.window = window;
        this.hasFilter = !filters.isEmpty();
    }

    static NodeWorkQueue of(Feeds feeds, Settings queue, Consumer<List<Lease>> reader) {
        FeedSettings settings = new FeedSettings(
                InnerIds.WORK_QUEUE + queue.name(),
                queue.filter().map(Set::of).orElse(Set.of()),
                Set.of(),
                1,
                queue.maxMessages(),
                queue.maxBytes(),
                FeedSettings.FOREVER,
                false,
                queue.whenFull());
        Set<String> filters = new LinkedHashSet<>(settings.filters());
        // as a member, the queue stops the routing to the group, also while its plug-in is stopped
        queue.sharedGroup()
                .ifPresent(group -> queue.filter().ifPresent(filter -> filters.add("$share/" + group + "/" + filter)));
        return new NodeWorkQueue(
                feeds, settings, filters, new AtomicInteger(), queue.maxLeasedBytes(), oneAtATime(reader));
    }

    @Override
    public void setWindow(int leases) {
        int bounded = Math.min(leases, MAX_LEASES);
        if (window.getAndSet(bounded) != bounded) {
            connections().map(LeaseConnection.class::cast).forEach(LeaseConnection::refresh);
        }
    }

    @Override
    public boolean isOwnedBy(long node) {
        return feeds.routing().isOwner(node, InnerIds.feed(node, name()))
                || seats().anyMatch(seat -> feeds.routing().isOwner(node, seat.clientId()));
    }

    /** Dead letters have no filter. They stay until an operator acts, and must not hide later ones. */
    @Override
    boolean isOrderedAcrossNodes() {
        return hasFilter;
    }

    @Override
    public boolean isFull() {
        return seats().map(Seat::clientId).anyMatch(feeds.routing().full()::contains);
    }
}
