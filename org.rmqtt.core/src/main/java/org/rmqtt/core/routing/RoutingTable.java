package org.rmqtt.core.routing;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.rmqtt.api.lease.WorkQueues;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.packet.Will;
import org.rmqtt.api.topic.FilterIndex;
import org.rmqtt.api.topic.TopicIndexes;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.limits.capacity.ReportedCapacity;
import org.rmqtt.core.limits.capacity.SlowMarker;
import org.rmqtt.core.limits.memory.StateWeight;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandCost;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.state.StateObserver;
import org.rmqtt.state.Subscription;

/**
 * The read model of subscriptions: for a topic, the local subscribers, the other nodes and the shared groups. Written by
 * the applier as it applies commands, read by every loop without waiting.
 */
public final class RoutingTable implements StateObserver {
    private static final AtomicLong GENERATIONS = new AtomicLong();
    private static final int GENERATION_SHIFT = 40;
    private static final int SPINS = 1000;

    private final long ownNode;
    private final int loops;
    private final Function<String, LocalClient> localClients;
    private final Map<Long, RemoteNode> cleanRemotes = new HashMap<>();
    private final Map<Long, RemoteNode> persistentRemotes = new HashMap<>();
    /** The node of each client, this one too, for {@link DirectTopics}. */
    private final Map<String, RemoteNode> homes = new ConcurrentHashMap<>();

    private final LongAdder filters = new LongAdder();
    private final LongAdder subscriptions = new LongAdder();
    private final LongAdder sharedSubscriptions = new LongAdder();
    private final AtomicLong stamp = new AtomicLong();
    private final FullSessions full =
            new FullSessions(Subscription.FULL, () -> indexes().newFilterIndex(), this::group);
    private final FullSessions slow =
            new FullSessions(SlowMarker.TEXT, () -> indexes().newFilterIndex(), this::group);
    private final CapacityTable capacity = new CapacityTable(this, full);
    private volatile Function<String, LocalClient> relays = clientId -> null;
    private volatile RouteStream[] streams = {};
    private volatile FilterIndex<FilterRoutes> tree;
    /** The creator of the tree. */
    private volatile TopicIndexes indexes;
    /** The state that this table shows; null before {@link #fill}. */
    private BrokerState shown;

    private volatile long version;
    private volatile long index;
    private volatile long lastGain;
    /** The heap of the state and of this table, without the tree. The applier's. */
    private long entryBytes;

    private volatile long weight;

    /** The part of {@link #entryBytes} that is not for subscriptions, and the number and text length of those. The applier's. */
    private long clientBytes;

    private int routeCount;
    private long routeCharacters;

    /** The heap of all subscriptions, divided by their {@link CommandCost}. */
    private volatile double bytesPerCost;
    /** The routes of ended sessions that are still in the tree. They count towards the weight, which bounds them. */
    private final Queue<Subscription> staleRoutes = new ArrayDeque<>();

    private long maxRemovalCost = Long.MAX_VALUE;
    private long applying;
    private boolean moving;
    private boolean hasLostNode;

    /**
     * An empty table.
     *
     * @param ownNode the id of this node
     * @param loops how many session loops there are, at most 64
     * @param localClients finds the session of a client of this node
     * @param indexes creates the index of filters
     */
    public RoutingTable(long ownNode, int loops, Function<String, LocalClient> localClients, TopicIndexes indexes) {
        this.indexes = indexes;
        this.tree = indexes.newFilterIndex();
        this.ownNode = ownNode;
        this.loops = loops;
        this.localClients = localClients;
        this.version = GENERATIONS.getAndIncrement() << GENERATION_SHIFT;
    }

    /** Takes in a whole state; before anybody reads this table. */
    public void fill(BrokerState state) {
        shown = state;
        for (ClientRecord client : state.clients()) {
            client.exchangeWeight(0);
            changed(client);
            for (Subscription subscription : client.subscriptions()) {
                subscription.setRoute(null);
                subscribed(client, subscription);
            }
        }
        index = state.appliedIndex();
        lastGain = index;
        publishWeight();
    }

    /**
     * Copies the filters to an index of another service, and swaps it in. Both indexes have the same routes, so readers notice nothing.
     *
     * @param held a state to which nothing is applied during the call
     * @return whether the table uses that service now; it cannot change if it shows another state
     */
    boolean reindex(TopicIndexes wanted, BrokerState held) {
        if (wanted != indexes && held == shown) {
            sweep(Long.MAX_VALUE);
            FilterIndex<FilterRoutes> next = wanted.newFilterIndex();
            for (ClientRecord client : held.clients()) {
                for (Subscription subscription : client.subscriptions()) {
                    String filter = subscription.matched();
                    next.putIfAbsent(filter, tree.get(filter));
                }
            }
            tree = next;
            indexes = wanted;
        }
        return wanted == indexes;
    }

