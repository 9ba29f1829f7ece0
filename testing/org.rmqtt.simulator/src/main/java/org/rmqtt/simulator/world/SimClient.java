package org.rmqtt.simulator.world;

import static org.rmqtt.simulator.kernel.Scheduler.NEVER;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Auth;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PingReq;
import org.rmqtt.api.packet.PingResp;
import org.rmqtt.api.packet.Property;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.PubComp;
import org.rmqtt.api.packet.PubRec;
import org.rmqtt.api.packet.PubRel;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.packet.SubAck;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.UnsubAck;
import org.rmqtt.api.packet.Unsubscribe;
import org.rmqtt.api.packet.Will;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.simulator.kernel.Dice;

/** An MQTT 3.1.1 or 5.0 client that keeps its side of the session as the specification says, and records its history. */
public final class SimClient {
    /** Packet identifiers are few, so that they are soon used again. */
    private static final int PACKET_IDS = 40;

    private static final int WINDOW = 10;

    /** In seconds; longer than any run. */
    private static final long LONG_SESSION_EXPIRY = 7200;

    /** This client gives a broker no cause for these. */
    private static final Set<ReasonCode> BLAMING = Set.of(ReasonCode.KEEP_ALIVE_TIMEOUT, ReasonCode.PROTOCOL_ERROR);

    /** More than a run publishes. */
    private static final int LONG_QUEUE = 20_000;

    private final SimCluster cluster;
    private final Dice dice;
    private final String id;
    private final boolean isClean;
    private int latencyMicros;
    private int publishWindow = WINDOW;
    private final Queue<Published> backlog = new ArrayDeque<>();
    private final Map<Integer, Outgoing> inFlight = new LinkedHashMap<>();
    private final Set<Integer> unreleased = new TreeSet<>();
    private final Queue<PubComp> unsentPubComps = new ArrayDeque<>();
    private final ClientSubscriptions subscriptions;
    private final RetransmissionCheck retransmissions;
    private final List<Delivery> deliveries = new ArrayList<>();
    private final List<Publication> publications = new ArrayList<>();
    private final Set<String> receivedTexts = new HashSet<>();
    private final List<Integer> subAcks = new ArrayList<>();
    private final List<Visit> visits = new ArrayList<>();
    private QoS willQos;
    private String willPrefix = "will/";
    private int lastPacketId;
    private MqttVersion version = MqttVersion.V3_1_1;
    private int receiveMaximum;
    private long sessionExpirySeconds = LONG_SESSION_EXPIRY;
    private long willDelaySeconds;
    private int heartbeats;
    private int maxQueued = LONG_QUEUE;
    private int maxInflight = 16;
    private Duration messageExpiry = Duration.ofMinutes(5);
    private Duration mqtt3SessionExpiry = Duration.ofSeconds(LONG_SESSION_EXPIRY);
    private Duration retryInterval = Duration.ofSeconds(20);
    private Pace pace = Pace.UNLIMITED;
    private long slowFromMillis = NEVER;
    private long slowUntilMillis = NEVER;
    private int keepAliveSeconds;
    private long lastWriteMillis;
    private boolean isDeaf;
    private String username;
    private boolean withholdsPubComp;
    private Runnable onRepeatAcknowledged = () -> {};
    private Consumer<Publication> onAcknowledged = message -> {};
    private Consumer<Publish> onQos1 = publish -> write(new PubAck(publish.packetId()));

    /** Null while there is none. */
    private SimConnection connection;

    /**
     * A message of this client.
     *
     * @param size the least size of its payload, or {@link #EMPTY}
     * @param expirySeconds its Message Expiry Interval, or {@link MessageProperties#NO_EXPIRY}
     */
    public record Published(String topic, String text, QoS qos, boolean retain, int size, long expirySeconds) {
        /** The size of a message without a payload. */
        public static final int EMPTY = -1;

