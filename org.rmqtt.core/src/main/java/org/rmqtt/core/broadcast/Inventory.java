package org.rmqtt.core.broadcast;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.limits.capacity.ClosedFilter;
import org.rmqtt.core.limits.capacity.FullMarker;
import org.rmqtt.core.limits.memory.StateWeight;
import org.rmqtt.core.session.RewrittenFilters;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.StateObserver;
import org.rmqtt.state.Subscription;
import org.rmqtt.wire.DemandProto;
import org.rmqtt.wire.PresenceProto;

/** The clients and filters of this node as others are told of them; a read model of its state. Thread-safe. */
final class Inventory implements StateObserver {
    /** The connection of commands that move a session, which are no CONNECT and give it no other stamp. */
    static final long MOVE = -1;

    private final Environment env;
    private final ToLongFunction<String> foreignStamps;
    private final Map<String, Client> clients = new HashMap<>();
    private final Map<String, Demand> filters = new HashMap<>();

    /** The subscriptions of each full queue for which peers reject publishers. */
    private final Map<String, Set<Subscription>> closed = new HashMap<>();

    private final List<Reader> readers = new ArrayList<>();
    private volatile boolean isOn;
    private volatile long weight;

    /**
     * What is to be said to one node.
     *
     * @param held the filters that it is to keep without a subscriber here; guarded by the inventory
     */
    record Reader(Untold<DemandProto> filters, Untold<PresenceProto> clients, Set<String> held) {
        private void tell(String filter, DemandProto demand) {
            filters.add(
                    filter, demand == DemandProto.NOBODY && held.contains(filter) ? DemandProto.SUBSCRIBERS : demand);
        }
    }

    private record Client(long epoch, PresenceProto presence) {}

    private static final class Demand {
        int subscribers;
        int connected;

        /** The members of a shared group whose queues are full; null if there are none. */
        Set<String> full;

        DemandProto told = DemandProto.NOBODY;
    }

    /** {@code foreignStamps} tells the highest stamp that other nodes have for a client. */
    Inventory(Environment env, ToLongFunction<String> foreignStamps) {
        this.env = env;
        this.foreignStamps = foreignStamps;
    }

    /** Follows a state from now on, or none; while nothing is applied. */
    synchronized void follow(BrokerState state) {
        readers.forEach(reader -> {
            reader.filters.end();
            reader.clients.end();
        });
        readers.clear();
        clients.clear();
        filters.clear();
        closed.clear();
        weight = 0;
        isOn = state != null;
        for (ClientRecord client : isOn ? state.clients() : List.<ClientRecord>of()) {
            if (counts(client)) {
                put(client, client.timeMillis());
                client.subscriptions().forEach(each -> subscribed(client, each));
            }
        }
    }

    /** The heap that this is charged. */
    long weight() {
        return weight;
    }

    boolean isOn() {
        return isOn;
    }