    void reportTo(List<RouteStream> newStreams) {
        streams = newStreams.toArray(RouteStream[]::new);
    }

    private void report(ClientRecord client, Subscription subscription, boolean isAdded) {
        for (RouteStream stream : streams) {
            stream.changed(this, client, subscription, isAdded);
        }
    }

    TopicIndexes indexes() {
        return indexes;
    }

    BrokerState shown() {
        return shown;
    }

    private void publishWeight() {
        weight = entryBytes + (long) tree.paths() * StateWeight.FILTER_LEVEL;
        bytesPerCost =
                (double) (weight - clientBytes) / Math.max(1, CommandCost.ofFilters(routeCount, routeCharacters));
    }

    /** A client's part of the {@link #weight}. Filters share their levels, so subscriptions count by number and length. Any thread. */
    public long weightOf(ClientRecord client) {
        return recordWeight(client) + (long) (client.subscriptionCost() * bytesPerCost);
    }

    /** The heap that the state and this table are charged, as of the last command; any thread. */
    public long weight() {
        return weight;
    }

    /** Whether a node owns the session of a client; any thread. */
    public boolean isOwner(long node, String clientId) {
        RemoteNode home = homes.get(clientId);
        return home != null && home.id() == node;
    }

    /** The client ids of all sessions; a live view for any thread. */
    public Set<String> clients() {
        return Collections.unmodifiableSet(homes.keySet());
    }

    /** Whether a client has a session on any node; any thread. */
    public boolean hasClient(String clientId) {
        return homes.containsKey(clientId);
    }

    /** Whether a later claim has replaced the one of an epoch, or the session has ended; any thread. */
    public boolean isSuperseded(String clientId, long epoch) {
        ClientRecord client = shown.client(clientId);
        return client == null || client.epoch() > epoch;
    }

    /** The record of a client, or null; any thread, where the record says so. */
    public ClientRecord client(String clientId) {
        return shown.client(clientId);
    }

    /** The estimated work of a command in the current state; any thread. */
    public long costOf(Command command) {
        return CommandCost.of(command, shown);
    }

    /** A client as a member of the group of a shared filter, on whatever node, or null; any thread. */
    public SharedGroup.Member member(TopicFilter filter, String clientId) {
        SharedGroup group = group(filter);
        return group == null ? null : group.member(clientId);
    }

    /** The group of a shared filter, or null; any thread. */
    public SharedGroup group(TopicFilter filter) {
        FilterRoutes routes = tree.get(filter.filter());
        return routes == null ? null : routes.group(filter.filter(), filter.group());
    }

    /** Whether the subscribers of a filter get their messages from a work queue; any thread. */
    public boolean readsQueue(TopicFilter filter) {
        SharedGroup group = filter.isShared() ? group(filter) : null;
        return group == null
                ? filter.isShared() && filter.group().startsWith(WorkQueues.GROUP_PREFIX)
                : group.readsQueue();
    }

    /** Which messages are rejected; any thread. */
    public CapacityTable capacity() {
        return capacity;
    }

    /** The sessions that reject publishers; any thread. */
    public FullSessions full() {
        return full;
    }

    /** The sessions that have the {@link SlowMarker}; any thread. */
    public FullSessions slow() {
        return slow;
    }

    /**
     * Whether links hold back their messages of a topic; any thread.
     *
     * @param avoidsFull whether shared groups skip full members, and so are slow only if all connected ones are
     */
    public boolean hasSlowSubscriber(String topic, boolean avoidsFull) {
        return !slow.isEmpty() && slow.rejects(topic, this::slowsLinks, group -> isSlow(group, avoidsFull));
    }

    private boolean isSlow(SharedGroup group, boolean avoidsFull) {
        SharedGroup.Member[] members = group.members();
        return !group.readsQueue()
                && Arrays.stream(members).anyMatch(member -> slowsLinks(member.clientId()))
                && (!avoidsFull
                        || Arrays.stream(members)
                                .allMatch(member -> !member.isOnline() || slowsLinks(member.clientId())));
    }

    /** Another node may be down, or of a release that does not remove the marker. */
    private boolean slowsLinks(String clientId) {
        ClientRecord client = slow.contains(clientId) ? client(clientId) : null;
        return client != null
                && (client.owner().id() == ownNode || (client.isOnline() && SlowMarker.isCurrent(client)));
    }

