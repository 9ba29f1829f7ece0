package org.rmqtt.core.feed;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.broker.RouteListener;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.deadletter.DeadLetterStore;
import org.rmqtt.api.feed.DynamicFeed;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.feed.Publisher;
import org.rmqtt.api.lease.Mailbox;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.core.client.LoopContexts;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.node.MembershipView;
import org.rmqtt.core.node.StateReader;
import org.rmqtt.core.routing.RouteStream;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.routing.RoutingTable;
import org.rmqtt.core.session.LinkInterest;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InnerIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The feeds and publishers of a node. It looks at the shared state four times a second while there is a feed, and lets
 * each act on it. Any thread may call; what it keeps is confined to the first loop.
 */
public final class Feeds {
    /** A common queue that has been vacant for so many looks is not open on any node. */
    static final int ABANDONED_LOOKS = 40;

    private static final Logger LOG = LoggerFactory.getLogger(Feeds.class);
    private static final long LOOK_MILLIS = 250;
    private static final long PATIENCE_SECONDS = 5;

    /** Within this time an ingress bridge has noticed that the node is leaving, and has stopped; so has the session for delayed messages. */
    private static final long NOTICE_MILLIS = 600;

    private final long self;
    private final List<SessionLoop> loops;
    private final SessionLoop loop;
    private final LoopContexts gate;
    private final Environment env;
    private final Routing routing;
    private final MembershipView cluster;
    private final StateReader states;
    private final DelayedReplicas delayed;
    private final Map<String, NodeFeed> open = new ConcurrentHashMap<>();
    private final Map<String, Retiring> retiring = new HashMap<>();
    private final AtomicLong made = new AtomicLong();
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    /** Not null while the node leaves its cluster. */
    private volatile CompletableFuture<Void> leaving;

    /** The names of the feeds that keep their filters, suspended, when they are retired. */
    private volatile Set<String> suspended = Set.of();

    private boolean isLooking;
    private boolean isPoked;
    private boolean isTicking;
    private boolean hasTicked;

    /** A queue is abandoned if all nodes are known to close its feed. */
    private record Retiring(String name, Seat seat, boolean isCommon, boolean isAbandoned, boolean isRemoved) {
        Retiring abandoned() {
            return new Retiring(name, seat, isCommon, true, isRemoved);
        }

        Retiring updatedBy(Retiring later) {
            return new Retiring(name, seat, isCommon, isAbandoned, later.isRemoved);
        }
    }

    /** Nothing connects before {@link #begin}. */
    public Feeds(
            Environment env,
            long self,
            List<SessionLoop> loops,
            LoopContexts gate,
            Routing routing,
            MembershipView cluster,
            StateReader states) {
        this.env = env;
        this.routing = routing;
        this.states = states;
        this.self = self;
        this.loops = loops;
        this.loop = loops.get(0);
        this.gate = gate;
        this.cluster = cluster;
        this.delayed = new DelayedReplicas(self, loop, gate, cluster);
    }

    /** Where this node stores delayed messages in a cluster. */
    public DelayedMessages.Replicas delayed() {
        return delayed;
    }

    /** The node has what was stored, and its cluster; waits a little until the feeds are subscribed. */
    public void begin() {
        begun.complete(null);
        poke();
        await(
                CompletableFuture.allOf(open.values().stream()
                        .map(feed -> feed.ready().toCompletableFuture())
                        .toArray(CompletableFuture[]::new)),
                "Opening the listeners");
    }

    /** Lets the node leave its cluster, once the common queues are left to the others and its own are subscribed. */
    public void leave(Runnable cluster) {
        CompletableFuture<Void> apart = new CompletableFuture<>();
        leaving = apart;
        try {
            if (delayed.release() || made.get() > 0) {
                env.await(new CompletableFuture<>(), NOTICE_MILLIS);
            }
            if (begun.isDone() && !open.isEmpty()) {
                poke();
                await(apart, "Leaving the cluster");
            }
            cluster.run();
        } finally {
            leaving = null;
        }
    }

