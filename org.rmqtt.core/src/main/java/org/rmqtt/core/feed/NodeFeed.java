package org.rmqtt.core.feed;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.state.InnerIds;

/**
 * A feed on one node. A node that is alone reads a queue of its own, the nodes of a cluster a common one: so two queues of
 * one name never meet when a node joins. The one that is not current any more is read to its end first (ADR 63).
 */
class NodeFeed implements Feed {
    /** The node that has the content of a vacant queue is given so many looks to take it; each further node as many more. */
    private static final int STEP_LOOKS = 4;

    private final Feeds feeds;
    private final FeedSettings settings;
    private final Set<String> filters;
    private final Seat own;
    private final Seat common;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private volatile boolean isPaused;
    private volatile boolean isClosed;

    /** The queue that messages are appended to; null while there is none. */
    private volatile Seat target;

    NodeFeed(Feeds feeds, FeedSettings settings, Set<String> filters, Function<SessionLoop, FeedConnection> connector) {
        this.feeds = feeds;
        this.settings = settings;
        this.filters = filters;
        own = feeds.seat(InnerIds.feed(feeds.self(), settings.name()), connector);
        common = feeds.seat(InnerIds.feed(0, settings.name()), connector);
    }

    /** The two queues of a feed may be on different loops. */
    static <T> Consumer<T> oneAtATime(Consumer<T> reader) {
        Object lock = new Object();
        return batch -> {
            synchronized (lock) {
                reader.accept(batch);
            }
        };
    }

    String name() {
        return settings.name();
    }

    boolean isClosed() {
        return isClosed;
    }

    Stream<Seat> seats() {
        return Stream.of(own, common);
    }

    Stream<FeedConnection> connections() {
        return seats().flatMap(seat -> seat.connection().stream());
    }

    /**
     * Does what follows from what the seats have seen.
     *
     * @param rank the place of this node among those that are up, from 0
     */
    void act(boolean isMember, boolean isLeaving, int rank) {
        if (isClosed) {
            return;
        }
        Seat current = isMember && !isLeaving && !settings.onEveryNode() ? common : own;
        Seat former = current == own ? common : own;
        target = current.exists() ? current : former.exists() ? former : null;
        current.takeAfter(current == common && common.isAway() ? STEP_LOOKS * (rank + 1) : 0);
        current.subscribe(filters);
        boolean isCovered = current.isSubscribed()
                || current.isElsewhere()
                        && (current.hasFilters() || settings.filters().isEmpty());
        if (isLeaving) {
            common.release();
        } else if (former.exists()) {
            // other nodes may not have on_every_node yet
            former.takeAfter(former == common && isMember ? Feeds.ABANDONED_LOOKS : 0);
            if (isCovered) {
                former.retire();
            }
        }
        former.connection().ifPresent(open -> open.flow(!isPaused));
        current.connection()
                .ifPresent(open -> open.flow(!isPaused && former.connection().isEmpty()));
        if (isCovered && target != null) {
            ready.complete(null);
        }
    }

    /** Whether the node could go on alone without missing a message or taking the common queue along. */
    boolean isApart() {
        return common.connection().isEmpty() && !common.isHeld() && own.isSubscribed();
    }

    /** The client id of the queue that a message is appended to now; empty while there is no queue. */
    Optional<String> appendTarget() {
        return Optional.ofNullable(target).map(Seat::appendTarget);
    }

    @Override
    public Optional<Message> newest() {
        return connections().flatMap(open -> open.newest().stream()).findFirst();
    }

    @Override
    public CompletionStage<Void> ready() {
        return ready;
    }

    @Override
    public boolean isHere() {
        return connections().anyMatch(FeedConnection::isConnected);
    }

    @Override
    public void setPaused(boolean paused) {
        if (paused != isPaused) {
            isPaused = paused;
            feeds.poke();
        }
    }

    @Override
    public Feed.Queue queue() {
        List<Feed.Queue> all = connections().map(FeedConnection::queue).toList();
        return new Feed.Queue(
                all.stream().mapToLong(Feed.Queue::messages).sum(),
                all.stream().mapToLong(Feed.Queue::bytes).sum(),
                all.stream()
                        .mapToLong(Feed.Queue::oldestMillis)
                        .filter(millis -> millis != 0)
                        .min()
                        .orElse(0),
                all.stream().mapToLong(Feed.Queue::dropped).sum());
    }

    @Override
    public void addRetained(Set<String> filters) {
        Set<String> own = filters.stream().filter(settings.filters()::contains).collect(Collectors.toSet());
        connections().forEach(open -> open.addRetained(own));
    }

    @Override
    public CompletionStage<Long> clear() {
        return connections()
                .map(FeedConnection::clear)
                .reduce(CompletableFuture.completedFuture(0L), (one, other) -> one.thenCombine(other, Long::sum));
    }

    @Override
    public void close() {
        isClosed = true;
        ready.cancel(false);
        feeds.closed(settings.name(), this);
    }
}
