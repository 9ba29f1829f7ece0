package org.rmqtt.simulator.world;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionGate;
import org.rmqtt.api.connection.ConnectionHandler;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.connection.Negotiated;
import org.rmqtt.api.connection.SendProgress;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.Unsubscribe;
import org.rmqtt.core.client.HeldPacketObserver;
import org.rmqtt.simulator.kernel.SimLoop;
import org.rmqtt.simulator.kernel.SimProcess;

/** A client's connection, as the core sees it. It carries packets, not bytes. */
final class SimConnection implements Connection, HeldPacketObserver {

    /** The size of any packet without its payload. */
    private static final int HEADER_BYTES = 16;

    private final ConnectionInfo info;
    private final SimCluster cluster;
    private final SimClient client;
    private final SimProcess process;
    private final long id;
    private final Pipe toBroker;
    private final Pipe toClient;
    private final Downlink downlink;

    /** Packets that have arrived; an empty one is the end of the stream. */
    private final Queue<Optional<Incoming>> unread = new ArrayDeque<>();

    /** A packet that the broker has held counts as read again when it is processed. */
    private final IdentityHashMap<MqttPacket, Runnable> delivered = new IdentityHashMap<>();

    private Runnable onDisconnected = () -> {};
    private SimLoop loop;
    private ConnectionHandler handler;
    private long lastReadNanos;
    private boolean isPaused;
    private boolean isMoving;

    /** From the CONNACK until the DISCONNECT. */
    private boolean isEstablished;

    private boolean isClosed;
    private Runnable onAnswered = () -> {};
    private Runnable onEnded = () -> {};

    private record Incoming(MqttPacket packet, Runnable whenRead) {}

    SimConnection(SimCluster cluster, SimClient client, SimProcess process, SimLoop loop) {
        this.info = listener(client);
        this.lastReadNanos = process.nanoTime();
        this.cluster = cluster;
        this.client = client;
        this.process = process;
        this.loop = loop;
        this.id = cluster.nextConnectionId();
        this.toBroker = new Pipe(cluster.scheduler(), client::latency, () -> true);
        this.toClient = new Pipe(cluster.scheduler(), client::latency, () -> true);
        this.downlink = new Downlink(cluster.scheduler(), client::pace, () -> {
            cluster.coverage().add(Coverage.UNWRITABLE);
            this.loop.input(this::onWritable);
        });
    }

    private void onWritable() {
        if (!isClosed && isWritable()) {
            handler.onWritable();
        }
    }

    private void sendEndOfStream() {
        downlink.send(0, false, delayMillis -> toClient.send(() -> client.onClosed(this)));
    }

