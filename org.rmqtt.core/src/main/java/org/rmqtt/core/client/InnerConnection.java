package org.rmqtt.core.client;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.connection.Negotiated;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.Property;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.core.session.Session;

/**
 * A connection without a socket, by which a plug-in is a client: so it has a session like any other, which is kept, copied
 * and moved by the same code. Confined to its loop but for what says otherwise.
 */
public abstract class InnerConnection implements Connection {
    /** Far above those of transports. */
    private static final AtomicLong IDS = new AtomicLong(1L << 62);

    private static final InetSocketAddress NOWHERE = new InetSocketAddress("0.0.0.0", 0);

    private final long id = IDS.incrementAndGet();
    private final ConnectionInfo info;
    private volatile SessionLoop loop;
    private volatile boolean isConnected;
    private volatile boolean isClosed;
    private ClientConnection client;
    /** Whether it disconnects as soon as CONNACK has come. */
    private boolean isLeaving;

    /** One that is not connected yet. */
    protected InnerConnection(SessionLoop loop, int window, int maxQueue) {
        this.loop = loop;
        ConnectionPolicy usual = ConnectionPolicy.DEFAULT;
        info = new ConnectionInfo(
                ConnectionInfo.INNER,
                NOWHERE,
                NOWHERE,
                null,
                new ConnectionPolicy(
                        usual.access(),
                        usual.keepAlive(),
                        new ConnectionPolicy.Delivery(window, maxQueue, 0, Duration.ZERO, Duration.ZERO),
                        usual.limits(),
                        new ConnectionPolicy.Expiry(Duration.ZERO, Duration.ZERO, Duration.ZERO)));
    }

    /** Any thread. */
    protected final void connect(LoopContexts gate, Connect connect) {
        onLoop(() -> {
            client = new ClientConnection(this, gate);
            client.onPacket(connect);
        });
    }

    /** Any thread. */
    protected final void disconnect() {
        onLoop(() -> {
            isLeaving = true;
            say(new Disconnect(ReasonCode.SUCCESS));
        });
    }

    /** Runs a task on the loop that has the connection then; any thread. */
    protected final void onLoop(Runnable task) {
        loop.execute(() -> {
            if (loop.isInside()) {
                task.run();
            } else {
                onLoop(task);
            }
        });
    }

    /** The properties that say how long the session is to outlive the connection. */
    protected static PropertySet expiry(long seconds) {
        return PropertySet.builder()
                .set(Property.SESSION_EXPIRY_INTERVAL, seconds)
                .build();
    }

    /** Says something to the broker, if it listens. */
    protected final void say(MqttPacket packet) {
        if (isConnected) {
            client.onPacket(packet);
        }
    }

    /** Publishes a message with the origin that it has. */
    protected final void say(Message message, int packetId, long delaySeconds) {
        client.publishes().onInner(message, packetId, delaySeconds);
    }

    /** The same with the number that it has. */
    protected final void sayNumbered(Message message, int packetId, long delaySeconds) {
        client.publishes().onInner(message, message.number(), packetId, delaySeconds);
    }

    /** {@link #isWritable()} may have turned true. */
    protected void goOn() {
        if (isConnected) {
            client.onWritable();
        }
    }

    /** The session, once it is connected. */
    protected final Session session() {
        return client.session();
    }

    /** Any thread. */
    public final boolean isConnected() {
        return isConnected;
    }

    /** Any thread. */
    public final boolean isClosed() {
        return isClosed;
    }

    /** CONNACK has come. */
    protected abstract void connected();

    /** The broker has answered. It is still at work, so nothing may be said in this call. */
    protected abstract void answered(MqttPacket packet);

    /** It has been refused, or is over. */
    protected abstract void closed();

    @Override
    public final void send(MqttPacket packet) {
        if (!(packet instanceof ConnAck)) {
            answered(packet);
            return;
        }
        onLoop(() -> {
            isConnected = !isClosed;
            if (isLeaving) {
                say(new Disconnect(ReasonCode.SUCCESS));
            } else if (isConnected) {
                connected();
            }
        });
    }

    @Override
    public final void close(MqttPacket last) {
        if (!isClosed) {
            isConnected = false;
            isClosed = true;
            onLoop(() -> {
                client.onClosed(null);
                closed();
            });
        }
    }

    @Override
    public final void moveTo(SessionLoop target, Runnable then) {
        loop = target;
        target.execute(then);
    }

    @Override
    public final long id() {
        return id;
    }

    @Override
    public final ConnectionInfo info() {
        return info;
    }

    @Override
    public final SessionLoop loop() {
        return loop;
    }

    @Override
    public final void negotiated(Negotiated parameters) {}

    @Override
    public final long pendingBytes() {
        return 0;
    }

    @Override
    public final long lastReadNanos() {
        // it has no Keep Alive
        return 0;
    }
}
