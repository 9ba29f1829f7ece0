package org.rmqtt.core.feed;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.core.limits.capacity.FullMarker;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Subscription;

/** One queue of a feed, which this node takes when no other one has it. Confined to the loop of {@link Feeds}. */
final class Seat {
    /** For so many looks after its filters have gone, messages may be on their way to a queue. */
    private static final int QUIET_LOOKS = 4;

    /** What the shared state says of the queue; the owner is 0 if there is none. */
    record Seen(long owner, boolean isOnline, boolean isAvailable, List<String> filters, List<String> removalMarkers) {
        static final Seen NONE = new Seen(0, false, false, List.of(), List.of());

        static Seen of(BrokerState state, String clientId) {
            ClientRecord client = state.client(clientId);
            return client == null
                    ? NONE
                    : new Seen(
                            client.owner().id(),
                            client.isOnline(),
                            client.inbox() == null
                                    || state.nodes().stream()
                                            .anyMatch(node ->
                                                    client.inbox().copies().contains(node.id())),
                            client.subscriptions().stream()
                                    .filter(subscription -> !FullMarker.is(subscription))
                                    .map(Subscription::text)
                                    .filter(text -> !RemovalMarker.is(text))
                                    .toList(),
                            RemovalMarker.of(client));
        }
    }

    private final String clientId;
    private final long self;
    private final Function<String, FeedConnection> connector;
    private volatile FeedConnection connection;
    private final AtomicBoolean wasAppendedTo = new AtomicBoolean();
    private Seen seen = Seen.NONE;
    private int vacantLooks;
    private int quietLooks;

    /** Whether {@link #reconcile} has yet to add a filter. */
    private boolean lacksFilters;

    /** Whether the state may have been read before the last change of {@link #reconcile} was applied. */
    private boolean isOutdated;

    Seat(String clientId, long self, Function<String, FeedConnection> connector) {
        this.clientId = clientId;
        this.self = self;
        this.connector = connector;
    }

    String clientId() {
        return clientId;
    }

    /** The client id, for a message that is about to be appended: the queue does not end before it arrives. Any thread. */
    String appendTarget() {
        wasAppendedTo.set(true);
        return clientId;
    }

    /** Any thread. */
    Optional<FeedConnection> connection() {
        return Optional.ofNullable(connection).filter(each -> !each.isClosed());
    }

    /**
     * Takes note of the state.
     *
     * @param isTick whether time has passed since the last call
     */
    void see(Seen now, boolean isTick) {
        seen = now;
        int step = isTick ? 1 : 0;
        if (connection != null && connection.isClosed() && isTick) {
            // it has been refused or has lost its session: not again at once
            connection = null;
            vacantLooks = -QUIET_LOOKS;
        }
        vacantLooks = connection != null || isElsewhere() ? 0 : vacantLooks + step;
        quietLooks = !wasAppendedTo.getAndSet(false) && now.filters.isEmpty() ? quietLooks + step : 0;
    }

    boolean exists() {
        return seen.owner != 0;
    }

    /** Whether it exists, and a node that has its content is up. */
    boolean isAvailable() {
        return seen.isAvailable;
    }

    /** Whether another node reads it. */
    boolean isElsewhere() {
        return seen.isOnline && seen.owner != self;
    }

    /** Whether the state still says that this node reads it. */
    boolean isHeld() {
        return seen.isOnline && seen.owner == self;
    }

    /** Whether another node has what it holds. */
    boolean isAway() {
        return exists() && seen.owner != self;
    }

    /** Whether this node has it, with all its filters. */
    boolean isSubscribed() {
        return !lacksFilters
                && connection().filter(FeedConnection::isSubscribed).isPresent();
    }

    List<String> filters() {
        return seen.filters;
    }

    boolean hasFilters() {
        return !seen.filters.isEmpty();
    }

    /** Connects if it has been vacant for so many looks. */
    void takeAfter(int looks) {
        if (connection == null && !isElsewhere() && vacantLooks >= looks) {
            connection = connector.apply(clientId);
        }
    }

    /** Connects although another node reads it. */
    void takeOver() {
        if (connection == null && isElsewhere()) {
            connection = connector.apply(clientId);
        }
    }

    /** Subscribes, and only then unsubscribes from the rest, so that there is no gap. */
    void subscribe(Set<String> filters) {
        connection().ifPresent(open -> {
            if (open.isSubscribed()) {
                open.unsubscribe(seen.filters.stream()
                        .filter(filter -> !filters.contains(filter))
                        .toList());
            } else {
                open.subscribe();
            }
        });
    }

    /**
     * Takes one step towards a set of filters: it adds the missing ones, and removes the others only after that.
     *
     * @param lookAgain has the state read again
     */
    void reconcile(Set<String> wanted, Runnable lookAgain) {
        Set<String> present = new HashSet<>(seen.filters);
        lacksFilters = !present.containsAll(wanted);
        FeedConnection open = connection().filter(FeedConnection::isConnected).orElse(null);
        if (open == null || open.isChanging()) {
            return;
        }
        if (isOutdated) {
            isOutdated = false;
            lookAgain.run();
        } else if (lacksFilters) {
            isOutdated = true;
            open.addFilters(
                    wanted.stream().filter(filter -> !present.contains(filter)).toList(), new FilterSet(present));
        } else if (present.size() > wanted.size()) {
            isOutdated = true;
            open.removeFilters(
                    present.stream().filter(filter -> !wanted.contains(filter)).toList());
        }
    }

    /** Whether {@link #reconcile} can take a step, because the state shows the result of the previous one. */
    boolean isIdle() {
        return !isOutdated && connection().filter(FeedConnection::isConnected).isPresent();
    }

    /** Says whether batches may come. */
    void flow(boolean flows) {
        connection().ifPresent(open -> open.flow(flows, seen.removalMarkers));
    }

    /** Takes one step towards a queue that has a {@link RemovalMarker} and no filters; returns whether it is there. */
    boolean markRemoved(long nowMillis) {
        boolean isMarked = !hasFilters() && !seen.removalMarkers.isEmpty();
        FeedConnection open = connection().filter(FeedConnection::isConnected).orElse(null);
        if (isMarked || open == null || open.isChanging()) {
            return isMarked;
        }
        if (hasFilters()) {
            // the marker of an earlier removal does not cover what was queued since
            open.removeFilters(Stream.concat(seen.filters.stream(), seen.removalMarkers.stream())
                    .toList());
        } else {
            open.addFilters(List.of(RemovalMarker.at(nowMillis)), new FilterSet(Set.of()));
        }
        return false;
    }

    /** It takes no more, and ends when it is empty; tells whether nothing comes any more. */
    boolean retire() {
        boolean isQuiet = quietLooks >= QUIET_LOOKS && !wasAppendedTo.get();
        connection().ifPresent(open -> {
            open.unsubscribe(seen.filters);
            if (isQuiet) {
                open.endIfEmpty();
            }
        });
        return isQuiet;
    }

    void release() {
        connection().ifPresent(FeedConnection::release);
    }
}
