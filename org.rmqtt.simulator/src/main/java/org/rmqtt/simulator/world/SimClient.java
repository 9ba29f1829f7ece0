package org.rmqtt.simulator.world;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.PubComp;
import org.rmqtt.api.packet.PubRec;
import org.rmqtt.api.packet.PubRel;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.packet.SubAck;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.Will;
import org.rmqtt.simulator.kernel.Dice;

/** An MQTT 3.1.1 client that keeps its side of the session as the specification says, and records its history. */
public final class SimClient {
    /** Packet identifiers are few, so that they are soon used again. */
    private static final int PACKET_IDS = 40;

    private static final int WINDOW = 10;
    private static final int SUBSCRIBE_ID = 65_000;

    private final SimCluster cluster;
    private final Dice dice;
    private final String id;
    private final boolean isClean;
    private final int latencyMicros;
    private final Queue<Outgoing> backlog = new ArrayDeque<>();
    private final Map<Integer, Outgoing> inFlight = new LinkedHashMap<>();
    private final Set<Integer> unreleased = new TreeSet<>();
    private final List<Subscribe.Entry> subscriptions = new ArrayList<>();
    private final List<Delivery> deliveries = new ArrayList<>();
    private final List<Published> acknowledged = new ArrayList<>();
    private final Set<String> receivedTexts = new HashSet<>();
    private final Map<String, Long> firstSentMillis = new HashMap<>();
    private final List<Visit> visits = new ArrayList<>();
    private QoS willQos;
    private int lastPacketId;
    private boolean isSubscribed = true;
    private boolean isDeaf;
    private Runnable onRepeatAcknowledged = () -> {};
    private Consumer<Published> onAcknowledged = message -> {};

    /** Null while there is none. */
    private SimConnection connection;

    /** A message of this client; {@code size} is the least size of its payload. */
    public record Published(String topic, String text, QoS qos, boolean retain, int size) {}

    /** A message that this client has passed to its application; {@code visit} indexes {@link #visits}. */
    public record Delivery(String topic, String text, QoS qos, int packetId, int visit) {}

    /** One connection. */
    public static final class Visit {
        private final long node;
        private final long startMillis;
        private ReasonCode reason;
        private boolean isAccepted;
        private boolean isSessionPresent;
        private boolean isGraceful;
        private boolean metFullStorage;

        Visit(long node, long startMillis) {
            this.node = node;
            this.startMillis = startMillis;
        }

        /** The node. */
        public long node() {
            return node;
        }

        /** When it began. */
        public long startMillis() {
            return startMillis;
        }

        /** The reason code of the CONNACK; null if none has arrived. */
        public ReasonCode reason() {
            return reason;
        }

        /** Whether a successful CONNACK has arrived. */
        public boolean isAccepted() {
            return isAccepted;
        }

        /** What the CONNACK said. */
        public boolean isSessionPresent() {
            return isSessionPresent;
        }

        /** Whether it began on a single node without room to persist its will; such a node accepts clients all the same. */
        public boolean metFullStorage() {
            return metFullStorage;
        }

        /** Whether the client has sent DISCONNECT. */
        public boolean isGraceful() {
            return isGraceful;
        }
    }

    private static final class Outgoing {
        final Published message;
        boolean isReleased;
        boolean isRepeated;

        Outgoing(Published message) {
            this.message = message;
        }
    }

    /** A client that is not connected. */
    public SimClient(SimCluster cluster, String id, boolean isClean) {
        this.cluster = cluster;
        this.dice = cluster.scheduler().dice().split();
        this.id = id;
        this.isClean = isClean;
        this.latencyMicros = dice.oneIn(3) ? dice.between(5000, 60_000) : dice.between(100, 2000);
    }

    /** Each connection has a will for the topic {@code will/<id>}, with the text of {@link #willText}. */
    public SimClient withWill(QoS qos) {
        willQos = qos;
        return this;
    }

    /** Sets what runs when a QoS 2 message is acknowledged that the client has had to send again. */
    public void onRepeatAcknowledged(Runnable action) {
        onRepeatAcknowledged = action;
    }

    /** Sets who is told of each PUBACK and first PUBREC. */
    public void onAcknowledged(Consumer<Published> listener) {
        onAcknowledged = listener;
    }

    /** The text of the will of a connection. */
    public String willText(int visit) {
        return "will " + id + " " + visit;
    }

    /** Whether it has wills. */
    public boolean hasWill() {
        return willQos != null;
    }

    /** The client identifier. */
    public String id() {
        return id;
    }

    /** Whether it connects with Clean Session. */
    public boolean isClean() {
        return isClean;
    }

    long latency() {
        return 1000L * dice.between(latencyMicros / 2, latencyMicros);
    }

    // ---- what it does

    /** Connects to any loop of a node. A previous connection is abandoned without the broker noticing. */
    public void connect(SimNode node) {
        connect(node, -1);
    }