        /** A message that does not expire. */
        public Published(String topic, String text, QoS qos, boolean retain, int size) {
            this(topic, text, qos, retain, size, MessageProperties.NO_EXPIRY);
        }

        /** The size of its payload. */
        public int length() {
            return size == EMPTY ? 0 : Math.max(size, text.length());
        }

        /** The topic on which subscribers get it. */
        public String deliveredTopic() {
            return topic.startsWith("$delayed/") ? topic.split("/", 3)[2] : topic;
        }
    }

    /** A message that this client has passed to its application; {@code visit} indexes {@link #visits}, and {@code millis} excludes the delay by its {@link Pace}. */
    public record Delivery(
            String topic,
            String text,
            QoS qos,
            int packetId,
            int visit,
            boolean dup,
            boolean retain,
            int length,
            long millis) {}

    /** One connection. */
    public static final class Visit {
        private final long node;
        private final long startMillis;
        private ReasonCode reason;
        private boolean isAccepted;
        private boolean isSessionPresent;
        private boolean isGraceful;
        private boolean metFullStorage;
        private int session;
        private long connAckMillis = NEVER;
        private long endMillis = NEVER;
        private long brokerEndMillis = NEVER;
        private long connectReadMillis = NEVER;
        private long connAckSentMillis = NEVER;
        private long disconnectReadMillis = NEVER;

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

        /** See {@link SimClient#session}. */
        public int session() {
            return session;
        }

        /** When the CONNACK arrived, or {@code NEVER}. */
        public long connAckMillis() {
            return connAckMillis;
        }

        /** When either side first ended it, or {@code NEVER}. */
        public long endMillis() {
            return Math.min(endMillis, brokerEndMillis);
        }

        /** When the broker closed it or saw its end, or {@code NEVER}. */
        public long brokerEndMillis() {
            return brokerEndMillis;
        }

        /** When the broker read the CONNECT, or {@code NEVER}. */
        public long connectReadMillis() {
            return connectReadMillis;
        }

        /** When the broker sent the CONNACK or saw the end of the connection, or {@code NEVER}. */
        public long handledMillis() {
            return Math.min(connAckSentMillis, brokerEndMillis);
        }

        /** When the broker read a DISCONNECT from it, or {@code NEVER}. */
        public long disconnectReadMillis() {
            return disconnectReadMillis;
        }

        /** Whether the client has sent DISCONNECT. */
        public boolean isGraceful() {
            return isGraceful;
        }
    }

    private static final class Outgoing {
        final Publication publication;
        Published message;
        boolean isReleased;

        Outgoing(Publication publication) {
            this.publication = publication;
            this.message = publication.message();
        }
    }

    /** A client that is not connected. */
    public SimClient(SimCluster cluster, String id, boolean isClean) {
        this.cluster = cluster;
        this.dice = cluster.scheduler().dice().split();
        this.subscriptions = new ClientSubscriptions(cluster.scheduler());
        this.retransmissions = new RetransmissionCheck(id, cluster.coverage());
        this.id = id;
        this.isClean = isClean;
        this.latencyMicros = dice.oneIn(3) ? dice.between(5000, 60_000) : dice.between(100, 2000);
        if (cluster.hasDefaults()) {
            ConnectionPolicy usual = ConnectionPolicy.DEFAULT;
            maxQueued = usual.delivery().maxQueueMessages();
            maxInflight = usual.delivery().maxInflight();
            retryInterval = usual.delivery().retryInterval();
            messageExpiry = usual.expiry().message();
            mqtt3SessionExpiry = usual.expiry().session();
        }
    }

    /** Each connection has a will for the topic {@code will/<id>}, with the text of {@link #willText}. */
    public SimClient withWill(QoS qos) {
        willQos = qos;
        return this;
    }

    /** Replaces {@code will/} in that topic. */
    public SimClient withWillPrefix(String prefix) {
        willPrefix = prefix;
        return this;
    }

