package org.rmqtt.core.delivery;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.topic.TopicIndexes;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.journal.PendingMessage;
import org.rmqtt.core.limits.budget.Steps;
import org.rmqtt.core.limits.budget.WorkBudget;
import org.rmqtt.core.limits.capacity.Rejection;
import org.rmqtt.core.limits.memory.LoopMemory;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.retain.RetainedSlot;
import org.rmqtt.core.routing.CapacityTable;
import org.rmqtt.core.routing.DrainReserve;
import org.rmqtt.core.routing.FilterRoutes;
import org.rmqtt.core.routing.LinkRepairs;
import org.rmqtt.core.routing.LocalClient;
import org.rmqtt.core.routing.LocalSubscription;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.routing.RoutingTable;
import org.rmqtt.core.routing.SharedGroup;
import org.rmqtt.core.topic.DirectTopics;

/**
 * Routes messages from one loop: to sessions of the same loop directly, to those of another loop with one hand-over for
 * each turn, to other nodes through the {@link Forwarder}. Confined to its loop.
 *
 * <p>Every message has a routing index: who owned which client at that index decides who delivers it, so that a message
 * neither misses nor meets twice a client that moves between nodes meanwhile.
 */
public final class LoopDelivery {
    /** Persisting a smaller fan-out takes a fraction of a round, so its offline sessions are not counted. */
    private static final int MIN_COUNTED_FAN_OUT = 256;

    private final SessionLoop loop;
    private final Routing routing;
    private final MatchCache cache = new MatchCache();
    private final RouteLookup lookup;
    private final SharedDelivery shared;
    private final LoopMemory memory;
    private final PersistenceTracker persistence;
    private final Backlog backlog;
    private final Outbox[] outboxes;
    private final Queue<Outbox.Batch> inbox = new ConcurrentLinkedQueue<>();
    private final SharedFrames frames = new SharedFrames();
    private final List<LocalClient> gathered = new ArrayList<>();
    private final WorkBudget workBudget;
    private final PacedTasks paced;
    private long turn;

    /** See {@link #takeWork}. */
    private long work;

    /** Null unless the last message was one. */
    private LargeFanOut largeFanOut;
    // a row of 2^64 numbers has room for a random place for each loop of each process
    private long number;

    /** Of the message that is being routed; null until somebody is to be waited for. */
    private Ticket ticket;

    private Forwarder forwarder = Forwarder.NONE;
    private RetainedOrder order = new RetainedOrder(topic -> null, slot -> {});

    LoopDelivery(
            SessionLoop loop,
            int loops,
            Routing routing,
            SharedPicker picker,
            MemoryBudget budget,
            NodeJournal journal,
            Backlog backlog) {
        this.backlog = backlog;
        this.number = journal.env().randomLong();
        this.persistence = new PersistenceTracker(this, new LoopJournal(journal, loop, this::after));
        this.memory = new LoopMemory(budget);
        this.loop = loop;
        this.routing = routing;
        this.lookup = new RouteLookup(routing, cache);
        this.shared = new SharedDelivery(this, picker);
        this.outboxes = new Outbox[loops];
        this.workBudget = new WorkBudget(journal.env(), loop, () -> anyOutbox(Outbox::isBehind));
        this.paced = new PacedTasks(this);
    }

    void connect(LoopDelivery other) {
        if (other != this) {
            outboxes[other.loop.index()] = new Outbox(this, other);
        }
    }

    /** The loop of this router. */
    public SessionLoop loop() {
        return loop;
    }

    /** The work budget of this loop. */
    public WorkBudget budget() {
        return workBudget;
    }

    /** Runs work without a connection within the budget. */
    public PacedTasks paced() {
        return paced;
    }

    /** The steps, on all loops, of the deliveries since the last call or the last message that was routed here. */
    public long takeWork() {
        long taken = work;
        work = 0;
        return taken;
    }

    /** Tells whether the last message, if it was a large fan-out, is still being delivered. */
    public BooleanSupplier pendingFanOut() {
        return largeFanOut == null ? () -> false : largeFanOut::isPending;
    }

