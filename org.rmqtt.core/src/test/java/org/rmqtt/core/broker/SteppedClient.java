package org.rmqtt.core.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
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
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.Will;

/** A client of a {@link SteppedNode} with a clean session. Its socket has unlimited buffers. */
public final class SteppedClient implements Connection {
    private static final InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private static ConnectionInfo listener(int window) {
        return new ConnectionInfo(
                "tcp.test",
                ADDRESS,
                ADDRESS,
                null,
                new ConnectionPolicy(
                        new ConnectionPolicy.Access(true, ConnectionPolicy.CertificateName.NONE, false, true),
                        ConnectionPolicy.DEFAULT.keepAlive(),
                        new ConnectionPolicy.Delivery(window, 1000, 0, Duration.ofSeconds(1), Duration.ZERO),
                        ConnectionPolicy.DEFAULT.limits(),
                        ConnectionPolicy.DEFAULT.expiry()));
    }

    private final ConnectionInfo info;

    /** Each as {@code topic=payload}. */
    public final List<String> messages = new ArrayList<>();

    /** The packet identifiers of those. */
    public final List<Integer> packetIds = new ArrayList<>();

    /** The other packets after the CONNACK. */
    public final List<MqttPacket> replies = new ArrayList<>();

    /** The packet with which the broker has closed the connection, if any. */
    MqttPacket last;

    /** Runs before each message is written. */
    Runnable beforeMessage = () -> {};

    /** What its listener reports. */
    int pendingHandshakes;

    private final Queue<MqttPacket> unread = new ArrayDeque<>();
    private final SessionLoop loop;
    public final ConnectionHandler handler;
    private final SteppedNode node;
    private long lastReadNanos;
    private boolean isWritable = true;
    private boolean isPaused;
    private boolean isClosed;

    SteppedClient(SteppedNode node, String id, int loop) {
        this(node, id, loop, null);
    }

    SteppedClient(SteppedNode node, String id, int loop, Will will) {
        this(node, loop, new Connect(MqttVersion.V5, id, true, 0, null, null, will, PropertySet.NONE));
    }

    public SteppedClient(SteppedNode node, int loop, Connect connect) {
        this(node, loop);
        write(connect);
        node.runUntil(() -> !replies.isEmpty());
        replies.clear();
    }

    /** A connection that has not sent CONNECT. */
    public SteppedClient(SteppedNode node, int loop) {
        this(node, loop, 16);
    }

    /** The same, on a listener with this {@code max_inflight}. */
    public SteppedClient(SteppedNode node, int loop, int window) {
        this.info = listener(window);
        this.node = node;
        this.loop = node.all().get(loop);
        handler = node.broker.gate().open(this);
    }

    public void write(MqttPacket packet) {
        if (unread.isEmpty()) {
            loop.afterInput(this::read);
        }
        unread.add(packet);
    }

    void write(String topic, String text, boolean retain) {
        write(new Publish(topic, text.getBytes(UTF_8), QoS.AT_MOST_ONCE, retain, false, 0, MessageProperties.NONE));
    }

    SteppedClient subscribe(List<String> filters) {
        SubscriptionOptions options = SubscriptionOptions.of(QoS.AT_MOST_ONCE);
        write(new Subscribe(
                1,
                filters.stream()
                        .map(filter -> new Subscribe.Entry(filter, options))
                        .toList(),
                PropertySet.NONE));
        return this;
    }

    /** How many packets are still in its socket. */
    public int unread() {
        return unread.size();
    }

    public boolean isClosed() {
        return isClosed;
    }

    public void setWritable(boolean writable) {
        isWritable = writable;
        if (writable) {
            handler.onWritable();
        }
    }

    private void read() {
        while (!isPaused && !isClosed && !unread.isEmpty()) {
            lastReadNanos = node.nanoTime();
            handler.onPacket(unread.remove());
        }
    }

    @Override
    public long id() {
        return System.identityHashCode(this);
    }

    @Override
    public ConnectionInfo info() {
        return info;
    }

    @Override
    public SessionLoop loop() {
        return loop;
    }

    @Override
    public void negotiated(Negotiated parameters) {
        // nothing is encoded
    }

    @Override
    public void send(MqttPacket packet) {
        replies.add(packet);
    }

    @Override
    public boolean publish(
            Message message, SharedFrames shared, QoS qos, boolean retain, boolean dup, int packetId, int[] ids) {
        if (isClosed) {
            return true;
        }
        beforeMessage.run();
        packetIds.add(packetId);
        return messages.add(message.topic() + "=" + new String(message.payload(), UTF_8));
    }

    @Override
    public boolean isWritable() {
        return isWritable;
    }

    @Override
    public long pendingBytes() {
        return 0;
    }

    @Override
    public void pauseReading() {
        isPaused = true;
    }

    @Override
    public void resumeReading() {
        isPaused = false;
        loop.execute(this::read);
    }

    @Override
    public int pendingHandshakes() {
        return pendingHandshakes;
    }

    @Override
    public long lastReadNanos() {
        return lastReadNanos;
    }

    @Override
    public void close(MqttPacket packet) {
        last = packet;
        isClosed = true;
        loop.execute(() -> handler.onClosed(null));
    }

    @Override
    public void moveTo(SessionLoop target, Runnable then) {
        throw new UnsupportedOperationException("a clean session stays on the loop of its connection");
    }
}