    /** It writes each message at once, so that its acknowledgements are behind it. */
    public SimClient withoutPublishWindow() {
        publishWindow = 65_535;
        return this;
    }

    /** Sets how many of its messages may be unacknowledged. */
    public SimClient withPublishWindow(int messages) {
        publishWindow = messages;
        return this;
    }

    /** Replaces the random upper bound of its network latency. */
    public SimClient withLatency(int micros) {
        latencyMicros = micros;
        return this;
    }

    /** It speaks MQTT 5.0, and accepts so many unacknowledged messages. */
    public SimClient withMqtt5(int newReceiveMaximum) {
        version = MqttVersion.V5;
        receiveMaximum = newReceiveMaximum;
        return this;
    }

    /** Its session expires within a run. Needs MQTT 5.0. */
    public SimClient withSessionExpiry(long seconds) {
        sessionExpirySeconds = seconds;
        return this;
    }

    /** Sets the Will Delay Interval. Needs MQTT 5.0. */
    public SimClient withWillDelay(long seconds) {
        willDelaySeconds = seconds;
        return this;
    }

    /** Connects with a user name. */
    public SimClient withUsername(String name) {
        username = name;
        return this;
    }

    /** Sets {@code max_mqueue_len} of its listener. */
    public SimClient withMaxQueued(int messages) {
        maxQueued = messages;
        return this;
    }

    /** How many PUBACKs a link has got that only say that its messages are waiting. */
    public int heartbeats() {
        return heartbeats;
    }

    /** How many messages its session may queue. */
    public int maxQueued() {
        return maxQueued;
    }

    /** Sets {@code max_inflight} of its listener. */
    public SimClient withMaxInflight(int messages) {
        maxInflight = messages;
        return this;
    }

    int maxInflight() {
        return maxInflight;
    }

    /** Sets {@code message_expiry_interval} of its listener. */
    public SimClient withMessageExpiry(Duration interval) {
        messageExpiry = interval;
        return this;
    }

    ConnectionPolicy.Expiry listenerExpiry() {
        return new ConnectionPolicy.Expiry(
                mqtt3SessionExpiry, ConnectionPolicy.DEFAULT.expiry().maxSession(), messageExpiry);
    }

    /** Whether a workload can fill its queue. */
    public boolean hasShortQueue() {
        return maxQueued < LONG_QUEUE;
    }

    /** Sets {@code message_retry_interval} of its listener. */
    public SimClient withRetryInterval(Duration interval) {
        retryInterval = interval;
        return this;
    }

    Duration retryInterval() {
        return retryInterval;
    }

    /** Applies at once, also to the packets that are in transit. */
    public void setPace(Pace newPace) {
        pace = newPace;
        if (pace.equals(Pace.UNLIMITED)) {
            slowUntilMillis = Math.min(slowUntilMillis, now());
        } else {
            slowFromMillis = Math.min(slowFromMillis, now());
            slowUntilMillis = NEVER;
        }
    }

    /** Whether an interval overlaps the time from its first limited pace to the end of its last one. */
    public boolean wasSlow(long from, long to) {
        return slowFromMillis <= to && from <= slowUntilMillis;
    }

    Pace pace() {
        return pace;
    }

    /** From the CONNACK on, it sends PINGREQ whenever it has sent nothing for so long. */
    public SimClient withKeepAlive(int seconds) {
        keepAliveSeconds = seconds;
        return this;
    }

    /** Its Keep Alive; 0 if it has none. */
    public long keepAliveMillis() {
        return 1000L * keepAliveSeconds;
    }

    /** Whether it speaks MQTT 5.0. */
    public boolean isMqtt5() {
        return version == MqttVersion.V5;
    }

    /** Whether its session must outlive the run. */
    public boolean isDurable() {
        return !isClean && sessionExpirySeconds == LONG_SESSION_EXPIRY;
    }