    /** The steps that routing a message would take now. */
    public long estimateWork(Message message) {
        return cache.match(routing.current(), message.topic()).subscriptions() * Steps.ofDelivery(message);
    }

    /** What the messages of this loop take of the heap. */
    public LoopMemory memory() {
        return memory;
    }

    /** What sessions of this loop keep over a restart. */
    public PersistenceTracker persistence() {
        return persistence;
    }

    /** Whoever keeps messages for clients that subscribe later. */
    public Backlog backlog() {
        return backlog;
    }

    /** The moment of a subscription: messages of before it do not reach the client by it. */
    public long moment(long subscribedAt) {
        return RoutingTable.moment(routing.current().version(), subscribedAt);
    }

    /** Sets what tells the message that is retained for a topic; before the first message. */
    public void setRetained(RetainedMessages retained) {
        order = new RetainedOrder(retained::current, slot -> deliverEvicted(retained, slot));
    }

    /** Reads the newest message of a topic, and lets it follow an older one unless it has been replaced by then. */
    private void deliverEvicted(RetainedMessages retained, RetainedSlot slot) {
        long number = slot.number();
        retained.reader()
                .read(List.of(slot), true, loop::execute)
                .thenAccept(found -> loop.execute(() -> {
                    openInbox();
                    Message newest = found.get(slot.topic());
                    if (newest != null && newest.number() == number && retained.isCurrent(newest)) {
                        deliver(newest, cache.match(routing.current(), newest.topic()), Long.MAX_VALUE, null);
                    }
                }));
    }

    /** Sets the way to other nodes; on the loop. */
    public void setForwarder(Forwarder newForwarder) {
        assert loop.isInside();
        forwarder = newForwarder;
    }

    /**
     * Hands a message to everybody who is to have it. When this returns, every session of this loop has it or is marked for it, and every
     * other one of this node is going to get it, in the order of the calls; for other nodes see {@link Routed#ticket}.
     */
    public Routed route(Message published) {
        return route(published.number() == 0 ? published.withNumber(nextNumber()) : published, false);
    }

    /** Routes a QoS 2 message that may have been routed before, with the same number: each session's duplicate filter decides. */
    public Routed routeAgain(Message message) {
        return route(message, true);
    }

    private Routed route(Message message, boolean isRepeat) {
        openInbox();
        shared.takePicked();
        RouteLookup found = begin(message);
        long routedAt = found.index();
        Match matched = found.match();
        boolean any;
        try {
            any = dispatch(message, found, isRepeat);
        } finally {
            shared.follow(List.of());
            persistence.end();
        }
        if (backlog.isOn() && !isRepeat && !DirectTopics.is(message.topic()) && !LinkRepairs.isRepair(message)) {
            backlog.routed(message, RoutingTable.moment(matched.version, routedAt), SharedDelivery.filtersOf(matched));
        }
        return Routed.Outcome.of(any, openTicket(), shared.takePicked());
    }

    /** Returns whether anybody subscribes to the message. */
    private boolean dispatch(Message message, RouteLookup found, boolean isRepeat) {
        long lookedAt = found.stamp();
        long routedAt = found.index();
        Match matched = found.match();
        long loops = found.loops();
        int forwards = found.nodeCount();
        boolean any = loops != 0 || forwards > 0;
        boolean mayBeKept = message.qos() != QoS.AT_MOST_ONCE
                && persistence.journal().node().isReplicated();
        for (int i = 0; i < forwards; i++) {
            // who has left that node since the look is not found there any more, and is followed all the same
            boolean isKept = isRepeat || (mayBeKept && matched.isPersistentAt(found.node(i)));
            forwarder.forward(message, found.node(i), routedAt, waited(message), isKept);
        }
        if (forwards > 0) {
            chargeRemoteFanOut(message, found);
        }
        deliverLocally(message, matched, loops, routedAt);
        for (FilterRoutes routes : matched.routes) {
            if (routes.groups().length > 0 && !LinkRepairs.isRepair(message)) {
                any |= shared.route(message, routes);
                work += (long) routes.groups().length * (Steps.PACKET + Steps.ofDelivery(message));
            }
        }
        if (mayBeKept && haveMoved(lookedAt)) {
            // a session may have gone between the look and the delivery: it is looked for once more
            persistence.track(message);
        }
        return any;
    }