    private void await(CompletableFuture<Void> done, String what) {
        if (!env.await(done, TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS)) || done.isCompletedExceptionally()) {
            LOG.warn("{} although some plug-in feeds are not subscribed yet", what);
        }
    }

    long self() {
        return self;
    }

    boolean isRemoved(long node) {
        Set<Long> members = cluster.members();
        return !members.isEmpty() && !members.contains(node);
    }

    RoutingTable routing() {
        return routing.current();
    }

    /** Completes when the node has what was stored. */
    public CompletionStage<Void> begun() {
        return begun;
    }

    /** One of the loops, by any number that is not negative. */
    public SessionLoop someLoop(long number) {
        return loops.get((int) (number % loops.size()));
    }

    /** The client id of the queue to which messages for an open feed are appended; any thread. */
    public Optional<String> appendTarget(String name) {
        return Optional.ofNullable(open.get(name)).flatMap(NodeFeed::appendTarget);
    }

    /** See {@code BrokerRuntime}. */
    public Publisher publisher(String name) {
        long number = made.incrementAndGet();
        InnerPublisher publisher = new InnerPublisher(someLoop(number));
        begun.thenRun(() -> publisher.open(gate, InnerIds.publisher(self, name, number)));
        return publisher;
    }

    /** See {@code BrokerRuntime}. */
    public Feed feed(FeedSettings settings, Consumer<Feed.Batch> reader) {
        return open(
                reader,
                guarded -> new NodeFeed(
                        this, settings, settings.filters(), connector(settings, settings.filters(), guarded)));
    }

    /** See {@code BrokerRuntime}. */
    public DynamicFeed dynamicFeed(FeedSettings settings, Consumer<Feed.Batch> reader) {
        return open(reader, guarded -> new NodeDynamicFeed(this, settings, connector(settings, Set.of(), guarded)));
    }

    /** See {@code BrokerRuntime}. */
    public RouteListener.Registration watchRoutes(RouteStream stream) {
        // its reader gets the same notice as a publisher before the node leaves its cluster
        made.incrementAndGet();
        RouteWatch watch = new RouteWatch(env, routing, states, stream);
        begun.thenRun(watch::start);
        return watch;
    }

    private <T extends NodeFeed> T open(Consumer<Feed.Batch> reader, Function<Consumer<Feed.Batch>, T> factory) {
        AtomicReference<T> feed = new AtomicReference<>();
        Consumer<Feed.Batch> guarded = NodeFeed.oneAtATime(batch -> {
            if (!feed.get().isClosed()) {
                reader.accept(batch);
            }
        });
        feed.set(factory.apply(guarded));
        return register(feed.get());
    }

    /** See {@code WorkQueues}. */
    public WorkQueue workQueue(WorkQueue.Settings settings, Consumer<List<WorkQueue.Lease>> reader) {
        return register(NodeWorkQueue.of(this, settings, reader));
    }

    /** See {@code WorkQueues}. */
    public Mailbox mailbox(String name, LoopContext context, Consumer<Mailbox.Mail> receiver) {
        NodeMailbox mailbox = new NodeMailbox(context, gate, cluster, name, receiver);
        begun.thenRunAsync(mailbox::check, context.loop());
        return mailbox;
    }

    private <T extends NodeFeed> T register(T feed) {
        if (open.putIfAbsent(feed.name(), feed) != null) {
            throw new IllegalStateException("the feed " + feed.name() + " is already open");
        }
        poke();
        return feed;
    }

    private Function<SessionLoop, FeedConnection> connector(
            FeedSettings settings, Set<String> filters, Consumer<Feed.Batch> reader) {
        return on -> new FeedConnection(on, settings.window(), settings, filters, reader, this::poke);
    }

    Seat seat(String clientId, Function<SessionLoop, FeedConnection> connector) {
        return new Seat(
                clientId,
                self,
                id -> connector.apply(someLoop(made.incrementAndGet())).open(gate, id));
    }

    void closed(String name, NodeFeed feed) {
        if (open.remove(name, feed)) {
            loop.execute(() -> feed.seats().forEach(Seat::release));
        }
    }

    /** The backlogs of removed feeds. The terminator ends the session with a client id. */
    public RemovedFeeds removed(SessionRegistry registry, Function<String, CompletionStage<Boolean>> terminator) {
        return new RemovedFeeds(this, states, registry, terminator);
    }

    boolean isOpen(String name) {
        return open.containsKey(name);
    }

    /** See {@code BrokerRuntime}. */
    public void retire(String prefix) {
        retire(prefix, name -> false);
    }

    /** See {@code BrokerRuntime}. */
    public void retire(String prefix, Set<String> configured) {
        Set<String> names = configured.stream()
                .flatMap(name -> Stream.of(prefix + name, prefix + name + DeadLetterStore.SUFFIX))
                .collect(Collectors.toSet());
        retire(prefix, name -> !names.contains(name));
    }

    private void retire(String prefix, Predicate<String> isRemoved) {
        // by the next look, another edit may have closed one of these to restart it
        Set<String> inUse = Set.copyOf(open.keySet());
        begun.thenCompose(nothing -> states.read(state -> subscribed(state, prefix, isRemoved)))
                .thenAcceptAsync(
                        found -> {
                            found.stream()
                                    .filter(each -> !inUse.contains(each.name))
                                    .forEach(each -> retiring.merge(each.seat.clientId(), each, Retiring::updatedBy));
                            poke();
                        },
                        loop);
    }

    private List<Retiring> subscribed(BrokerState state, String prefix, Predicate<String> isRemoved) {
        List<Retiring> found = new ArrayList<>();
        for (long node : new long[] {0, self}) {
            String start = InnerIds.feed(node, prefix);
            for (String clientId : state.feeds()) {
                if (clientId.startsWith(start)) {
                    ClientRecord client = state.client(clientId);
                    String name = InnerIds.nameOfFeed(clientId);
                    FeedSettings same = new FeedSettings(
                            name,
                            Set.of(),
                            Set.of(),
                            1,
                            Math.max(1, client.maxQueue()),
                            Long.MAX_VALUE,
                            Duration.ofSeconds(Math.max(1, client.expirySeconds())),
                            false);
                    found.add(new Retiring(
                            name,
                            seat(clientId, connector(same, Set.of(), batch -> {})),
                            node == 0,
                            false,
                            isRemoved.test(name)));
                }
            }
        }
        return found;
    }

    /** See {@code BrokerRuntime}. */
    public CompletionStage<Void> whenApplied(String prefix, Set<String> retired, boolean isOnAllNodes) {
        List<String> clientIds = retired.stream()
                .flatMap(name -> Stream.of(InnerIds.feed(0, name), InnerIds.feed(self, name)))
                .toList();
        return Poll.until(loop, () -> {
            if (isOnAllNodes) {
                retiring.replaceAll((id, each) -> retired.contains(each.name) ? each.abandoned() : each);
            }
            look();
            boolean areOpenApplied = open.values().stream()
                    .allMatch(feed -> !feed.name().startsWith(prefix) || feed.isApplied(isOnAllNodes));
            return states.read(state -> areOpenApplied
                    && clientIds.stream()
                            .allMatch(id -> hasNoRoutesForThisNode(Seat.Seen.of(state, id), isOnAllNodes)));
        });
    }

    private boolean hasNoRoutesForThisNode(Seat.Seen queue, boolean isOnAllNodes) {
        return queue.filters().stream().allMatch(LinkInterest::isSuspended)
                || (!isOnAllNodes && queue.isOnline() && queue.owner() != self);
    }

    void suspendOnRetirement(Set<String> names) {
        suspended = names;
    }

    /** Something has changed that should not wait for the next look. */
    public void poke() {
        loop.execute(this::look);
    }

    private void tick() {
        isTicking = false;
        hasTicked = true;
        look();
    }

    private void look() {
        assert loop.isInside();
        if (!begun.isDone() || open.isEmpty() && retiring.isEmpty()) {
            return;
        }
        if (!isTicking) {
            isTicking = true;
            loop.schedule(this::tick, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
        isPoked = isLooking;
        if (isLooking) {
            return;
        }
        isLooking = true;
        List<NodeFeed> feeds = List.copyOf(open.values());
        List<Retiring> ending = List.copyOf(retiring.values());
        List<String> clientIds = seats(feeds, ending).map(Seat::clientId).toList();
        boolean isMember = cluster.isMember();
        // as a node that is alone, it would unsubscribe the common queues, which the other nodes still fill
        boolean isLeaving = cluster.isLeaving();
        states.read(state -> Sight.of(state, clientIds))
                .whenCompleteAsync(
                        (sight, failure) -> {
                            isLooking = false;
                            if (sight != null && !isLeaving && isMember == cluster.isMember()) {
                                act(sight, isMember, feeds, ending);
                            }
                            if (isPoked) {
                                poke();
                            }
                        },
                        loop);
    }

    private static Stream<Seat> seats(List<NodeFeed> feeds, List<Retiring> ending) {
        return Stream.concat(
                feeds.stream().flatMap(NodeFeed::seats), ending.stream().map(Retiring::seat));
    }

    /** The queues by client id, those of them that belong to one node, and the nodes that are up. */
    private record Sight(Map<String, Seat.Seen> queues, Set<String> nodeQueues, List<Long> up) {
        static Sight of(BrokerState state, List<String> clientIds) {
            Set<String> nodeQueues = new HashSet<>(state.nodeFeeds());
            return new Sight(
                    Stream.concat(clientIds.stream(), nodeQueues.stream())
                            .distinct()
                            .collect(Collectors.toMap(id -> id, id -> Seat.Seen.of(state, id))),
                    nodeQueues,
                    state.nodes().stream().map(NodeRef::id).toList());
        }
    }

    private void act(Sight sight, boolean isMember, List<NodeFeed> feeds, List<Retiring> ending) {
        Set<Long> nodes = sight.nodeQueues.stream().map(InnerIds::nodeOfFeed).collect(Collectors.toSet());
        feeds.forEach(feed -> feed.track(nodes, sight.nodeQueues));
        seats(feeds, ending).forEach(seat -> seat.see(sight.queues.get(seat.clientId()), hasTicked));
        hasTicked = false;
        for (Retiring each : ending) {
            if (isRetired(each, isMember)) {
                each.seat.release();
                retiring.remove(each.seat.clientId());
            }
        }
        CompletableFuture<Void> apart = leaving;
        feeds.forEach(feed -> feed.act(isMember, apart != null && isMember, sight.up));
        if (apart != null && (!isMember || feeds.stream().allMatch(NodeFeed::isApart))) {
            apart.complete(null);
        }
    }

    private boolean isRetired(Retiring queue, boolean isMember) {
        Seat seat = queue.seat;
        if (open.containsKey(queue.name) || !seat.exists() || seat.isElsewhere()) {
            return true;
        }
        boolean suspends = suspended.contains(queue.name);
        if (suspends && seat.filters().stream().allMatch(LinkInterest::isSuspended)) {
            return true;
        }
        boolean mayBeOpenElsewhere = queue.isCommon && isMember && (!queue.isAbandoned || seat.isAway());
        seat.takeAfter(mayBeOpenElsewhere ? ABANDONED_LOOKS : 0);
        if (suspends) {
            seat.reconcile(LinkInterest.restrict(seat.filters(), List.of()), this::poke);
            return false;
        }
        return (!queue.isRemoved || seat.markRemoved(env.currentTimeMillis())) && seat.retire();
    }
}