    /** How long its session outlives a connection. */
    public long sessionExpiryMillis() {
        return isClean ? 0 : 1000 * sessionExpirySeconds;
    }

    /** The Will Delay Interval. */
    public long willDelayMillis() {
        return 1000 * willDelaySeconds;
    }

    /** Sets what runs when a QoS 2 message is acknowledged that the client has had to send again. */
    public void onRepeatAcknowledged(Runnable action) {
        onRepeatAcknowledged = action;
    }

    /** Sets who is told of each PUBACK and first PUBREC. */
    public void onAcknowledged(Consumer<Publication> listener) {
        onAcknowledged = listener;
    }

    /** Passes QoS 1 messages to a listener, which has to {@link #acknowledge} them. */
    public void acknowledgeManually(Consumer<Publish> listener) {
        retransmissions.allowRetries();
        onQos1 = listener;
    }

    /** Sends a PUBACK; false if the connection of the message has ended. */
    public boolean acknowledge(Visit of, int packetId, ReasonCode reason) {
        boolean isCurrent = connection != null && visit() == of;
        if (isCurrent) {
            write(new PubAck(packetId, reason, PropertySet.NONE));
        }
        return isCurrent;
    }

    /** Delays its PUBCOMP packets until this is called with false. */
    public void withholdPubComp(boolean withholds) {
        withholdsPubComp = withholds;
        sendPubComps();
    }

    private void sendPubComps() {
        while (!withholdsPubComp && !unsentPubComps.isEmpty()) {
            write(unsentPubComps.remove());
        }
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
        forgetConnection();
        connection = node.accept(this, loop);
        isDeaf = false;
        if (connection != null) {
            Will will = willQos == null
                    ? null
                    : new Will(
                            willPrefix + id,
                            willText(visits.size()).getBytes(StandardCharsets.UTF_8),
                            willQos,
                            false,
                            willDelaySeconds,
                            MessageProperties.NONE);
            Visit visit = new Visit(node.id(), now());
            visits.add(visit);
            connection.whenEnded(() -> visit.brokerEndMillis = now());
            connection.whenAnswered(() -> visit.connAckSentMillis = now());
            noteStorage();
            write(
                    new Connect(version, id, isClean, keepAliveSeconds, username, null, will, connectProperties()),
                    () -> visit.connectReadMillis = now());
        }
    }

    private PropertySet connectProperties() {
        return isMqtt5()
                ? PropertySet.builder()
                        .set(Property.SESSION_EXPIRY_INTERVAL, sessionExpiryMillis() / 1000)
                        .set(Property.RECEIVE_MAXIMUM, receiveMaximum)
                        .build()
                : PropertySet.NONE;
    }

    private long now() {
        return cluster.scheduler().millis();
    }

    private void forgetConnection() {
        if (connection != null) {
            visit().endMillis = now();
            unsentPubComps.clear();
            connection = null;
        }
    }

    /** Sends DISCONNECT, and closes the socket. */
    public void disconnect() {
        if (connection != null) {
            Visit visit = visit();
            visit.isGraceful = true;
            write(new Disconnect(ReasonCode.SUCCESS), () -> visit.disconnectReadMillis = now());
            close();
        }
    }

    /** Closes the socket; what the client has written still arrives. */
    public void close() {
        if (connection != null) {
            connection.shutDown();
            forgetConnection();
        }
    }

    /** Loses the connection with everything that is in flight; {@code isNoticed} if the broker gets a reset. */
    public void drop(boolean isNoticed) {
        if (connection != null) {
            connection.breakPath(isNoticed);
            forgetConnection();
        }
    }

    /** Nothing that the broker sends on this connection arrives any more. */
    public void turnDeaf() {
        isDeaf = true;
    }

    /** Unacknowledged messages will be sent again with another topic, which violates the protocol. */
    public void changeInFlightTopics(String topic) {
        inFlight.values().stream().filter(sent -> !sent.isReleased).forEach(sent -> {
            Published old = sent.message;
            sent.message = new Published(topic, old.text(), old.qos(), old.retain(), old.size());
        });
    }