    /** Whether a client of this node subscribes to a filter; on the client's loop. */
    public boolean has(LocalClient client, TopicFilter filter) {
        if (filter.isShared()) {
            SharedGroup.Member member = member(filter, client.clientId());
            return member != null && member.local() != null;
        }
        FilterRoutes routes = tree.get(filter.filter());
        return routes != null && routes.local().has(client, filter.text());
    }

    // ---- consistent reading

    /**
     * A number that changes when clients move between nodes; waits while they do, which is for the time of one command.
     * What was read between two equal stamps is the table exactly as of {@link #index}, as far as owners are concerned.
     */
    public long stamp() {
        long now = stamp.get();
        for (int spins = 1; (now & 1) != 0; spins++) {
            if (spins % SPINS == 0) {
                Thread.yield();
            } else {
                Thread.onSpinWait();
            }
            now = stamp.get();
        }
        return now;
    }

    /** The log index up to which this table shows who owns what. */
    public long index() {
        return index;
    }

    /**
     * The index by which clients decide whether they take a message. Ask for it after having found a client in the table:
     * then a gain of that client is seen.
     *
     * @param table null if the message was routed by a table that is not in use any more, whose indexes mean nothing now
     * @param index the routing index
     */
    static long since(RoutingTable table, long index) {
        return table != null && table.lastGain > index ? index : Long.MAX_VALUE;
    }

    @Override
    public void begin(long newIndex) {
        applying = newIndex;
    }

    @Override
    public void nodeGone(Command.NodeRef node, Gone how) {
        hasLostNode = true;
    }

    @Override
    public void end(long newIndex) {
        if (hasLostNode) {
            // a message on a stale route to that node would wait for an acknowledgement for ever
            hasLostNode = false;
            sweep(Long.MAX_VALUE);
        }
        index = newIndex;
        publishWeight();
        if (moving) {
            moving = false;
            stamp.incrementAndGet();
        }
        for (RouteStream stream : streams) {
            stream.applied(this, newIndex);
        }
    }

    /** Does something quick while readers wait as if clients moved: who finds this table meanwhile finds all of it done. */
    public void whileMoving(Runnable action) {
        startMoving();
        try {
            action.run();
        } finally {
            end(index);
        }
    }

    /** From now on a copy leaves out what the primary before sends, and must not acknowledge that with the index before. */
    @Override
    public void termEnds() {
        startMoving();
    }

    private void startMoving() {
        if (!moving) {
            moving = true;
            stamp.incrementAndGet();
        }
    }

    /** Sets who takes messages for a client that the state does not know; it gives null if nobody does. */
    void relayBy(Function<String, LocalClient> newRelays) {
        relays = newRelays;
    }

    /** Gets the routes of each filter that matches a topic name. */
    public void match(String topic, Consumer<FilterRoutes> sink) {
        if (DirectTopics.is(topic)) {
            find(DirectTopics.client(topic), sink);
        } else if (!topic.startsWith(Subscription.NOTE)) {
            tree.match(topic, sink);
        }
    }

    private void find(String clientId, Consumer<FilterRoutes> sink) {
        RemoteNode home = homes.get(clientId);
        if (home != null && home.id() != ownNode) {
            sink.accept(home);
            return;
        }
        LocalClient client = home == null ? null : localClients.apply(clientId);
        Subscription by = client == null ? Subscription.RELAYED : Subscription.DIRECT;
        client = client == null ? relays.apply(clientId) : client;
        if (client != null) {
            sink.accept(new LocalSubscription(client, by, 0));
        }
    }

    @Override
    public void changed(ClientRecord client) {
        homes.put(client.clientId(), nodeOf(client));
        chargeRecord(client, recordWeight(client));
    }

    private void chargeRecord(ClientRecord client, int bytes) {
        int added = bytes - client.exchangeWeight(bytes);
        entryBytes += added;
        clientBytes += added;
    }

    private static int recordWeight(ClientRecord client) {
        Will will = client.will();
        int bytes =
                StateWeight.client(client.clientId(), client.expirySeconds() > 0, will == null ? 0 : Weight.of(will));
        bytes += StateWeight.lastConnect(client.lastConnect().size());
        if (client.expirySeconds() > 0 && client.epoch() < BrokerState.FIRST_STANDALONE_INDEX) {
            bytes += StateWeight.REPLICATED_SESSION;
        }
        return bytes;
    }

    @Override
    public void removed(ClientRecord client, Removal why) {
        homes.remove(client.clientId());
        chargeRecord(client, 0);
    }