    /** A lane counts items, however many subscribers each has. So the publisher of a fan-out gets two rounds of work in flight. */
    private void chargeRemoteFanOut(Message message, RouteLookup found) {
        long subscriptions = found.match().remoteSubscriptions();
        long steps = subscriptions * Steps.ofDelivery(message);
        work += steps;
        if (subscriptions > Steps.MIN_FAN_OUT) {
            for (int i = 0; i < found.nodeCount(); i++) {
                forwarder.limitInFlight(found.node(i), 2L * workBudget.roundSteps() / steps);
            }
        }
    }

    /** Finds the routes of a publisher's message, behind all that has to follow clients by the table that has them. */
    private RouteLookup begin(Message message) {
        do {
            lookup.look(message.topic());
        } while (forwarder.catchUp());
        ticket = null;
        work = 0;
        // that of earlier messages does not concern this publisher
        forwarder.takeCongestion();
        persistence.begin(message, lookup.index());
        if (message.retain()) {
            forwarder.retain(message, lookup.index(), waited(message));
        }
        return lookup;
    }

    /** Chooses the members of shared groups that are to get a QoS 2 message, before it is routed. */
    public List<SharedPick> choose(Message message) {
        return shared.choose(message);
    }

    /** The next message that is routed goes to the members that were {@linkplain #choose chosen}, unless they have gone. */
    public void follow(List<SharedPick> chosen) {
        shared.follow(chosen);
    }

    /** The number of the next message that is taken in on this loop; no two messages of a cluster have the same. */
    public long nextNumber() {
        assert loop.isInside();
        return ++number;
    }

    private Ticket openTicket() {
        return ticket == null ? null : ticket.ticket();
    }

    /** The ticket of the message that is being routed; null if nobody waits for it. */
    Ticket waited(Message message) {
        if (ticket == null && Ticket.isNeededFor(message)) {
            ticket = new Ticket();
        }
        return ticket;
    }

    /** Replicates the change of a retained message without routing it; returns null if no node is waited for. */
    public Ticket replicateRetained(Message message) {
        catchUp();
        Ticket replicated = new Ticket();
        forwarder.retain(message, indexNow(), replicated);
        return replicated.ticket();
    }

    /**
     * Delivers a message that another node has routed to the subscribers of this node.
     *
     * @param routedAt the routing index of the other node, which this one has applied
     * @param more called for each one more whom that node waits for until {@code done} is called
     * @return a bit for each other loop that gets it
     */
    public long deliver(Message message, long routedAt, Runnable more, Runnable done) {
        openInbox();
        persistence.begin(message, more, done);
        try {
            RouteLookup found = lookup.look(message.topic());
            long wanted = found.loops();
            deliverLocally(message, found.match(), wanted, routedAt);
            return others(wanted);
        } finally {
            persistence.end();
        }
    }

    /**
     * Delivers a retained message of another node to those subscribers of this node that the other one did not know when
     * it routed the message, and that may have looked for retained messages before this one came.
     *
     * @param routedAt the routing index of the other node
     */
    public void deliverRetained(Message message, long routedAt) {
        openInbox();
        RouteLookup found = lookup.look(message.topic());
        FilterRoutes[] routes = found.match().routes;
        for (long rest = found.loops(); rest != 0; rest &= rest - 1) {
            int target = Long.numberOfTrailingZeros(rest);
            Runnable action = () -> {
                for (FilterRoutes each : routes) {
                    each.local().deliverRetainedOn(target, message, routedAt);
                }
            };
            if (target == loop.index()) {
                action.run();
            } else {
                outboxes[target].add(null, action, Long.MAX_VALUE, null);
            }
        }
    }

    /** Delivers a message to one member of a shared group on this node, on whatever loop. */
    public void deliver(Message message, LocalSubscription subscription) {
        assert loop.isInside();
        SessionLoop home = subscription.client().loop();
        if (home == loop) {
            subscription.client().deliverShared(message, subscription, subscription.share());
        } else {
            outboxes[home.index()].add(
                    message, subscription, Long.MAX_VALUE, persistence.forLoop(home.index(), message));
            outboxes[home.index()].addSteps(Steps.ofDelivery(message));
        }
    }

