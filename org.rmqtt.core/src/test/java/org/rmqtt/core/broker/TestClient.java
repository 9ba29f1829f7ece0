package org.rmqtt.core.broker;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionHandler;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.connection.Negotiated;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PingReq;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.PubComp;
import org.rmqtt.api.packet.PubRec;
import org.rmqtt.api.packet.PubRel;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.packet.SubAck;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.Will;

/**
 * An MQTT 3.1.1 client with a persistent session, that keeps its own side of it as the specification says, over any number of
 * brokers. It talks to the core in packets, without bytes. Thread-safe.
 */
final class TestClient {
    private static final AtomicLong CONNECTIONS = new AtomicLong();

    /** The packet identifiers of a client are few, so that they come again soon. */
    private static final int IDS = 40;

    /** Makes each message so large that memory counts. */
    private static final String PADDING = "#" + "-".repeat(1500);

    /** A queue has room for all that publishers send again and again. */
    private static final ConnectionPolicy POLICY = new ConnectionPolicy(
            new ConnectionPolicy.Access(true, ConnectionPolicy.CertificateName.NONE, false, true),
            ConnectionPolicy.DEFAULT.keepAlive(),
            new ConnectionPolicy.Delivery(16, 20_000, 0, Duration.ofSeconds(1), Duration.ZERO),
            ConnectionPolicy.DEFAULT.limits(),
            ConnectionPolicy.DEFAULT.expiry());

    private final String id;
    private final Map<Integer, Sent> underWay = new LinkedHashMap<>();
    private final Set<Integer> received = new HashSet<>();
    private final List<String> taken = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>();
    private final List<String> redelivered = new ArrayList<>();
    private final List<Integer> released = new ArrayList<>();

    private SubAck lastSubAck;
    private int lastId;
    private boolean isDeaf;
    private boolean isClean;
    private MqttVersion version = MqttVersion.V3_1_1;
    private Will will;
    private String username;
    private Line line;

    /** A message that this client has published; released when PUBREC has come. */
    private record Sent(String topic, String text, QoS qos, boolean released) {}

    TestClient(String id) {
        this.id = id;
    }

    /** One whose session ends with its connection. */
    static TestClient clean(String id) {
        TestClient client = new TestClient(id);
        client.isClean = true;
        return client;
    }

    /** The same with MQTT 5.0. */
    static TestClient cleanV5(String id) {
        TestClient client = clean(id);
        client.version = MqttVersion.V5;
        return client;
    }

    /** A message that comes from no connection, as a client reads it. */
    static Message message(String topic, String text, QoS qos, long number) {
        return new Message(
                topic,
                (text + PADDING).getBytes(StandardCharsets.UTF_8),
                qos,
                false,
                MessageProperties.NONE,
                new Origin(Origin.Kind.CUSTOM, 1, "somebody", null, null),
                System.currentTimeMillis(),
                number);
    }

    /** Its connections have a will; before the first. */
    TestClient withWill(String topic, String text, QoS qos) {
        will = new Will(
                topic, (text + PADDING).getBytes(StandardCharsets.UTF_8), qos, false, 0, MessageProperties.NONE);
        return this;
    }

    TestClient withUsername(String name) {
        username = name;
        return this;
    }

    /** Connects to a broker; completes with whether the session was there, or fails if the broker refuses. */
    synchronized CompletableFuture<Boolean> connect(Broker broker, SessionLoop loop) {
        Line fresh = new Line(loop);
        line = fresh;
        isDeaf = false;
        loop.execute(() -> {
            fresh.handler = broker.gate().open(fresh);
            fresh.handler.onPacket(new Connect(version, id, isClean, 0, username, null, will, PropertySet.NONE));
        });
        return fresh.connected;
    }

    /** The connection breaks, or the broker has died: nothing of it comes any more. */
    synchronized void lose(boolean brokerLives) {
        Line old = line;
        line = null;
        if (old != null && brokerLives) {
            old.loop.execute(() -> old.loop.execute(old::closed));
        }
    }