    /**
     * A number that changes whenever a filter comes or goes; what was matched under an equal number is still right. No two
     * tables have a number in common.
     */
    public long version() {
        return version;
    }

    /** Whether a version is one of a table's. */
    public static boolean isOf(RoutingTable table, long someVersion) {
        return table.version >>> GENERATION_SHIFT == someVersion >>> GENERATION_SHIFT;
    }

    /** A log index as a number that grows also from one table to the next. */
    public static long moment(long someVersion, long index) {
        return (someVersion >>> GENERATION_SHIFT << GENERATION_SHIFT) + index;
    }

    /** How many different filters there are. */
    public long filterCount() {
        return filters.sum();
    }

    /** How many subscriptions the clients of this node have. */
    public long subscriptionCount() {
        return subscriptions.sum();
    }

    /** How many of them are shared. */
    public long sharedSubscriptionCount() {
        return sharedSubscriptions.sum();
    }

    @Override
    public void subscribed(ClientRecord client, Subscription subscription) {
        full.subscribed(client, subscription);
        slow.subscribed(client, subscription);
        report(client, subscription, true);
        chargeRoute(subscription.text(), 1);
        String filter = subscription.matched();
        FilterRoutes known = subscription.isShared()
                ? enterShared(client, subscription, filter)
                : tree.putIfAbsent(filter, alone(client, subscription));
        if (known == null) {
            filters.increment();
            version++;
        } else {
            connect(many(known, filter), client, subscription);
        }
        count(client, subscription, 1);
    }

    /** Each is counted by the node of its client alone, so that the figures of all nodes add up. */
    private void count(ClientRecord client, Subscription subscription, int change) {
        if (subscription.route() instanceof LocalSubscription
                && !subscription.matched().startsWith(Subscription.NOTE)
                && !(SessionKind.of(client.clientId()) instanceof SessionKind.PeerQueue)) {
            subscriptions.add(change);
            if (subscription.isShared()) {
                sharedSubscriptions.add(change);
            }
        }
    }

    /** Lets a filter that has no routes lead to a shared subscription; the routes that it has had, or null. */
    private FilterRoutes enterShared(ClientRecord client, Subscription subscription, String filter) {
        FilterRoutes known = tree.get(filter);
        if (known == null) {
            ManyRoutes routes = new ManyRoutes(filter);
            entryBytes += StateWeight.SUBSCRIBER_LISTS;
            connect(routes, client, subscription);
            tree.put(filter, routes);
        }
        return known;
    }

    private FilterRoutes alone(ClientRecord client, Subscription subscription) {
        if (client.owner().id() == ownNode) {
            return localRoute(client, subscription);
        }
        RemoteNode remote = nodeOf(client);
        subscription.setRoute(remote);
        return remote;
    }

    private RemoteNode nodeOf(ClientRecord client) {
        long node = client.owner().id();
        return client.expirySeconds() > 0
                ? persistentRemotes.computeIfAbsent(node, id -> new RemoteNode(id, true))
                : cleanRemotes.computeIfAbsent(node, id -> new RemoteNode(id, false));
    }

    /** The routes of a filter with room for more than one subscriber. */
    private ManyRoutes many(FilterRoutes known, String filter) {
        if (known instanceof ManyRoutes many) {
            return many;
        }
        ManyRoutes many = new ManyRoutes(filter);
        entryBytes += StateWeight.SUBSCRIBER_LISTS;
        if (known instanceof LocalSubscription local) {
            many.addLocal(local, loops);
        } else {
            many.addRemote((RemoteNode) known);
        }
        tree.put(filter, many);
        version++;
        return many;
    }

    @Override
    public void replaced(ClientRecord client, Subscription subscription) {
        full.subscribed(client, subscription);
        slow.subscribed(client, subscription);
        if (subscription.route() instanceof LocalSubscription local) {
            local.replace(subscription.options());
        }
        if (subscription.isShared()) {
            ManyRoutes routes = (ManyRoutes) tree.get(subscription.matched());
            connect(routes, client, subscription);
        }
    }

    @Override
    public void unsubscribed(ClientRecord client, Subscription subscription) {
        full.unsubscribed(client, subscription);
        slow.unsubscribed(client, subscription);
        report(client, subscription, false);
        count(client, subscription, -1);
        if (client.isEnding() && !subscription.isShared() && client.subscriptionCost() > maxRemovalCost) {
            staleRoutes.add(subscription);
        } else {
            removeRoute(client.clientId(), subscription);
        }
    }