    private static ConnectionInfo listener(SimClient client) {
        return new ConnectionInfo(
                "tcp.simulated",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1883),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                null,
                new ConnectionPolicy(
                        new ConnectionPolicy.Access(true, ConnectionPolicy.CertificateName.NONE, false, true),
                        ConnectionPolicy.DEFAULT.keepAlive(),
                        new ConnectionPolicy.Delivery(
                                client.maxInflight(),
                                client.maxQueued(),
                                0,
                                Duration.ofSeconds(1),
                                client.retryInterval()),
                        ConnectionPolicy.DEFAULT.limits(),
                        client.listenerExpiry()));
    }

    void open(ConnectionGate gate) {
        loop.input(() -> handler = gate.open(this));
    }

    SimProcess process() {
        return process;
    }

    // ---- the client's side

    /** Sets what runs when the broker sends the CONNACK. */
    void whenAnswered(Runnable action) {
        onAnswered = action;
    }

    /** Sets what runs when the broker closes the connection, or sees its end. */
    void whenEnded(Runnable action) {
        onEnded = action;
    }

    void write(MqttPacket packet, Runnable whenRead) {
        arrive(Optional.of(new Incoming(packet, whenRead)));
    }

    /** The client closes its socket; what it has written arrives first. */
    void shutDown() {
        arrive(Optional.empty());
    }

    /** The path breaks: what is in flight is lost in both directions. {@code isNoticed} if the broker gets a reset. */
    void breakPath(boolean isNoticed) {
        toBroker.close();
        toClient.close();
        if (isNoticed) {
            unread.add(Optional.empty());
            loop.input(this::read);
        }
    }

    private void arrive(Optional<Incoming> packet) {
        toBroker.send(() -> {
            unread.add(packet);
            watch(packet.map(Incoming::packet));
            loop.input(this::read);
        });
    }

    /** Reports input that must count during backpressure, if the socket stays paused. */
    private void watch(Optional<MqttPacket> input) {
        MqttPacket packet = input.orElse(null);
        boolean isRequest = packet instanceof Publish || packet instanceof Subscribe || packet instanceof Unsubscribe;
        if (isPaused && isEstablished && !isRequest && isWritable()) {
            long from = cluster.scheduler().millis();
            long readNanos = lastReadNanos;
            String what = Objects.toString(packet, "the close");
            cluster.scheduler().afterMillis(UnreadInput.PERIOD_MILLIS, () -> {
                if (lastReadNanos == readNanos && !isClosed && process.isRunning() && isWritable()) {
                    cluster.unreadInputs()
                            .add(new UnreadInput(
                                    client.id(), what, from, cluster.scheduler().millis()));
                }
            });
        }
    }

    private void read() {
        while (loop.isInside() && !isPaused && !isMoving && !isClosed && !unread.isEmpty()) {
            lastReadNanos = process.nanoTime();
            handler.onReceived(0);
            if (isPaused) {
                return;
            }
            Optional<Incoming> next = unread.remove();
            if (next.isPresent()) {
                deliver(next.get());
            } else {
                isClosed = true;
                onEnded.run();
                handler.onClosed(null);
            }
        }
    }

    private void deliver(Incoming incoming) {
        if (incoming.packet() instanceof Disconnect) {
            // it may wait for held packets, and is only proposed when the broker closes the connection
            onDisconnected = incoming.whenRead();
            isEstablished = false;
        } else {
            incoming.whenRead().run();
            delivered.put(incoming.packet(), incoming.whenRead());
        }
        handler.onPacket(incoming.packet());
    }

    @Override
    public void onDequeued(MqttPacket packet) {
        Objects.requireNonNull(delivered.remove(packet)).run();
    }

    @Override
    public void onDetached() {
        onEnded.run();
    }

    void brokerDied(boolean isNoticed) {
        if (isNoticed) {
            sendEndOfStream();
        } else {
            toClient.close();
        }
    }

    // ---- the broker's side

    @Override
    public long id() {
        return id;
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
        // nothing is encoded here
    }

    @Override
    public void send(MqttPacket packet) {
        assert loop.isInside();
        if (!isClosed) {
            if (packet instanceof ConnAck) {
                isEstablished = true;
                onAnswered.run();
            }
            downlink.send(
                    HEADER_BYTES + (packet instanceof Publish publish ? publish.payload().length : 0),
                    packet instanceof Publish publish && publish.packetId() != 0,
                    delayMillis -> toClient.send(() -> client.onPacket(this, packet, delayMillis)));
        }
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
        send(new Publish(message.topic(), message.payload(), qos, retain, dup, packetId, message.properties()));
        return true;
    }

    @Override
    public boolean isWritable() {
        return downlink.isWritable();
    }

    @Override
    public long pendingBytes() {
        return sendProgress().pendingBytes();
    }

    @Override
    public SendProgress sendProgress() {
        return downlink.progress();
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
    public boolean isAbandoned() {
        return isClosed || Optional.empty().equals(unread.peek());
    }

    @Override
    public long lastReadNanos() {
        return lastReadNanos;
    }

    @Override
    public void close(MqttPacket last) {
        if (!isClosed) {
            Optional.ofNullable(last).ifPresent(this::send);
            onDisconnected.run();
            isClosed = true;
            onEnded.run();
            sendEndOfStream();
            loop.execute(() -> handler.onClosed(null));
        }
    }

    @Override
    public void moveTo(SessionLoop target, Runnable then) {
        isMoving = true;
        loop.execute(() -> {
            loop = (SimLoop) target;
            target.execute(() -> {
                isMoving = false;
                then.run();
                loop.execute(this::read);
            });
        });
    }
}