    /** What the broker sends on this connection from now on does not arrive. */
    synchronized void turnDeaf() {
        isDeaf = true;
    }

    /** What is not acknowledged is sent again to another topic, as no good client would. */
    synchronized void changeTopics(String topic) {
        underWay.replaceAll((packetId, sent) -> new Sent(topic, sent.text(), sent.qos(), sent.released()));
    }

    synchronized boolean isConnected() {
        return line != null;
    }

    synchronized CompletableFuture<Void> subscribe(String filter, QoS qos) {
        Line current = line;
        current.subscribed = new CompletableFuture<>();
        current.give(new Subscribe(
                65_000, List.of(new Subscribe.Entry(filter, SubscriptionOptions.of(qos))), PropertySet.NONE));
        return current.subscribed;
    }

    /** Subscribes with QoS 1, and returns the reason code. */
    ReasonCode trySubscribe(String filter) {
        subscribe(filter, QoS.AT_LEAST_ONCE).join();
        synchronized (this) {
            return lastSubAck.reasons().get(0);
        }
    }

    synchronized void ping() {
        line.give(PingReq.INSTANCE);
    }

    /** Publishes a message unless too many are under way. */
    synchronized boolean publish(String topic, String text, QoS qos) {
        if (line == null || !line.connected.isDone() || underWay.size() >= 10) {
            return false;
        }
        do {
            lastId = lastId % IDS + 1;
        } while (underWay.containsKey(lastId));
        Sent sent = new Sent(topic, text, qos, false);
        underWay.put(lastId, sent);
        line.give(packet(lastId, sent, false));
        return true;
    }

    private static Publish packet(int packetId, Sent sent, boolean dup) {
        return new Publish(
                sent.topic(),
                (sent.text() + PADDING).getBytes(StandardCharsets.UTF_8),
                sent.qos(),
                false,
                dup,
                packetId,
                MessageProperties.NONE);
    }

    /** What the client has got, in order. */
    synchronized List<String> taken() {
        return List.copyOf(taken);
    }

    /** The messages that have arrived with DUP. */
    synchronized List<String> redelivered() {
        return List.copyOf(redelivered);
    }

    /** The packet identifiers for which PUBREL has arrived. */
    synchronized List<Integer> released() {
        return List.copyOf(released);
    }

    /** What the broker has acknowledged. */
    synchronized List<String> acknowledged() {
        return List.copyOf(acknowledged);
    }

    /** What the client has published, and the identifiers that it has got, for which it awaits an answer. */
    synchronized List<String> unfinished() {
        return Stream.concat(underWay.values().stream(), received.stream())
                .map(Object::toString)
                .toList();
    }

    synchronized boolean isQuiet() {
        return underWay.isEmpty() && received.isEmpty();
    }

    private synchronized void onPacket(Line from, MqttPacket packet) {
        if (from != line || isDeaf) {
            return;
        }
        if (packet instanceof ConnAck connAck) {
            if (connAck.reason() == ReasonCode.SUCCESS) {
                if (!connAck.sessionPresent()) {
                    // the broker knows of no identifier any more, and so there is nothing to release
                    received.clear();
                    underWay.values().removeIf(Sent::released);
                }
                underWay.forEach((packetId, sent) ->
                        from.give(sent.released() ? new PubRel(packetId) : packet(packetId, sent, true)));
                from.connected.complete(connAck.sessionPresent());
            } else {
                from.connected.completeExceptionally(new IllegalStateException(connAck.toString()));
            }
        } else if (packet instanceof SubAck ack) {
            lastSubAck = ack;
            from.subscribed.complete(null);
        } else if (packet instanceof PubAck ack) {
            Sent sent = underWay.remove(ack.packetId());
            if (!ack.reason().isError()) {
                acknowledged.add(sent.text());
            }
        } else if (packet instanceof PubRec rec) {
            Sent sent = underWay.get(rec.packetId());
            if (!sent.released()) {
                acknowledged.add(sent.text());
                underWay.put(rec.packetId(), new Sent(sent.topic(), sent.text(), sent.qos(), true));
            }
            from.give(new PubRel(rec.packetId()));
        } else if (packet instanceof PubComp comp) {
            underWay.remove(comp.packetId());
        } else if (packet instanceof PubRel rel) {
            received.remove(rel.packetId());
            released.add(rel.packetId());
            from.give(new PubComp(rel.packetId()));
        }
    }