    /** Subscribes now, or when it is connected, and again whenever its session is not present. */
    public void subscribe(String filter, QoS qos) {
        subscriptions.add(filter, qos);
        requestSubscriptions();
    }

    /** Unsubscribes, and repeats that on its next connection if there is no answer. Only while it {@link #isQuiet}. */
    public void unsubscribe(String filter) {
        subscriptions.remove(filter);
        requestSubscriptions();
    }

    private void requestSubscriptions() {
        if (isConnected()) {
            subscriptions.nextRequest().ifPresent(this::write);
        }
    }

    /** Publishes a small message when it is connected and its window has room. */
    public void publish(String topic, String text, QoS qos) {
        publish(new Published(topic, text, qos, false, 0));
    }

    /** The same for any message. */
    public void publish(Published message) {
        backlog.add(message);
        pump();
    }

    private void pump() {
        while (isConnected() && !backlog.isEmpty() && inFlight.size() < publishWindow) {
            Outgoing next = new Outgoing(new Publication(this, backlog.remove(), now()));
            publications.add(next.publication);
            if (next.message.qos() == QoS.AT_MOST_ONCE) {
                transmit(0, next, false);
                continue;
            }
            do {
                lastPacketId = lastPacketId % Math.max(PACKET_IDS, publishWindow) + 1;
            } while (inFlight.containsKey(lastPacketId));
            inFlight.put(lastPacketId, next);
            transmit(lastPacketId, next, false);
        }
    }

    private void transmit(int packetId, Outgoing outgoing, boolean dup) {
        Published message = outgoing.message;
        Publish packet = new Publish(
                message.topic(),
                Arrays.copyOf(message.text().getBytes(StandardCharsets.UTF_8), message.length()),
                message.qos(),
                message.retain(),
                dup,
                packetId,
                message.expirySeconds() == MessageProperties.NO_EXPIRY
                        ? MessageProperties.NONE
                        : MessageProperties.NONE.withExpiry(message.expirySeconds()));
        SimNode node = cluster.node(visit().node);
        write(packet, () -> outgoing.publication.onRead(now(), isMqtt5() && mayRefuse(node, message)));
    }

    private static boolean mayRefuse(SimNode node, Published message) {
        NodeJournal journal = node.broker().nodeDelivery().journal();
        boolean isStored = message.retain() || !message.topic().equals(message.deliveredTopic());
        boolean isInReserve = journal.usage().isInReserve()
                || journal.clusterCapacity().nodes().keySet().stream()
                        .anyMatch(journal.clusterCapacity()::isPeerInReserve);
        return node.isStorageFull()
                || (isStored && isInReserve)
                || node.broker()
                                .nodeDelivery()
                                .on(node.process().current())
                                .rejection(message.deliveredTopic(), isStored)
                        != null;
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
        write(packet, () -> {});
    }

    private void write(MqttPacket packet, Runnable whenRead) {
        note(" -> ", packet);
        lastWriteMillis = now();
        connection.write(packet, whenRead);
    }

    private void keepAlive(Visit of) {
        if (keepAliveSeconds > 0 && connection != null && visit() == of) {
            if (now() - lastWriteMillis >= keepAliveMillis()) {
                write(PingReq.INSTANCE);
            }
            cluster.scheduler().afterMillis(lastWriteMillis + keepAliveMillis() - now(), () -> keepAlive(of));
        }
    }

    private void note(String direction, MqttPacket packet) {
        if (cluster.isNarrated()) {
            String what = switch (packet) {
                case Publish publish ->
                    "PUBLISH %d q%d %s '%s'"
                            .formatted(
                                    publish.packetId(),
                                    publish.qos().value(),
                                    publish.topic(),
                                    text(publish.payload()));
                case Connect _ -> "CONNECT " + (visits.size() - 1);
                default -> packet.toString();
            };
            cluster.note(id + direction + "node" + visit().node + " " + what);
        }
    }