    /** Runs something on another loop after everything that was handed to that loop before. */
    public void after(SessionLoop other, Runnable action) {
        assert loop.isInside();
        if (other == loop) {
            action.run();
        } else {
            outboxes[other.index()].add(null, action, Long.MAX_VALUE, null);
        }
    }

    /** The same with a message that sessions there are to keep: whoever waits for the message waits for them, too. */
    public void after(SessionLoop other, Message message, Runnable action) {
        assert loop.isInside();
        if (other == loop) {
            action.run();
        } else {
            outboxes[other.index()].add(message, action, Long.MAX_VALUE, persistence.forLoop(other.index(), message));
        }
    }

    /** Runs something on this loop when it has what the others have routed until now. */
    public void whenHandedOver(Runnable action) {
        assert loop.isInside();
        List<LoopDelivery> others = Arrays.stream(outboxes)
                .filter(Objects::nonNull)
                .map(Outbox::target)
                .toList();
        int[] waits = {others.size() + 1};
        Runnable one = () -> {
            if (--waits[0] == 0) {
                action.run();
            }
        };
        others.forEach(other -> other.loop().execute(() -> other.after(loop, one)));
        one.run();
    }

    /** Some loops without this one. */
    private long others(long loops) {
        return loops & ~(1L << loop.index());
    }

    /** Whether clients have moved between nodes since a stamp; waits until they stand still. */
    private boolean haveMoved(long since) {
        return routing.current().stamp() != since;
    }

    /** Lets all that is not accepted yet follow the clients that have moved until now; not while a message is being routed. */
    public void catchUp() {
        assert loop.isInside();
        routing.current().stamp();
        forwarder.catchUp();
    }

    /** An index at which the table had all that has been read of it. */
    long indexNow() {
        RoutingTable table = routing.current();
        table.stamp();
        return table.index();
    }

    private void deliverLocally(Message message, Match matched, long wanted, long routedAt) {
        long subscriptions = matched.subscriptions();
        long steps = subscriptions * Steps.ofDelivery(message);
        if (subscriptions > MIN_COUNTED_FAN_OUT) {
            steps += offlineSteps(message, matched);
        }
        int loops = Long.bitCount(wanted);
        boolean isLarge = subscriptions > 1 && steps > (long) loops * workBudget.roundSteps();
        LargeFanOut large = isLarge ? new LargeFanOut(matched, loops) : null;
        largeFanOut = large;
        work += steps;
        long own = 1L << loop.index();
        if ((wanted & own) != 0) {
            deliver(message, matched, routedAt, large);
            if (message.retain()) {
                deliverNewest();
            }
        }
        // the target only marks the recipients of a large fan-out at once
        long immediateSteps = isLarge ? subscriptions : steps;
        for (long rest = wanted & ~own; rest != 0; rest &= rest - 1) {
            int target = Long.numberOfTrailingZeros(rest);
            outboxes[target].add(message, isLarge ? large : matched, routedAt, persistence.forLoop(target, message));
            outboxes[target].addSteps(loops == 1 ? immediateSteps : immediateSteps / loops);
        }
    }

    /** The steps that a message adds for each offline session. */
    int offlineSteps(Message message) {
        NodeJournal node = persistence.journal().node();
        if (message.qos() == QoS.AT_MOST_ONCE || node.loops() == 0) {
            return 0;
        }
        return node.isReplicated() ? Steps.OFFLINE_DELIVERY : Steps.UNREPLICATED_OFFLINE_DELIVERY;
    }

    private long offlineSteps(Message message, Match matched) {
        int steps = offlineSteps(message);
        long[] sum = {0};
        for (int i = 0; steps > 0 && i < matched.routes.length; i++) {
            matched.routes[i].local().anyMatch(subscription -> {
                sum[0] += subscription.client().isOnline() ? 0 : steps;
                return false;
            });
        }
        return sum[0];
    }

    /** Takes a hand-over of another loop; any thread. */
    void post(Outbox.Batch batch) {
        inbox.add(batch);
        loop.execute(this::openInbox);
    }

