package org.rmqtt.bridge.mqtt;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleSupplier;
import org.rmqtt.api.mqtt.ReasonCode;

/**
 * An MQTT server with a persistent session. It ignores topics that contain "ignored", and acknowledges "late" ones after the next message. It rejects
 * "bad" ones, which in MQTT 3 closes the connection.
 */
final class ModelServer {
    final List<String> accepted = new ArrayList<>();
    final Map<String, Integer> retainedSizes = new HashMap<>();
    MqttConnectMessage connect;
    int publishes;
    int receiveMaximum = 0xFFFF;

    /** A token bucket that holds one second. MQTT 3 discards the excess silently. */
    double messagesPerSecond = 1e9;

    /** How many messages of 1,000 bytes follow each SUBACK. */
    int retained;

    /** How long the acknowledgement of a topic that contains "slow" takes. */
    double slowSeconds;

    private record Delayed(double dueSeconds, MqttMessage packet) {}

    private final Deque<Delayed> delayed = new ArrayDeque<>();
    private final DoubleSupplier seconds;
    private final Set<Integer> unreleased = new HashSet<>();
    private final List<MqttMessage> late = new ArrayList<>();

    /** The topics of the outgoing QoS 2 messages by packet identifier; empty after PUBREC. */
    private final Map<Integer, String> outgoing = new LinkedHashMap<>();

    private EmbeddedChannel channel;
    private double tokens;
    private double refilled = -1;

    ModelServer(DoubleSupplier seconds) {
        this.seconds = seconds;
    }

    /** Sends the delayed acknowledgements that are due. */
    void tick() {
        while (!delayed.isEmpty() && delayed.element().dueSeconds <= seconds.getAsDouble()) {
            channel.writeOutbound(delayed.remove().packet);
        }
    }

    EmbeddedChannel accept() {
        delayed.clear();
        channel = new EmbeddedChannel(
                MqttEncoder.INSTANCE, new MqttDecoder(Packets.LARGEST), new SimpleChannelInboundHandler<MqttMessage>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, MqttMessage packet) {
                        if (channel.isOpen()) {
                            serve(packet);
                        }
                    }
                });
        return channel;
    }

    void publish(String topic, int bytes) {
        channel.writeOutbound(MqttMessageBuilders.publish()
                .topicName(topic)
                .qos(MqttQoS.AT_MOST_ONCE)
                .payload(Unpooled.wrappedBuffer(new byte[bytes]))
                .build());
    }

    boolean isConnected() {
        return channel.isOpen();
    }

    /** Sends a QoS 2 message with the lowest free packet identifier. */
    void publishOnce(String topic) {
        int id = 1;
        while (outgoing.containsKey(id)) {
            id++;
        }
        outgoing.put(id, topic);
        transmit(id, false);
    }

    private void transmit(int id, boolean isDup) {
        String topic = outgoing.get(id);
        channel.writeOutbound(
                topic.isEmpty()
                        ? Packets.answer(MqttMessageType.PUBREL, id)
                        : new MqttPublishMessage(
                                new MqttFixedHeader(MqttMessageType.PUBLISH, isDup, MqttQoS.EXACTLY_ONCE, false, 0),
                                new MqttPublishVariableHeader(topic, id),
                                Unpooled.wrappedBuffer(new byte[1])));
    }

    private static int idOf(MqttMessage packet) {
        return ((MqttMessageIdVariableHeader) packet.variableHeader()).messageId();
    }

    private void serve(MqttMessage packet) {
        switch (packet.fixedHeader().messageType()) {
            case CONNECT -> connected((MqttConnectMessage) packet);
            case PUBLISH -> published((MqttPublishMessage) packet);
            case SUBSCRIBE -> subscribed((MqttSubscribeMessage) packet);
            case PINGREQ -> channel.writeOutbound(MqttMessage.PINGRESP);
            case PUBREL -> {
                int id = idOf(packet);
                unreleased.remove(id);
                channel.writeOutbound(Packets.answer(MqttMessageType.PUBCOMP, id));
            }
            case PUBREC -> {
                outgoing.put(idOf(packet), "");
                transmit(idOf(packet), false);
            }
            case PUBCOMP -> outgoing.remove(idOf(packet));
            default -> throw new AssertionError(packet);
        }
    }

    private void connected(MqttConnectMessage packet) {
        MqttProperties properties = new MqttProperties();
        Packets.put(properties, MqttProperties.RECEIVE_MAXIMUM, receiveMaximum);
        channel.writeOutbound(MqttMessageBuilders.connAck()
                .returnCode(MqttConnectReturnCode.CONNECTION_ACCEPTED)
                .sessionPresent(connect != null)
                .properties(properties)
                .build());
        connect = packet;
        outgoing.keySet().forEach(id -> transmit(id, true));
    }

    private void subscribed(MqttSubscribeMessage packet) {
        String filter = packet.payload().topicSubscriptions().get(0).topicFilter();
        if (!filter.contains("ignored")) {
            channel.writeOutbound(MqttMessageBuilders.subAck()
                    .packetId(packet.variableHeader().messageId())
                    .addGrantedQos(MqttQoS.AT_LEAST_ONCE)
                    .build());
            for (int i = 0; i < retained; i++) {
                publish(filter.replace("#", "" + i), 1000);
            }
        }
    }

    private void published(MqttPublishMessage packet) {
        String topic = packet.variableHeader().topicName();
        boolean isV5 = connect.variableHeader().version() == 5;
        publishes++;
        tokens = Math.min(messagesPerSecond, tokens + messagesPerSecond * (seconds.getAsDouble() - refilled));
        refilled = seconds.getAsDouble();
        if (topic.contains("ignored") || (tokens < 1 && !isV5)) {
            return;
        }
        if (tokens < 1) {
            answer(packet, ReasonCode.QUOTA_EXCEEDED);
        } else if (!topic.contains("bad")) {
            tokens--;
            if (packet.fixedHeader().qosLevel() != MqttQoS.EXACTLY_ONCE
                    || unreleased.add(packet.variableHeader().packetId())) {
                accepted.add(topic);
                if (packet.fixedHeader().isRetain()) {
                    retainedSizes.put(topic, packet.payload().readableBytes());
                }
            }
            answer(packet, ReasonCode.SUCCESS);
        } else if (isV5) {
            answer(packet, ReasonCode.NOT_AUTHORIZED);
        } else {
            channel.close().syncUninterruptibly();
        }
    }

    private void answer(MqttPublishMessage packet, ReasonCode code) {
        MqttQoS qos = packet.fixedHeader().qosLevel();
        if (qos == MqttQoS.AT_MOST_ONCE) {
            return;
        }
        int id = packet.variableHeader().packetId();
        MqttMessageType type = qos == MqttQoS.EXACTLY_ONCE ? MqttMessageType.PUBREC : MqttMessageType.PUBACK;
        MqttMessage answer = new MqttMessage(
                Packets.answer(type, id).fixedHeader(),
                new MqttPubReplyMessageVariableHeader(id, (byte) code.value(), MqttProperties.NO_PROPERTIES));
        if (packet.variableHeader().topicName().contains("slow")) {
            delayed.add(new Delayed(seconds.getAsDouble() + slowSeconds, answer));
            return;
        }
        late.add(0, answer);
        if (!packet.variableHeader().topicName().contains("late")) {
            channel.writeOutbound(late.toArray());
            late.clear();
        }
    }
}
