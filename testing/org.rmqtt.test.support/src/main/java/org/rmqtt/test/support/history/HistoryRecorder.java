package org.rmqtt.test.support.history;

import static org.rmqtt.test.support.history.ClientHistory.NEVER;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.rmqtt.test.support.history.ClientHistory.Connection;
import org.rmqtt.test.support.history.ClientHistory.Delivery;
import org.rmqtt.test.support.history.ClientHistory.Kind;
import org.rmqtt.test.support.history.ClientHistory.Message;
import org.rmqtt.test.support.history.ClientHistory.Persistence;
import org.rmqtt.test.support.history.ClientHistory.Publication;
import org.rmqtt.test.support.history.ClientHistory.Subscription;

/**
 * Records the histories of clients that use real sockets. Such a client starts each connection without in-flight state, and never
 * unsubscribes. Thread-safe.
 */
public final class HistoryRecorder {
    private final LongSupplier clock;
    private final Map<String, ClientHistory> clients = new LinkedHashMap<>();

    /** The clock counts milliseconds, and is never negative. */
    public HistoryRecorder(LongSupplier clock) {
        this.clock = clock;
    }

    /** A client is about to send CONNECT. */
    public ConnectionRecorder connecting(String id, long node, Persistence persistence) {
        synchronized (clients) {
            ClientHistory client = clients.computeIfAbsent(
                    id,
                    key -> new ClientHistory(
                            id,
                            persistence,
                            false,
                            0,
                            new ArrayList<>(),
                            new ArrayList<>(),
                            new ArrayList<>(),
                            new ArrayList<>()));
            int index = client.connections().size();
            client.connections()
                    .add(new Connection(node, client.isClean() ? index : 0, false, clock.getAsLong(), NEVER, NEVER));
            return new ConnectionRecorder(client, index);
        }
    }

    /** A copy of the histories so far. */
    public List<ClientHistory> snapshot() {
        synchronized (clients) {
            return clients.values().stream().map(HistoryRecorder::copy).toList();
        }
    }

    private static ClientHistory copy(ClientHistory client) {
        Connection last = client.connections().get(client.connections().size() - 1);
        boolean hasEnded = client.isClean() && last.endMillis() != NEVER;
        return new ClientHistory(
                client.id(),
                client.persistence(),
                client.retainsQos2State(),
                last.session() + (hasEnded ? 1 : 0),
                List.copyOf(client.connections()),
                List.copyOf(client.subscriptions()),
                List.copyOf(client.publications()),
                List.copyOf(client.deliveries()));
    }

    private static Message message(String topic, String text, int qos) {
        return new Message(Kind.ORDINARY, topic, text, text.length(), qos);
    }

    /** Records what happens on one connection. */
    public final class ConnectionRecorder {
        private final ClientHistory client;
        private final int index;
        private final Connection start;

        private ConnectionRecorder(ClientHistory client, int index) {
            this.client = client;
            this.index = index;
            this.start = client.connections().get(index);
        }

        /** A successful CONNACK has arrived. */
        public void accepted(boolean sessionPresent) {
            update(sessionPresent, clock.getAsLong(), NEVER);
        }

        /** Either side has closed the connection. */
        public void ended() {
            synchronized (clients) {
                Connection open = client.connections().get(index);
                update(open.sessionPresent(), open.acceptedMillis(), clock.getAsLong());
            }
        }

        private void update(boolean sessionPresent, long acceptedMillis, long endMillis) {
            synchronized (clients) {
                client.connections()
                        .set(
                                index,
                                new Connection(
                                        start.node(),
                                        start.session(),
                                        sessionPresent,
                                        start.startMillis(),
                                        acceptedMillis,
                                        endMillis));
            }
        }

        /** A SUBACK has arrived. */
        public void subscribed(Predicate<String> filter, int qos) {
            synchronized (clients) {
                client.subscriptions()
                        .add(new Subscription(
                                filter,
                                false,
                                qos,
                                start.session(),
                                start.startMillis(),
                                clock.getAsLong(),
                                NEVER,
                                NEVER,
                                NEVER));
            }
        }

        /** A PUBLISH has arrived. */
        public void received(String topic, String text, int qos) {
            synchronized (clients) {
                client.deliveries().add(new Delivery(message(topic, text, qos), index, 0, false, clock.getAsLong()));
            }
        }

        /** The client is about to send a PUBLISH. The result records its acknowledgement. */
        public Runnable publishing(String topic, String text, int qos) {
            Message message = message(topic, text, qos);
            synchronized (clients) {
                int sequence = client.publications().size();
                long sent = clock.getAsLong();
                client.publications().add(publication(message, sequence, sent, NEVER));
                return () -> {
                    synchronized (clients) {
                        client.publications().set(sequence, publication(message, sequence, sent, clock.getAsLong()));
                    }
                };
            }
        }

        private Publication publication(Message message, int sequence, long sent, long acknowledged) {
            return new Publication(
                    message, client.id(), sequence, index, NEVER, sent, sent, acknowledged, start.node(), Set.of());
        }
    }
}