    /**
     * Delivers what other loops have handed over. A message is routed only after that: whoever publishes because of an
     * acknowledgement of another client does not overtake that client's message.
     */
    public void openInbox() {
        assert loop.isInside();
        // not amid another message, whose publisher would wait for the wrong sessions
        Outbox.Batch first = persistence.isDelivering() ? null : inbox.poll();
        if (first != null) {
            for (Outbox.Batch batch = first; batch != null; batch = inbox.poll()) {
                batch.open();
            }
            deliverNewest();
        }
    }

    /** Takes what other loops have handed over, and finds the filters that match a topic now. */
    Match find(String topic) {
        openInbox();
        return lookup.look(topic).match();
    }

    /** The group of a shared filter, or null. Unlike {@link #find}, it may be called while a message is being routed. */
    SharedGroup group(TopicFilter filter) {
        return routing.current().group(filter);
    }

    Forwarder forwarder() {
        return forwarder;
    }

    /**
     * Why a QoS 1 or 2 message must not be routed; null if it may.
     *
     * @param isStored whether it needs replicas even without a subscriber, as a retained or delayed message does
     */
    public Rejection rejection(String topic, boolean isStored) {
        RoutingTable table = routing.current();
        if (table.capacity().acceptsAll()) {
            return null;
        }
        return isStored && persistence.journal().node().clusterCapacity().isExhausted()
                ? Rejection.STORAGE_FULL
                : table.capacity()
                        .rejection(
                                topic,
                                cache.match(table, topic).routes,
                                shared.picker().avoidsFull());
    }

    /** The reserves of all full queues and storages that a client's message would go to; the other parameters are those of {@link #rejection}. */
    public Set<DrainReserve> reservesFor(String publisher, String topic, boolean isStored) {
        RoutingTable table = routing.current();
        CapacityTable capacity = table.capacity();
        FilterRoutes[] routes = cache.match(table, topic).routes;
        Set<DrainReserve> reserves =
                capacity.reservesFor(publisher, topic, routes, shared.picker().avoidsFull());
        if ((isStored && persistence.journal().node().clusterCapacity().isExhausted())
                || (persistence.isUnwritable() && (isStored || capacity.mayPersistLocally(routes)))) {
            reserves.add(capacity.storageReserve());
        }
        return reserves;
    }

    /** Whether links hold back their QoS 1 and 2 messages of a topic. */
    public boolean hasSlowSubscriber(String topic) {
        return routing.current().hasSlowSubscriber(topic, shared.picker().avoidsFull());
    }

    /**
     * For how long a subscriber of a topic has been on a node that does not respond: the shortest such time, or {@link Long#MAX_VALUE}. A shared
     * group counts if that is so for all its members.
     */
    public long subscriberSilenceNanos(String topic) {
        long shortest = Long.MAX_VALUE;
        for (FilterRoutes routes : cache.match(routing.current(), topic).routes) {
            for (long node : routes.remoteNodes()) {
                shortest = Math.min(shortest, forwarder.silenceNanos(node));
            }
            for (SharedGroup group : routes.groups()) {
                shortest = Math.min(shortest, silenceNanos(group));
            }
        }
        return shortest;
    }

    private long silenceNanos(SharedGroup group) {
        long shortest = Long.MAX_VALUE;
        for (SharedGroup.Member member : group.members()) {
            long nanos = forwarder.silenceNanos(member.nodeId());
            if (nanos == Long.MAX_VALUE) {
                return nanos;
            }
            shortest = Math.min(shortest, nanos);
        }
        return shortest;
    }

    /** Whether this loop forwards messages to other nodes. */
    @SuppressWarnings("ReferenceEquality")
    public boolean isClustered() {
        return forwarder != Forwarder.NONE;
    }

    /** The time since another node has last gone down or left; {@link Long#MAX_VALUE} if none has. */
    public long nanosSinceNodeLoss() {
        return forwarder.nanosSinceNodeLoss();
    }

