package org.rmqtt.core.feed;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.feed.DynamicFeed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.session.LinkInterest;
import org.rmqtt.state.InnerIds;

/** A feed whose filters are stored only as the subscriptions of its queues. A new queue takes them over from the previous one. */
final class NodeDynamicFeed extends NodeFeed implements DynamicFeed {

    private final Feeds feeds;

    /** The topics of a site link, to which its filters are restricted; null for any other feed. */
    private final @Nullable Set<String> topics;

    private final FilterRequests requests = new FilterRequests();

    NodeDynamicFeed(Feeds feeds, FeedSettings settings, Function<SessionLoop, FeedConnection> connector) {
        super(feeds, settings, Set.of(), connector);
        this.feeds = feeds;
        this.topics = SessionKind.of(InnerIds.feed(0, settings.name())).isSiteLink() ? settings.filters() : null;
    }

    private Set<String> restricted(Set<String> filters) {
        return topics == null ? new HashSet<>(filters) : LinkInterest.restrict(filters, topics);
    }

    @Override
    public void setFilters(Set<String> filters) {
        if (!filters.stream().allMatch(filter -> Topics.isValidFilter(filter) && !filter.startsWith("$share/"))) {
            throw new IllegalArgumentException("a feed accepts only plain topic filters");
        }
        requests.add(restricted(filters));
        feeds.poke();
    }

    @Override
    public CompletionStage<Void> filtersApplied() {
        return requests.applied();
    }

    @Override
    boolean fitsSettings(Set<String> subscriptions) {
        return restricted(subscriptions).equals(subscriptions);
    }

    @Override
    void subscribe(Seat current) {
        if (current.isElsewhere()) {
            requests.clear();
        }
        boolean takesStep = current.isIdle();
        Set<String> filters = requests.wanted(takesStep);
        if (filters == null) {
            filters =
                    restricted(seats().flatMap(seat -> seat.filters().stream()).collect(Collectors.toSet()));
        }
        current.reconcile(filters, feeds::poke);
        if (takesStep && requests.stepTaken(current.isSubscribed())) {
            feeds.poke();
        }
    }
}