    /** The same with a given loop. */
    public void connect(SimNode node, int loop) {
        connection = node.accept(this, loop);
        isDeaf = false;
        if (connection != null) {
            Will will = willQos == null
                    ? null
                    : new Will(
                            "will/" + id,
                            payload(willText(visits.size()), 0),
                            willQos,
                            false,
                            0,
                            MessageProperties.NONE);
            visits.add(new Visit(node.id(), cluster.scheduler().millis()));
            noteStorage();
            write(new Connect(MqttVersion.V3_1_1, id, isClean, 0, null, null, will, PropertySet.NONE));
        }
    }

    /** Sends DISCONNECT, and closes the socket. */
    public void disconnect() {
        if (connection != null) {
            visit().isGraceful = true;
            write(new Disconnect(ReasonCode.SUCCESS));
            close();
        }
    }

    /** Closes the socket; what the client has written still arrives. */
    public void close() {
        if (connection != null) {
            connection.shutDown();
            connection = null;
        }
    }

    /** Loses the connection with everything that is in flight; {@code isNoticed} if the broker gets a reset. */
    public void drop(boolean isNoticed) {
        if (connection != null) {
            connection.breakPath(isNoticed);
            connection = null;
        }
    }

    /** Nothing that the broker sends on this connection arrives any more. */
    public void turnDeaf() {
        isDeaf = true;
    }

    /** Unacknowledged messages will be sent again with another topic, which violates the protocol. */
    public void changeInFlightTopics(String topic) {
        inFlight.replaceAll((packetId, sent) -> {
            Published old = sent.message;
            return sent.isReleased
                    ? sent
                    : new Outgoing(new Published(topic, old.text(), old.qos(), old.retain(), old.size()));
        });
    }

    /** Subscribes now, or when it is connected, and again whenever its session is not present. */
    public void subscribe(String filter, QoS qos) {
        subscriptions.add(new Subscribe.Entry(filter, SubscriptionOptions.of(qos)));
        isSubscribed = false;
        if (isConnected()) {
            write(new Subscribe(SUBSCRIBE_ID, List.copyOf(subscriptions), PropertySet.NONE));
        }
    }

    /** Publishes a small message when it is connected and its window has room. */
    public void publish(String topic, String text, QoS qos) {
        publish(new Published(topic, text, qos, false, 0));
    }

    /** The same for any message. */
    public void publish(Published message) {
        backlog.add(new Outgoing(message));
        pump();
    }

    private void pump() {
        while (isConnected() && !backlog.isEmpty() && inFlight.size() < WINDOW) {
            Outgoing next = backlog.remove();
            firstSentMillis.put(next.message.text(), cluster.scheduler().millis());
            if (next.message.qos() == QoS.AT_MOST_ONCE) {
                write(packet(0, next.message, false));
                continue;
            }
            do {
                lastPacketId = lastPacketId % PACKET_IDS + 1;
            } while (inFlight.containsKey(lastPacketId));
            inFlight.put(lastPacketId, next);
            write(packet(lastPacketId, next.message, false));
        }
    }

    private static Publish packet(int packetId, Published message, boolean dup) {
        return new Publish(
                message.topic(),
                payload(message.text(), message.size()),
                message.qos(),
                message.retain(),
                dup,
                packetId,
                MessageProperties.NONE);
    }

    private static byte[] payload(String text, int size) {
        return Arrays.copyOf(text.getBytes(StandardCharsets.UTF_8), Math.max(size, text.length()));
    }

    /** The text of a payload, without its padding. */
    public static String text(byte[] payload) {
        int length = 0;
        while (length < payload.length && payload[length] != 0) {
            length++;
        }
        return new String(payload, 0, length, StandardCharsets.UTF_8);
    }

    private void write(MqttPacket packet) {
        note(" -> ", packet);
        connection.write(packet);
    }

    private void note(String direction, MqttPacket packet) {
        if (cluster.isNarrated()) {
            String what = packet instanceof Publish publish
                    ? "PUBLISH %d q%d %s '%s'"
                            .formatted(
                                    publish.packetId(), publish.qos().value(), publish.topic(), text(publish.payload()))
                    : packet instanceof Connect ? "CONNECT " + (visits.size() - 1) : packet.toString();
            cluster.note(id + direction + "node" + visit().node + " " + what);
        }
    }

    // ---- what the broker does

    void onClosed(SimConnection closed) {
        if (closed == connection) {
            cluster.note(id + " is disconnected by node" + visit().node);
            connection = null;
        }
    }