    /** Whether a message from a link has a receiver. Every subscriber on another node counts as one, even a link. */
    public boolean hasSubscriberBesidesLinks(String topic) {
        for (FilterRoutes routes : cache.match(routing.current(), topic).routes) {
            if (routes.groups().length > 0
                    || routes.remoteNodes().length > 0
                    || routes.local()
                            .anyMatch(each -> !LinkIds.isLink(each.client().clientId()))) {
                return true;
            }
        }
        return false;
    }

    /** The routing table in use; any thread. */
    public RoutingTable routing() {
        return routing.current();
    }

    /** The shared groups, as this loop serves them. */
    public SharedDelivery shared() {
        return shared;
    }

    /** Whether a client of this loop subscribes to a filter; on the loop. */
    public boolean has(LocalClient client, TopicFilter filter) {
        assert loop.isInside();
        return routing.current().has(client, filter);
    }

    /** Whether a topic is routed to a client of this loop, shared subscriptions aside. It scans the subscribers of that topic. */
    public boolean isRouted(String topic, LocalClient client) {
        assert loop.isInside();
        List<FilterRoutes> matched = new ArrayList<>();
        routing.current().match(topic, matched::add);
        return matched.stream().anyMatch(routes -> routes.local().has(client));
    }

    /** The backpressure for the publisher of the message that was routed last: from other loops, and from the lanes that it took. */
    public Congestion congestion() {
        Congestion lanes = forwarder.takeCongestion();
        LargeFanOut large = largeFanOut;
        if (large != null) {
            return awaitsAcks -> large.isPending() || isAnyLoopBehind() || lanes.holds(awaitsAcks);
        }
        return isAnyLoopBehind() ? awaitsAcks -> isAnyLoopBehind() || lanes.holds(awaitsAcks) : lanes;
    }

    private boolean isAnyLoopBehind() {
        return anyOutbox(Outbox::isCongested);
    }

    private boolean anyOutbox(Predicate<Outbox> test) {
        for (Outbox outbox : outboxes) {
            if (outbox != null && test.test(outbox)) {
                return true;
            }
        }
        return false;
    }

    void accept(Message message, Object destination, long routedAt, PendingMessage kept) {
        persistence.begin(message, kept);
        try {
            if (destination instanceof Match matched) {
                deliver(message, matched, routedAt, null);
            } else if (destination instanceof LargeFanOut large) {
                deliver(message, large.match(), routedAt, large);
            } else if (destination instanceof LocalSubscription subscription) {
                subscription.client().deliverShared(message, subscription, subscription.share());
            } else {
                ((Runnable) destination).run();
            }
        } finally {
            persistence.end();
        }
    }

    /** {@code large} is null if all sessions get the message at once. */
    private void deliver(Message message, Match matched, long routedAt, LargeFanOut large) {
        int own = loop.index();
        RoutingTable table = routing.current();
        // an index of a table before means nothing in this one
        boolean sameTable = RoutingTable.isOf(table, matched.version);
        RoutingTable by = sameTable ? table : null;
        turn++;
        try {
            if (matched.routes.length == 1 && large == null) {
                matched.routes[0].local().deliverOn(own, turn, message, frames, by, routedAt);
            } else {
                for (FilterRoutes routes : matched.routes) {
                    routes.local().gatherOn(own, turn, message, gathered, by, routedAt);
                }
                if (large == null) {
                    for (int i = 0; i < gathered.size(); i++) {
                        gathered.get(i).deliverMerged(message, frames);
                    }
                } else {
                    FanOutJob.start(this, large, message, List.copyOf(gathered));
                }
            }
        } finally {
            gathered.clear();
            frames.close();
        }

        if (message.retain()) {
            order.delivered(message);
        }
    }

    /** Lets the newest retained messages follow older ones that have come later. */
    private void deliverNewest() {
        if (order.isBroken()) {
            RoutingTable table = routing.current();
            for (Message newest : order.takeNewest()) {
                deliver(newest, cache.match(table, newest.topic()), Long.MAX_VALUE, null);
            }
        }
    }

    /** The environment of the node. */
    public Environment env() {
        return persistence.journal().node().env();
    }

    /** The service that creates indexes of topics and filters. */
    public TopicIndexes indexes() {
        return routing.indexes();
    }
}
