package org.rmqtt.bridge.mqtt;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.util.concurrent.CompletableFuture;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.bridge.Site;

/** Mosquitto's bridge notifications: a retained 1 or 0 on {@code notification_topic}, on both brokers. */
final class Notifications {
    /** Subscriptions use the highest identifiers, and QoS 2 the lowest. No other message uses this one. */
    static final int PACKET_ID = 0x8000;

    private static final String REMEDY = "set a notification_topic that it allows, or notifications_local_only = true";
    private static final byte UP = '1';
    private static final byte DOWN = '0';

    private final Site site;
    private final String topic;
    private final boolean isRemote;
    private volatile String warning = "";

    /** Confined to the bridge's thread. */
    private byte localState;

    // confined to the loop of the connection
    private CompletableFuture<Void> acknowledged = CompletableFuture.completedFuture(null);
    private MqttQoS qos = MqttQoS.AT_LEAST_ONCE;
    private boolean retains;

    Notifications(Site site, String clientId) {
        this.site = site;
        topic = site.isTest() ? "" : topic(site.settings(), clientId);
        isRemote = !topic.isEmpty() && !site.settings().flag("notifications_local_only");
    }

    private static String topic(Table settings, String clientId) {
        String configured = settings.text("notification_topic");
        if (!settings.has("notifications")) {
            return configured;
        }
        if (!settings.flag("notifications")) {
            return "";
        }
        return configured.isEmpty()
                ? "$SYS/broker/connection/" + clientId.replaceAll("[+#]", "_") + "/state"
                : configured;
    }

    /** Why the server does not have the state; empty if it does. Any thread. */
    String warning() {
        return warning;
    }

    /** What to add to the error of a connection that the server has closed at its start. */
    String hint() {
        return isRemote ? "; if it refuses the notification, " + REMEDY : "";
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
    boolean takePubAck(MqttPubReplyMessageVariableHeader ack) {
        if (ack.messageId() != PACKET_ID) {
            return false;
        }
        int code = ack.reasonCode() & 0xFF;
        warning = code < ReasonCode.UNSPECIFIED_ERROR.value() ? "" : refusal(Packets.words(code, ack.properties()));
        acknowledged.complete(null);
        return true;
    }

    /** A server that ignores the notification must not hold up the messages. */
    void pingAnswered() {
        if (acknowledged.complete(null)) {
            warning = refusal("no acknowledgement");
        }
    }

    private static String refusal(String reason) {
        return "cannot publish its state on the server (" + reason + "); " + REMEDY;
    }
}