    /** A reader gets all that there is, and each change. */
    synchronized void read(Reader reader) {
        readers.removeIf(each -> each.filters.hasEnded() || each == reader);
        readers.add(reader);
        reader.filters.begin(
                reader.held.stream().collect(Collectors.toMap(filter -> filter, filter -> DemandProto.SUBSCRIBERS)));
        reader.filters.begin(
                filters.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().told)));
        reader.clients.begin(clients.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().presence)));
    }

    /** A reader is not told of the end of these filters before {@link #release}. */
    synchronized void hold(Reader reader, List<String> some) {
        some.stream().filter(filters::containsKey).forEach(reader.held::add);
    }

    synchronized void release(Reader reader) {
        reader.held.stream()
                .filter(filter -> !filters.containsKey(filter))
                .forEach(filter -> reader.filters.add(filter, DemandProto.NOBODY));
        reader.held.clear();
    }

    /** Null if the client has no session here. */
    synchronized PresenceProto of(String clientId) {
        Client client = clients.get(clientId);
        return client == null ? null : client.presence;
    }

    synchronized boolean hasConnectedMembers(String group) {
        return filters.containsKey(group) && filters.get(group).told == DemandProto.CONNECTED_MEMBERS;
    }

    /** A full member is announced like an offline one, so that peers prefer the other members. */
    synchronized void setFull(String clientId, String group, boolean isFull) {
        Demand demand = filters.get(group);
        if (demand != null) {
            Set<String> full = demand.full == null ? new HashSet<>() : demand.full;
            boolean isChanged = isFull ? full.add(clientId) : full.remove(clientId);
            demand.full = full.isEmpty() ? null : full;
            if (isChanged) {
                count(group, 0, 0);
            }
        }
    }

    private DemandProto told(Demand demand) {
        if (demand.subscribers == 0) {
            return DemandProto.NOBODY;
        }
        boolean hasRoom = demand.full == null
                ? demand.connected > 0
                : demand.connected > demand.full.size()
                        || demand.connected
                                > demand.full.stream().filter(this::isOnline).count();
        return hasRoom ? DemandProto.CONNECTED_MEMBERS : DemandProto.SUBSCRIBERS;
    }

    private boolean isOnline(String clientId) {
        PresenceProto presence = of(clientId);
        return presence != null && presence.getOnline();
    }

    /** The session of this node is the newest one of its client, also beside a stamp that has not been announced. */
    synchronized void renew(String clientId, long stamp) {
        Client client = clients.get(clientId);
        if (client != null) {
            put(
                    clientId,
                    new Client(
                            client.epoch,
                            client.presence.toBuilder()
                                    .setStamp(nextStamp(clientId, Math.max(stamp + 1, env.currentTimeMillis())))
                                    .build()));
        }
    }

    /** Whatever the clocks say, what comes after something that is known here is newer. */
    private long nextStamp(String clientId, long millis) {
        PresenceProto before = of(clientId);
        return Math.max(
                millis, 1 + Math.max(foreignStamps.applyAsLong(clientId), before == null ? 0 : before.getStamp()));
    }

    private boolean counts(ClientRecord client) {
        return isOn && !SessionKind.of(client.clientId()).isInternal();
    }

    @Override
    public void changed(ClientRecord client) {
        if (counts(client)) {
            change(client);
        }
    }

    private synchronized void change(ClientRecord client) {
        Client before = clients.get(client.clientId());
        if (client.connectionId() != MOVE && (before == null || before.epoch != client.epoch())) {
            put(client, nextStamp(client.clientId(), client.timeMillis()));
        } else {
            put(client, before == null ? 0 : before.presence.getStamp());
        }
        if (client.isOnline() != (before != null && before.presence.getOnline())) {
            client.subscriptions().stream()
                    .filter(Subscription::isShared)
                    .forEach(each -> count(each.text(), 0, client.isOnline() ? 1 : -1));
        }
    }

    private void put(ClientRecord client, long stamp) {
        put(
                client.clientId(),
                new Client(
                        client.epoch(),
                        PresenceProto.newBuilder()
                                .setStamp(stamp)
                                .setOnline(client.isOnline())
                                .setPersistent(client.expirySeconds() > 0)
                                .build()));
    }

    private void put(String clientId, Client client) {
        if (clients.put(clientId, client) == null) {
            weight += StateWeight.announcement(clientId);
        }
        readers.forEach(reader -> reader.clients.add(clientId, client.presence));
    }

    @Override
    public void removed(ClientRecord client, Removal why) {
        if (counts(client)) {
            synchronized (this) {
                if (clients.remove(client.clientId()) != null) {
                    weight -= StateWeight.announcement(client.clientId());
                }
                PresenceProto gone = PresenceProto.newBuilder().setGone(true).build();
                readers.forEach(reader -> reader.clients.add(client.clientId(), gone));
            }
        }
    }

    @Override
    public void subscribed(ClientRecord client, Subscription subscription) {
        if (counts(client)) {
            count(client, subscription, 1);
        }
    }

    @Override
    public void unsubscribed(ClientRecord client, Subscription subscription) {
        if (counts(client)) {
            count(client, subscription, -1);
        }
    }

    @Override
    public void replaced(ClientRecord client, Subscription subscription) {
        if (counts(client)) {
            synchronized (this) {
                updateClosed(client, subscription, true);
            }
        }
    }

    private void updateClosed(ClientRecord client, Subscription subscription, boolean exists) {
        Set<Subscription> announced = closed.get(client.clientId());
        if (announced != null && !subscription.isShared() && !RewrittenFilters.isNote(subscription.text())) {
            boolean rejects = exists && subscription.options().qos() != QoS.AT_MOST_ONCE;
            if (rejects ? announced.add(subscription) : announced.remove(subscription)) {
                count(ClosedFilter.encode(subscription.matched()), rejects ? 1 : -1, 0);
            }
        }
    }

    private void setClosed(ClientRecord client, boolean isFull) {
        Set<Subscription> announced = closed.computeIfAbsent(client.clientId(), id -> new LinkedHashSet<>());
        List.copyOf(isFull ? client.subscriptions() : announced).forEach(each -> updateClosed(client, each, isFull));
        if (!isFull) {
            closed.remove(client.clientId());
        }
    }

    private synchronized void count(ClientRecord client, Subscription subscription, int more) {
        if (FullMarker.is(subscription)) {
            setClosed(client, more > 0);
        }
        updateClosed(client, subscription, more > 0);
        if (subscription.isShared()) {
            count(subscription.text(), more, isOnline(client.clientId()) ? more : 0);
            setFull(client.clientId(), subscription.text(), false);
        } else if (!RewrittenFilters.isNote(subscription.text()) && !PeerLink.isGroup(subscription.matched())) {
            count(subscription.matched(), more, 0);
        }
    }

    private void count(String filter, int subscribers, int connected) {
        int size = filters.size();
        Demand demand = filters.computeIfAbsent(filter, any -> new Demand());
        DemandProto before = demand.told;
        demand.subscribers += subscribers;
        demand.connected += connected;
        if (demand.subscribers == 0) {
            filters.remove(filter);
        }
        weight += (filters.size() - size) * StateWeight.announcement(filter);
        demand.told = told(demand);
        if (demand.told != before) {
            readers.forEach(reader -> reader.tell(filter, demand.told));
        }
    }
}
