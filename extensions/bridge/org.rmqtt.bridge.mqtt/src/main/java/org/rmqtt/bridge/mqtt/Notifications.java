package org.rmqtt.bridge.mqtt;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.util.concurrent.CompletableFuture;
import org.rmqtt.bridge.Site;

/** Mosquitto's bridge notifications: a retained 1 or 0 on {@code notification_topic}, on both brokers. */
final class Notifications {
    /** Subscriptions use the highest identifiers, and QoS 2 the lowest. No other message is sent until this one is acknowledged. */
    private static final int PACKET_ID = 0x8000;

    private static final byte UP = '1';
    private static final byte DOWN = '0';

    private final Site site;
    private final String topic;
    private final boolean isRemote;

    /** Confined to the bridge's thread. */
    private byte localState;

    // confined to the loop of the connection
    private CompletableFuture<Void> acknowledged = CompletableFuture.completedFuture(null);
    private MqttQoS qos = MqttQoS.AT_LEAST_ONCE;
    private boolean retains;

    Notifications(Site site) {
        this.site = site;
        topic = site.isTest() ? "" : site.settings().text("notification_topic");
        isRemote = !topic.isEmpty() && !site.settings().flag("notifications_local_only");
    }

    void publishLocally(boolean isUp) {
        byte state = isUp ? UP : DOWN;
        if (!topic.isEmpty() && state != localState) {
            localState = state;
            site.publishState(topic, new byte[] {state});
        }
    }

    /** Sets the will, which a configured {@code last_will} replaces. */
    void addWill(MqttMessageBuilders.ConnectBuilder connect) {
        if (isRemote) {
            connect.willFlag(true)
                    .willTopic(topic)
                    .willMessage(new byte[] {DOWN})
                    .willQoS(MqttQoS.valueOf(Math.min(1, site.settings().number("max_qos"))))
                    .willRetain(site.settings().flag("outgoing_retain"));
        }
    }

    /** Takes the properties of the CONNACK; completes when the server has the notification. */
    CompletableFuture<Void> connected(Channel channel, MqttProperties server) {
        long maxQos =
                Math.min(site.settings().number("max_qos"), Packets.number(server, MqttProperties.MAXIMUM_QOS, 1));
        qos = maxQos == 0 ? MqttQoS.AT_MOST_ONCE : MqttQoS.AT_LEAST_ONCE;
        retains = site.settings().flag("outgoing_retain")
                && Packets.number(server, MqttProperties.RETAIN_AVAILABLE, 1) == 1;
        send(channel, UP);
        return acknowledged;
    }

    /** Call it before DISCONNECT, which discards the will. */
    void disconnecting(Channel channel) {
        send(channel, DOWN);
    }

    private void send(Channel channel, byte state) {
        if (isRemote) {
            acknowledged =
                    qos == MqttQoS.AT_MOST_ONCE ? CompletableFuture.completedFuture(null) : new CompletableFuture<>();
            // a failed write ends the connection
            var unused = channel.writeAndFlush(
                    MqttMessageBuilders.publish()
                            .topicName(topic)
                            .qos(qos)
                            .retained(retains)
                            .messageId(PACKET_ID)
                            .payload(Unpooled.wrappedBuffer(new byte[] {state}))
                            .build(),
                    channel.voidPromise());
        }
    }

    /** Returns whether a PUBACK is that of a notification. */
    boolean takePubAck(int packetId) {
        return packetId == PACKET_ID && acknowledged.complete(null);
    }
}