    void onPacket(SimConnection from, MqttPacket packet) {
        if (from != connection || isDeaf) {
            return;
        }
        note(" <- ", packet);
        cluster.scheduler()
                .trace(id.hashCode() * 31L + packet.getClass().getSimpleName().hashCode());
        if (packet instanceof ConnAck connAck) {
            onConnAck(connAck);
        } else if (packet instanceof Publish publish) {
            onPublish(publish);
        } else if (packet instanceof SubAck ack) {
            isSubscribed = ack.reasons().stream().noneMatch(ReasonCode::isError);
            if (!isSubscribed) {
                close();
            }
        } else if (packet instanceof PubAck ack) {
            acknowledge(expected(ack.packetId(), QoS.AT_LEAST_ONCE).message);
            inFlight.remove(ack.packetId());
        } else if (packet instanceof PubRec rec) {
            Outgoing sent = expected(rec.packetId(), QoS.EXACTLY_ONCE);
            if (!sent.isReleased) {
                sent.isReleased = true;
                acknowledge(sent.message);
                if (sent.isRepeated) {
                    onRepeatAcknowledged.run();
                }
            }
            write(new PubRel(rec.packetId()));
        } else if (packet instanceof PubComp comp) {
            inFlight.computeIfPresent(comp.packetId(), (packetId, sent) -> sent.isReleased ? null : sent);
        } else if (packet instanceof PubRel rel) {
            unreleased.remove(rel.packetId());
            write(new PubComp(rel.packetId()));
        }
        pump();
    }

    private void acknowledge(Published message) {
        acknowledged.add(message);
        onAcknowledged.accept(message);
    }

    private Outgoing expected(int packetId, QoS qos) {
        Outgoing sent = inFlight.get(packetId);
        if (sent == null || sent.message.qos() != qos) {
            throw new AssertionError(
                    "protocol: " + id + " got an acknowledgement for packet " + packetId + ", which it does not await");
        }
        return sent;
    }

    private void noteStorage() {
        visit().metFullStorage |= cluster.nodes().size() == 1 && cluster.node(1).isStorageFull();
    }

    private void onConnAck(ConnAck connAck) {
        visit().reason = connAck.reason();
        if (connAck.reason() != ReasonCode.SUCCESS) {
            close();
            return;
        }
        visit().isAccepted = true;
        noteStorage();
        visit().isSessionPresent = connAck.sessionPresent();
        if (!connAck.sessionPresent()) {
            unreleased.clear();
            inFlight.clear();
            isSubscribed = subscriptions.isEmpty();
        }
        if (!isSubscribed) {
            write(new Subscribe(SUBSCRIBE_ID, List.copyOf(subscriptions), PropertySet.NONE));
        }
        inFlight.values().forEach(sent -> sent.isRepeated = true);
        inFlight.forEach((packetId, sent) ->
                write(sent.isReleased ? new PubRel(packetId) : packet(packetId, sent.message, true)));
    }

    private void onPublish(Publish publish) {
        int packetId = publish.packetId();
        if (packetId == 0 != (publish.qos() == QoS.AT_MOST_ONCE) || !visit().isAccepted) {
            throw new AssertionError(
                    "protocol: " + id + " got a PUBLISH before CONNACK or with a wrong packet identifier");
        }
        String text = text(publish.payload());
        cluster.scheduler().trace(text.hashCode() * 31L + packetId);
        if (publish.qos() != QoS.EXACTLY_ONCE || unreleased.add(packetId)) {
            receivedTexts.add(text);
            deliveries.add(new Delivery(publish.topic(), text, publish.qos(), packetId, visits.size() - 1));
        }
        if (publish.qos() != QoS.AT_MOST_ONCE) {
            write(publish.qos() == QoS.EXACTLY_ONCE ? new PubRec(packetId) : new PubAck(packetId));
        }
    }

    // ---- its state and history

    private Visit visit() {
        return visits.get(visits.size() - 1);
    }

    /** Whether it has a socket, with or without a CONNACK. */
    public boolean hasSocket() {
        return connection != null;
    }

    /** Whether the process at the other end of its socket is dead or paused. */
    public boolean isBrokerSilent() {
        return connection != null && !connection.process().isRunning();
    }

    /** Whether its CONNECT has been accepted. */
    public boolean isConnected() {
        return connection != null && visit().isAccepted;
    }

    /** Whether it is connected, subscribed, and awaits nothing. */
    public boolean isQuiet() {
        return isConnected() && isSubscribed && backlog.isEmpty() && inFlight.isEmpty() && unreleased.isEmpty();
    }

    /** What keeps it from being quiet. */
    public String describe() {
        return "%s: connected %b, subscribed %b, %d unsent, in flight %s, unreleased %s"
                .formatted(
                        id,
                        isConnected(),
                        isSubscribed,
                        backlog.size(),
                        inFlight.values().stream()
                                .map(sent -> sent.message.text())
                                .toList(),
                        unreleased);
    }

    /** Its subscriptions. */
    public List<Subscribe.Entry> subscriptions() {
        return subscriptions;
    }

    /** What it has received, in order. */
    public List<Delivery> deliveries() {
        return deliveries;
    }

    /** The texts of {@link #deliveries}. */
    public List<String> received() {
        return deliveries.stream().map(Delivery::text).toList();
    }

    /** Whether it has received a message with this text. */
    public boolean hasReceived(String text) {
        return receivedTexts.contains(text);
    }

    /** When it first sent one of its messages. */
    public long firstSentMillis(Published message) {
        return firstSentMillis.get(message.text());
    }

    /** Its messages that the broker has acknowledged. */
    public List<Published> acknowledged() {
        return acknowledged;
    }

    /** All its connections, in order. */
    public List<Visit> visits() {
        return visits;
    }
}