    // ---- what the broker does

    void onClosed(SimConnection closed) {
        if (closed == connection) {
            cluster.note(id + " is disconnected by node" + visit().node);
            forgetConnection();
        }
    }

    /** Sends a SUBSCRIBE or UNSUBSCRIBE without waiting for earlier ones. It is no part of the {@link #subscriptionHistory}. */
    public void pipeline(MqttPacket request) {
        write(request, () -> {});
    }

    /** The packet identifiers of all SUBACKs. */
    public List<Integer> subAcks() {
        return subAcks;
    }

    void onPacket(SimConnection from, MqttPacket packet, long delayMillis) {
        if (from != connection || isDeaf) {
            return;
        }
        note(" <- ", packet);
        cluster.scheduler()
                .trace(id.hashCode() * 31L + packet.getClass().getSimpleName().hashCode());
        switch (packet) {
            case ConnAck connAck -> onConnAck(connAck);
            case Publish publish -> onPublish(publish, delayMillis);
            case SubAck ack -> {
                subAcks.add(ack.packetId());
                onSubscriptionAnswer(ack.reasons(), subscriptions::onSubAck);
            }
            case UnsubAck ack -> onSubscriptionAnswer(ack.reasons(), subscriptions::onUnsubAck);
            case PubAck ack when LinkIds.isLink(id) && !inFlight.containsKey(ack.packetId()) -> heartbeats++;
            case PubAck ack -> {
                onAnswer(expected(ack.packetId(), QoS.AT_LEAST_ONCE).publication, ack.reason());
                inFlight.remove(ack.packetId());
            }
            case PubRec rec -> onPubRec(rec);
            case PubComp comp ->
                inFlight.computeIfPresent(comp.packetId(), (packetId, sent) -> sent.isReleased ? null : sent);
            case PubRel rel -> {
                unreleased.remove(rel.packetId());
                unsentPubComps.add(new PubComp(rel.packetId()));
                sendPubComps();
            }
            case Disconnect disconnect
            when BLAMING.contains(disconnect.reason()) ->
                throw new AssertionError("wrongly disconnected: " + id + " got " + disconnect);
            case Disconnect _, PingResp _, Auth _, Connect _, Subscribe _, Unsubscribe _, PingReq _ -> {}
        }
        pump();
    }

    /** After a refusal it tries again on a new connection. */
    private void onSubscriptionAnswer(List<ReasonCode> reasons, Runnable onSuccess) {
        if (reasons.stream().anyMatch(ReasonCode::isError)) {
            close();
        } else {
            onSuccess.run();
        }
    }

    private void onPubRec(PubRec rec) {
        Outgoing sent = expected(rec.packetId(), QoS.EXACTLY_ONCE);
        if (!sent.isReleased) {
            onAnswer(sent.publication, rec.reason());
            if (sent.publication.isRefused()) {
                inFlight.remove(rec.packetId());
                return;
            }
            sent.isReleased = true;
            if (sent.publication.isRetransmitted()) {
                onRepeatAcknowledged.run();
            }
        }
        write(new PubRel(rec.packetId()));
    }

