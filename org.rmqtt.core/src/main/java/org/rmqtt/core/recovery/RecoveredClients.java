package org.rmqtt.core.recovery;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.packet.Will;
import org.rmqtt.core.delivery.MessageNumbers;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.session.DropCause;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.LastConnect;
import org.rmqtt.state.Ownership;
import org.rmqtt.wire.FilterProto;
import org.rmqtt.wire.KeptClientProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptSubscriptionProto;
import org.rmqtt.wire.KeptWillProto;
import org.rmqtt.wire.codec.WireMessages;

/**
 * What an earlier process has kept of clients, and what became of them since: a client that was connected has left when that
 * process ended, a session may have expired, wills have come due. Used by one thread at a time.
 */
final class RecoveredClients {
    /** The newest record of each client. */
    private final Map<String, Client> clients = new LinkedHashMap<>();

    /** The subscriptions of each session in the order of their records; of two with one filter, the later one counts. */
    private final Map<Long, List<Subscribed>> subscriptions = new HashMap<>();

    private final Map<String, List<Owed>> wills = new HashMap<>();
    private final Map<Will, Long> willNumbers = new IdentityHashMap<>();
    private final Map<Will, Long> messageNumbers = new IdentityHashMap<>();

    /** The numbers of all records that were given, ascending. */
    private long[] numbers = new long[1];

    private int count;

    /** The indexes in {@link #numbers} of the records that go on. */
    private final BitSet used = new BitSet();

    /** The records of the subscriptions of the client that was {@linkplain #use used} last, by filter. */
    private Map<String, Long> lastSubscriptions = Map.of();

    private long aliveMillis;

    /** One client: the number of its newest record and what that says. */
    record Client(long number, long session, KeptClientProto proto) {}

    /** One subscription: the number of its newest record and what that says. */
    private record Subscribed(long number, String text, int options, int subscriptionId) {}

    /** A will that waits for its time. */
    private record Owed(long number, String clientId, Will will, long dueMillis, boolean pending) {}

    boolean isEmpty() {
        return used.cardinality() == count;
    }

    /** Takes a record, the oldest first; false if it is of another kind. */
    boolean take(long number, KeptProto record) {
        switch (record.getKindCase()) {
            case CLIENT -> client(number, record.getClient());
            case SUBSCRIPTION -> subscription(number, record.getSubscription());
            case WILL -> will(number, record.getWill());
            case ALIVE_MILLIS -> aliveMillis = record.getAliveMillis();
            default -> {
                return false;
            }
        }
        assert count == 0 || number > numbers[count - 1] : "records come in the order of their numbers";
        if (count == numbers.length) {
            numbers = Arrays.copyOf(numbers, count + count / 2 + 1);
        }
        numbers[count++] = number;
        return true;
    }

    private void client(long number, KeptClientProto proto) {
        long session = proto.getSession() == 0 ? number : proto.getSession();
        clients.put(proto.getClientId(), new Client(number, session, proto));
    }

    private void subscription(long number, KeptSubscriptionProto proto) {
        FilterProto filter = proto.getFilter();
        subscriptions
                .computeIfAbsent(proto.getSession(), session -> new ArrayList<>(1))
                .add(new Subscribed(number, filter.getText(), filter.getOptions(), filter.getSubscriptionId()));
    }

    private void will(long number, KeptWillProto proto) {
        Will will = WireMessages.decode(proto.getWill());
        willNumbers.put(will, number);
        // release b10a2f72 stored no number; every process that finds such a record must derive the same one
        messageNumbers.put(
                will,
                proto.getNumber() != 0
                        ? proto.getNumber()
                        : MessageNumbers.inOwnRow(proto.getDueMillis() ^ number << 42));
        wills.computeIfAbsent(proto.getClientId(), client -> new ArrayList<>(1))
                .add(new Owed(number, proto.getClientId(), will, proto.getDueMillis(), proto.getPending()));
    }

    // ---- what became of them

    /**
     * Puts sessions that go on and wills that are owed into a state. A client that has a session in this process already is
     * left out; but what it owed before is owed still.
     */
    void fill(BrokerState state, NodeRef self, Predicate<String> isHere, long now, EndedSessions ended) {
        List<Owed> due = new ArrayList<>();
        // built one at a time, because all commands together are as large as the state
        List<Supplier<Command.Import>> sessions = new ArrayList<>();
        for (Client client : List.copyOf(clients.values())) {
            String id = client.proto().getClientId();
            boolean goesOn = !isHere.test(id)
                    && client.proto().getExpirySeconds() > 0
                    && (now < endOf(client.proto()) || outlivesExpiry(client));
            Owed waits = null;
            for (Owed will : willsOf(client)) {
                if (will.pending() && now < will.dueMillis() && (goesOn || isHere.test(id))) {
                    waits = will;
                } else {
                    due.add(will);
                }
            }
            if (goesOn) {
                Owed pending = waits;
                sessions.add(() -> session(client, self, pending, now));
            } else {
                clients.remove(id);
                if (client.proto().getExpirySeconds() > 0) {
                    ended.add(
                            client.session(),
                            id,
                            isHere.test(id) ? DropCause.SESSION_REPLACED : DropCause.SESSION_EXPIRED);
                }
            }
        }
        wills.values().forEach(due::addAll);
        due.sort(Comparator.comparingLong(Owed::dueMillis).thenComparingLong(Owed::number));
        due.forEach(will -> owe(state, self, will, now));
        sessions.forEach(session -> state.apply(state.appliedIndex() + 1, session.get()));
    }