    /**
     * A session that costs more than this leaves its routes to {@link #sweep} when it ends. Until then they lead to the ended session,
     * which accepts nothing, or to its node, which finds no subscriber.
     */
    public void deferRemovalsAbove(long cost) {
        maxRemovalCost = cost;
    }

    /** Whether {@link #sweep} has work; while nothing else is applied. */
    public boolean hasStaleRoutes() {
        return !staleRoutes.isEmpty();
    }

    /** Removes routes of ended sessions, up to a {@link CommandCost}; while nothing is applied. */
    public void sweep(long budget) {
        for (long spent = 0; spent < budget && hasStaleRoutes(); ) {
            Subscription next = staleRoutes.remove();
            removeRoute("", next);
            spent += CommandCost.ofFilters(1, next.text().length());
        }
        publishWeight();
    }

    /** Only a shared subscription needs the client id. */
    private void removeRoute(String clientId, Subscription subscription) {
        String filter = subscription.matched();
        FilterRoutes routes = tree.get(filter);
        if (routes instanceof ManyRoutes many) {
            disconnect(many, clientId, subscription);
        }
        if (!(routes instanceof ManyRoutes many) || many.isEmpty()) {
            tree.remove(filter);
            entryBytes -= routes instanceof ManyRoutes ? StateWeight.SUBSCRIBER_LISTS : 0;
            filters.decrement();
            version++;
        }
        if (subscription.route() instanceof LocalSubscription local) {
            local.leave();
        }
        subscription.setRoute(null);
        chargeRoute(subscription.text(), -1);
    }

    private void chargeRoute(String text, int change) {
        entryBytes += (long) change * StateWeight.subscription(text);
        routeCount += change;
        routeCharacters += (long) change * text.length();
    }

    @Override
    public void moved(ClientRecord client, Command.NodeRef oldOwner) {
        startMoving();
        if (client.owner().id() == ownNode && oldOwner.id() != ownNode) {
            lastGain = applying;
        }
        changed(client);
        for (Subscription subscription : client.subscriptions()) {
            String filter = subscription.matched();
            FilterRoutes routes = tree.get(filter);
            Object oldRoute = subscription.route();
            count(client, subscription, -1);
            subscription.setRoute(null);
            if (routes instanceof ManyRoutes many) {
                connect(many, client, subscription);
                count(client, subscription, 1);
                if (subscription.isShared()) {
                    continue;
                }
                if (oldRoute instanceof LocalSubscription local) {
                    many.removeLocal(local);
                } else {
                    many.removeRemote((RemoteNode) oldRoute);
                }
            } else {
                tree.put(filter, alone(client, subscription));
                count(client, subscription, 1);
                version++;
            }
            if (oldRoute instanceof LocalSubscription local) {
                local.leave();
            }
        }
    }

    private void connect(ManyRoutes routes, ClientRecord client, Subscription subscription) {
        FilterRoutes route = alone(client, subscription);
        LocalSubscription local = route instanceof LocalSubscription here ? here : null;
        TopicFilter filter = subscription.filter();
        if (filter.isShared()) {
            routes.groupOrNew(filter.group())
                    .put(new SharedGroup.Member(
                            client,
                            client.owner().id(),
                            local,
                            filter,
                            subscription.options(),
                            new ReportedCapacity(),
                            capacity));
        } else if (local == null) {
            routes.addRemote((RemoteNode) route);
        } else {
            routes.addLocal(local, loops);
        }
    }

    private LocalSubscription localRoute(ClientRecord client, Subscription subscription) {
        if (subscription.route() instanceof LocalSubscription existing) {
            return existing;
        }
        LocalClient session = localClients.apply(client.clientId());
        if (session == null) {
            throw new IllegalStateException("node " + ownNode + " has no session for " + client.clientId());
        }
        // what was routed before a move follows the session in order, and must not also come as a retained message
        InboxPlace place = client.inbox();
        boolean hasMoved = place != null && subscription.since() < place.term();
        long since = hasMoved ? Math.max(place.id(), subscription.since()) : applying;
        LocalSubscription local = new LocalSubscription(session, subscription, since);
        subscription.setRoute(local);
        return local;
    }

    private static void disconnect(ManyRoutes routes, String clientId, Subscription subscription) {
        TopicFilter filter = subscription.filter();
        if (filter.isShared()) {
            SharedGroup group = routes.group(filter.group());
            group.remove(clientId);
            if (group.isEmpty()) {
                routes.dropGroup(group);
            }
        } else if (subscription.route() instanceof LocalSubscription local) {
            routes.removeLocal(local);
        } else {
            routes.removeRemote((RemoteNode) subscription.route());
        }
    }
}