    private synchronized void onMessage(Line from, String text, QoS qos, boolean dup, int packetId) {
        if (from != line || isDeaf) {
            return;
        }
        if (dup) {
            redelivered.add(text);
        }
        if (qos == QoS.EXACTLY_ONCE) {
            if (received.add(packetId)) {
                taken.add(text);
            }
            from.give(new PubRec(packetId));
        } else {
            taken.add(text);
            if (qos == QoS.AT_LEAST_ONCE) {
                from.give(new PubAck(packetId));
            }
        }
    }

    /** One connection. What the client says comes to the broker in a later task, as from a socket. */
    private final class Line implements Connection {
        private final long number = CONNECTIONS.incrementAndGet();
        private final CompletableFuture<Boolean> connected = new CompletableFuture<>();
        private final List<MqttPacket> unread = new ArrayList<>();
        private volatile SessionLoop loop;
        private volatile CompletableFuture<Void> subscribed;
        private ConnectionHandler handler;
        private volatile boolean isMoving;
        private boolean paused;
        private boolean closed;

        Line(SessionLoop loop) {
            this.loop = loop;
        }

        void give(MqttPacket packet) {
            SessionLoop target = loop;
            target.execute(() -> {
                if (target != loop) {
                    give(packet);
                } else {
                    unread.add(packet);
                    read();
                }
            });
        }

        private void read() {
            while (!paused && !closed && !unread.isEmpty()) {
                handler.onPacket(unread.remove(0));
            }
        }

        void closed() {
            if (isMoving || !loop.isInside()) {
                loop.execute(this::closed);
            } else if (!closed) {
                closed = true;
                handler.onClosed(null);
            }
        }

        @Override
        public long id() {
            return number;
        }

        @Override
        public ConnectionInfo info() {
            return new ConnectionInfo(
                    "tcp.test",
                    new InetSocketAddress("127.0.0.1", 1),
                    new InetSocketAddress("127.0.0.1", 2),
                    null,
                    POLICY);
        }

        @Override
        public SessionLoop loop() {
            return loop;
        }

        @Override
        public void negotiated(Negotiated parameters) {
            // nothing is encoded here
        }

        @Override
        public void send(MqttPacket packet) {
            onPacket(this, packet);
        }

        @Override
        public boolean publish(
                Message message,
                SharedFrames shared,
                QoS qos,
                boolean retain,
                boolean dup,
                int packetId,
                int[] subscriptionIds) {
            String text = new String(message.payload(), StandardCharsets.UTF_8);
            onMessage(this, text.substring(0, text.indexOf('#')), qos, dup, packetId);
            return true;
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public long pendingBytes() {
            return 0;
        }

        @Override
        public void pauseReading() {
            paused = true;
        }

        @Override
        public void resumeReading() {
            paused = false;
            loop.execute(this::read);
        }

        @Override
        public long lastReadNanos() {
            return System.nanoTime();
        }

        @Override
        public void close(MqttPacket last) {
            if (last != null) {
                onPacket(this, last);
            }
            synchronized (TestClient.this) {
                if (line == this) {
                    line = null;
                }
            }
            loop.execute(this::closed);
        }

        @Override
        public void moveTo(SessionLoop target, Runnable then) {
            SessionLoop old = loop;
            isMoving = true;
            old.execute(() -> {
                loop = target;
                target.execute(() -> {
                    isMoving = false;
                    then.run();
                });
            });
        }
    }
}