    /** Since when a client has been without a connection. */
    private long leftMillis(KeptClientProto client) {
        return client.getOnline() ? Math.max(aliveMillis, client.getSinceMillis()) : client.getSinceMillis();
    }

    /** The queue of a configured link does not expire. */
    private boolean outlivesExpiry(Client client) {
        return SessionKind.of(client.proto().getClientId())
                .outlivesExpiry(
                        !subscriptions.getOrDefault(client.session(), List.of()).isEmpty());
    }

    private long endOf(KeptClientProto client) {
        return client.getExpirySeconds() == BrokerState.NEVER_EXPIRES
                ? Long.MAX_VALUE
                : leftMillis(client) + client.getExpirySeconds() * 1000;
    }

    /** The wills that a client has left, the one of the connection that it had at the end included. */
    private List<Owed> willsOf(Client client) {
        KeptClientProto proto = client.proto();
        List<Owed> all = wills.remove(proto.getClientId());
        all = all == null ? new ArrayList<>(1) : all;
        if (!proto.getOnline() || !proto.hasWill()) {
            return all;
        }
        // it left, and there was no time to say so in its own record
        boolean isKnown = all.stream().anyMatch(will -> will.number() > client.number());
        if (!isKnown) {
            Will will = WireMessages.decode(proto.getWill());
            long delay = Math.min(will.delaySeconds(), proto.getExpirySeconds());
            all.add(new Owed(client.number(), proto.getClientId(), will, leftMillis(proto) + delay * 1000, delay > 0));
        }
        return all;
    }

    private Command.Import session(Client client, NodeRef self, Owed waits, long now) {
        KeptClientProto proto = client.proto();
        List<Command.Filter> filters = new ArrayList<>();
        for (Subscribed each : subscriptions.getOrDefault(client.session(), List.of())) {
            WireMessages.filter(each.text(), each.options())
                    .ifPresent((TopicFilter filter) -> filters.add(
                            new Command.Filter(filter, WireMessages.options(each.options(), each.subscriptionId()))));
        }
        return new Command.Import(
                self,
                proto.getClientId(),
                client.session(),
                false,
                leftMillis(proto),
                proto.getExpirySeconds(),
                waits == null ? null : waits.will(),
                waits == null ? 0 : waits.dueMillis(),
                filters,
                false,
                proto.getMaxQueue(),
                now,
                proto.hasOwnership() ? Ownership.decode(proto.getOwnership()) : Ownership.NONE,
                LastConnect.of(proto.getLastConnect()),
                0);
    }

    /** A will that no return of its client discards: it is what a connection leaves that is no more. */
    private static void owe(BrokerState state, NodeRef self, Owed owed, long now) {
        String id = owed.clientId();
        long index = state.appliedIndex() + 1;
        state.apply(
                index,
                new Command.Import(
                        self,
                        id,
                        owed.number(),
                        true,
                        now,
                        0,
                        owed.will(),
                        0,
                        List.of(),
                        false,
                        0,
                        now,
                        Ownership.NONE,
                        LastConnect.NONE,
                        0));
        state.apply(index + 1, new Command.Disconnected(self, id, index, 0, true, now));
    }

    // ---- the records that go on

    /** What is known of a client that goes on, or null; its record counts from now on. */
    Client use(String clientId) {
        Client client = clients.get(clientId);
        if (client != null) {
            markUsed(client.number());
            lastSubscriptions = new HashMap<>();
            for (Subscribed each : subscriptions.getOrDefault(client.session(), List.of())) {
                lastSubscriptions.put(each.text(), each.number());
            }
        }
        return client;
    }

    /** The record of a subscription of the client that was used last, which counts from now on. */
    long useSubscription(String text) {
        long number = lastSubscriptions.get(text);
        markUsed(number);
        return number;
    }

    private void markUsed(long number) {
        int index = Arrays.binarySearch(numbers, 0, count, number);
        if (index >= 0) {
            used.set(index);
        }
    }

    /** The record of a will, which counts from now on; 0 if it has none. */
    long useWill(Will will) {
        Long number = willNumbers.get(will);
        markUsed(number == null ? 0 : number);
        return number == null ? 0 : number;
    }

    /** The number of a will as a message; 0 if it has none. */
    long messageNumberOf(Will will) {
        return messageNumbers.getOrDefault(will, 0L);
    }

    /** The records that count no more. */
    LongStream unused() {
        return IntStream.range(0, count).filter(index -> !used.get(index)).mapToLong(index -> numbers[index]);
    }
}
