package org.rmqtt.core.cluster;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.connection.Negotiated;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PropertySet;

/** A connected client with a clean session that sends nothing. It shows whether the node reads from its clients. */
final class IdleClient implements Connection {
    private final TestNode node;
    private boolean isConnected;
    private boolean isPaused;

    /** Returns when it is connected. */
    IdleClient(TestNode node) {
        this.node = node;
        node.run(() -> node.broker
                .gate()
                .open(this)
                .onPacket(new Connect(MqttVersion.V3_1_1, "idle", true, 0, null, null, null, PropertySet.NONE)));
        TestScheduler.poll(node.scheduler, "the client is connected", () -> isConnected && !isPaused);
    }

    boolean isRead() {
        return !isPaused;
    }

    @Override
    public long id() {
        return Long.MAX_VALUE;
    }

    @Override
    public ConnectionInfo info() {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1883);
        ConnectionPolicy policy = new ConnectionPolicy(
                new ConnectionPolicy.Access(true, ConnectionPolicy.CertificateName.NONE, false, true),
                ConnectionPolicy.DEFAULT.keepAlive(),
                ConnectionPolicy.DEFAULT.delivery(),
                ConnectionPolicy.DEFAULT.limits(),
                ConnectionPolicy.DEFAULT.expiry());
        return new ConnectionInfo("tcp.test", address, address, null, policy);
    }

    @Override
    public SessionLoop loop() {
        return node.loop();
    }

    @Override
    public void negotiated(Negotiated parameters) {
        // nothing is encoded
    }

    @Override
    public void send(MqttPacket packet) {
        isConnected |= packet instanceof ConnAck connAck && connAck.reason() == ReasonCode.SUCCESS;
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
        throw new AssertionError("the client has no subscription");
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
        isPaused = true;
    }

    @Override
    public void resumeReading() {
        isPaused = false;
    }

    @Override
    public long lastReadNanos() {
        return node.process.nanoTime();
    }

    @Override
    public void close(MqttPacket last) {
        throw new AssertionError("the client was disconnected: " + last);
    }

    @Override
    public void moveTo(SessionLoop target, Runnable then) {
        throw new AssertionError("the node has one loop");
    }
}