    /** Only a broker at a limit may refuse a message. */
    private void onAnswer(Publication publication, ReasonCode reason) {
        if (!reason.isError()) {
            publication.onAcknowledged(visit().node, now());
            onAcknowledged.accept(publication);
        } else if (isMqtt5() && reason == ReasonCode.QUOTA_EXCEEDED) {
            publication.onRefused();
            cluster.coverage().add(Coverage.REFUSAL);
        } else {
            throw new AssertionError("protocol: a message of " + id + " was refused with " + reason);
        }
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
        visit().connAckMillis = now();
        if (connAck.reason() != ReasonCode.SUCCESS) {
            close();
            return;
        }
        visit().isAccepted = true;
        retransmissions.onConnected();
        keepAlive(visit());
        noteStorage();
        visit().isSessionPresent = connAck.sessionPresent();
        if (!connAck.sessionPresent()) {
            unreleased.clear();
            inFlight.clear();
            subscriptions.onSessionGone();
        } else if (!isDurable() && mayHaveAnotherSession()) {
            subscriptions.onSessionUncertain();
        }
        visit().session = session();
        requestSubscriptions();
        inFlight.forEach((packetId, sent) -> {
            if (sent.isReleased) {
                write(new PubRel(packetId));
            } else {
                sent.publication.onRetransmitted();
                transmit(packetId, sent, true);
            }
        });
    }

    /** Whether the session may have expired, and a CONNECT without an answer may have begun a new one. */
    private boolean mayHaveAnotherSession() {
        if (visits.size() < 2) {
            return false;
        }
        Visit previous = visits.get(visits.size() - 2);
        return !previous.isAccepted
                || (now() - previous.endMillis() >= sessionExpiryMillis()
                        && visits.stream()
                                .anyMatch(each -> each.reason == null && each.brokerEndMillis > previous.endMillis()));
    }

    private void onPublish(Publish publish, long delayMillis) {
        int packetId = publish.packetId();
        if (packetId == 0 != (publish.qos() == QoS.AT_MOST_ONCE) || !visit().isAccepted) {
            throw new AssertionError(
                    "protocol: " + id + " got a PUBLISH before CONNACK or with a wrong packet identifier");
        }
        String text = text(publish.payload());
        cluster.scheduler().trace(text.hashCode() * 31L + packetId);
        if (packetId != 0) {
            retransmissions.onPublish(packetId, text, publish.dup());
            if (!isMqtt5() && delayMillis > retryInterval.toMillis()) {
                cluster.coverage().add(Coverage.SLOW_DELIVERY);
            }
        }
        if (publish.qos() != QoS.EXACTLY_ONCE || unreleased.add(packetId)) {
            receivedTexts.add(text);
            deliveries.add(new Delivery(
                    publish.topic(),
                    text,
                    publish.qos(),
                    packetId,
                    visits.size() - 1,
                    publish.dup(),
                    publish.retain(),
                    publish.payload().length,
                    now() - delayMillis));
        }
        if (publish.qos() == QoS.EXACTLY_ONCE) {
            write(new PubRec(packetId));
        } else if (publish.qos() == QoS.AT_LEAST_ONCE) {
            onQos1.accept(publish);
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
        return isConnected()
                && subscriptions.isSettled()
                && backlog.isEmpty()
                && inFlight.isEmpty()
                && unreleased.isEmpty();
    }

    /** What keeps it from being quiet. */
    public String describe() {
        return "%s: connected %b, subscribed %b, %d unsent, in flight %s, unreleased %s"
                .formatted(
                        id,
                        isConnected(),
                        subscriptions.isSettled(),
                        backlog.size(),
                        inFlight.values().stream()
                                .map(sent -> sent.message.text())
                                .toList(),
                        unreleased);
    }

    /** Its subscriptions. */
    public List<Subscribe.Entry> subscriptions() {
        return subscriptions.wanted();
    }

    /** All subscriptions that it has ever requested. */
    public List<SubscriptionPeriod> subscriptionHistory() {
        return subscriptions.history();
    }

    /** Numbers its sessions: increases whenever the broker has started a new one, or may have. */
    public int session() {
        return subscriptions.session();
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

    /** All messages that it has sent, in order. */
    public List<Publication> publications() {
        return publications;
    }

    /** Its messages that the broker has acknowledged. */
    public List<Published> acknowledged() {
        return publications.stream()
                .filter(Publication::isAcknowledged)
                .map(Publication::message)
                .toList();
    }

    /** All its connections, in order. */
    public List<Visit> visits() {
        return visits;
    }
}
