package org.rmqtt.core.feed;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.feed.FeedState;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.state.InnerIds;

/**
 * A feed on one node. A node that is alone reads a queue of its own, the nodes of a cluster a common one: so two queues of
 * one name never meet when a node joins. The one that is not current any more is read to its end first. So is
 * the queue of another node that no longer reads it.
 */
class NodeFeed implements Feed {
    /** The node that has the content of a vacant queue is given so many looks to take it; each further node as many more. */
    private static final int STEP_LOOKS = 4;

    /** The first look at a new connection may show the state from before it. */
    private static final int CONFIRMING_LOOKS = 2;

    private final Feeds feeds;
    private final FeedSettings settings;
    private final Set<String> filters;
    private final Seat own;
    private final Seat common;
    private final Function<SessionLoop, FeedConnection> connector;

    /** The queues of other nodes, by node id. */
    private final Map<Long, Seat> foreign = new ConcurrentSkipListMap<>();

    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private volatile boolean isPaused;
    private volatile boolean isClosed;

    /** The queue that messages are appended to; null while there is none. */
    private volatile Seat target;

    // confined to the loop of Feeds
    private int appliedLooks;
    private boolean isReadElsewhere;

    NodeFeed(Feeds feeds, FeedSettings settings, Set<String> filters, Function<SessionLoop, FeedConnection> connector) {
        this.feeds = feeds;
        this.settings = settings;
        this.filters = filters;
        this.connector = connector;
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
        return Stream.concat(Stream.of(own, common), foreign.values().stream());
    }

    /** Follows the queues that some other nodes have for this feed. */
    void track(Set<Long> nodes, Set<String> clientIds) {
        foreign.values()
                .removeIf(seat -> !clientIds.contains(seat.clientId())
                        && seat.connection().isEmpty());
        for (long node : nodes) {
            String clientId = InnerIds.feed(node, name());
            if (node != feeds.self() && clientIds.contains(clientId)) {
                foreign.computeIfAbsent(node, id -> feeds.seat(clientId, connector));
            }
        }
    }

    /** Whether the common queue waits until the earlier ones are empty, also on other nodes. */
    boolean isOrderedAcrossNodes() {
        return false;
    }

    Stream<FeedConnection> connections() {
        return seats().flatMap(seat -> seat.connection().stream());
    }

    /**
     * Does what follows from what the seats have seen.
     *
     * @param up the nodes that are up
     */
    void act(boolean isMember, boolean isLeaving, List<Long> up) {
        if (isClosed) {
            return;
        }
        int rank = (int) up.stream().filter(node -> node < feeds.self()).count();
        // this node needs its id if it leaves the cluster
        own.takeOver();
        Seat current = isMember && !isLeaving && !settings.onEveryNode() ? common : own;
        Seat former = current == own ? common : own;
        target = current.exists() ? current : former.exists() ? former : null;
        current.takeAfter(current == common && common.isAway() ? STEP_LOOKS * (rank + 1) : 0);
        subscribe(current);
        boolean isCovered = current.isSubscribed()
                || current.isElsewhere()
                        && (current.hasFilters() || settings.filters().isEmpty());
        if (isLeaving) {
            common.release();
            foreign.values().forEach(Seat::release);
        } else if (former.exists()) {
            // other nodes may not have on_every_node yet
            former.takeAfter(former == common && isMember ? Feeds.ABANDONED_LOOKS : 0);
            if (isCovered) {
                former.retire();
            }
        }
        if (!isLeaving && isCovered) {
            adoptForeign(isMember, up, rank);
        }
        List<Seat> earlier = seats().filter(seat -> seat != current).toList();
        earlier.forEach(seat -> seat.flow(!isPaused));
        boolean waits = earlier.stream()
                .anyMatch(seat -> seat.connection().isPresent()
                        || current == common && isOrderedAcrossNodes() && seat.isAvailable());
        current.flow(!isPaused && !waits);
        if (isCovered && target != null) {
            ready.complete(null);
        }
        isReadElsewhere = current.isElsewhere();
        if (appliedLooks < CONFIRMING_LOOKS) {
            boolean isRead = current.isSubscribed() || current.isElsewhere();
            appliedLooks = isRead && fitsSettings(Set.copyOf(current.filters())) ? appliedLooks + 1 : 0;
        }
    }

    /** Whether a queue with these subscriptions gets the messages that the settings name, and no others. */
    boolean fitsSettings(Set<String> subscriptions) {
        return subscriptions.equals(filters);
    }

    /** Whether its settings have taken effect. Those of one node alone have no effect while another node reads the feed. */
    boolean isApplied(boolean isOnAllNodes) {
        return appliedLooks == CONFIRMING_LOOKS || (!isOnAllNodes && isReadElsewhere);
    }

    /** Gives the current queue its filters. */
    void subscribe(Seat current) {
        current.subscribe(filters);
    }

    private void adoptForeign(boolean isMember, List<Long> up, int rank) {
        foreign.forEach((node, seat) -> {
            if (!seat.isAvailable()) {
                seat.release();
            } else if (!isMember) {
                // this node has had another id
                if (!seat.isAway()) {
                    seat.takeAfter(0);
                }
            } else if (settings.onEveryNode()) {
                if (!up.contains(node) && feeds.isRemoved(node)) {
                    seat.takeAfter(seat.isAway() ? STEP_LOOKS * (rank + 1) : 0);
                }
            } else if (common.isHeld()) {
                seat.takeAfter(up.contains(node) ? Feeds.ABANDONED_LOOKS : 0);
            }
            seat.retire();
        });
    }

    /** Whether the node could go on alone without missing a message or taking the common queue along. */
    boolean isApart() {
        return own.isSubscribed()
                && seats().allMatch(seat -> seat == own || seat.connection().isEmpty() && !seat.isHeld());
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
    public Optional<FeedState> state() {
        return Stream.concat(Stream.ofNullable(target), seats())
                .flatMap(seat -> seat.connection().stream())
                .filter(FeedConnection::isConnected)
                .findFirst()
                .map(FeedConnection::state);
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
        return sum(connections().map(FeedConnection::queue).toList());
    }

    static Feed.Queue sum(List<Feed.Queue> all) {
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
