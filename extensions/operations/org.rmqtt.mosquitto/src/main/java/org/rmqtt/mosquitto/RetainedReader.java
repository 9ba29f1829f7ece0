package org.rmqtt.mosquitto;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.netty.util.ReferenceCountUtil;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.UUID;

/** A blocking MQTT 5.0 client that reads retained messages. It publishes nothing. */
final class RetainedReader implements AutoCloseable {
    private static final int MAX_PACKET_BYTES = 268_435_455;

    /** Mosquitto drops what exceeds this window and its own queue. */
    private static final int RECEIVE_MAXIMUM = 65_535;

    interface Sink {
        void accept(MqttPublishMessage message) throws IOException;
    }

    private final EmbeddedChannel codec = new EmbeddedChannel(new MqttDecoder(MAX_PACKET_BYTES), MqttEncoder.INSTANCE);
    private final byte[] buffer = new byte[65_536];
    private final InputStream in;
    private final OutputStream out;

    /** Connects; the user name and the password may be null. */
    RetainedReader(Socket socket, String username, byte[] password) throws IOException {
        in = socket.getInputStream();
        out = new BufferedOutputStream(socket.getOutputStream());
        MqttProperties properties = new MqttProperties();
        properties.add(new MqttProperties.IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, RECEIVE_MAXIMUM));
        send(MqttMessageBuilders.connect()
                .protocolVersion(MqttVersion.MQTT_5)
                .clientId("rmqtt-import-" + UUID.randomUUID())
                .cleanSession(true)
                .keepAlive(600)
                .username(username)
                .password(password)
                .properties(properties)
                .build());
        if (!(receive() instanceof MqttConnAckMessage ack)) {
            throw new IOException("the server did not send CONNACK");
        }
        if (ack.variableHeader().connectReturnCode().byteValue() != 0) {
            throw new IOException(ack.variableHeader().connectReturnCode() + "; check --username and the password");
        }
    }

    /** Passes on the retained messages of a filter. They are complete when nothing arrives before the response to a ping. */
    void read(String filter, Sink sink) throws IOException {
        send(MqttMessageBuilders.subscribe()
                .messageId(1)
                .addSubscription(MqttQoS.EXACTLY_ONCE, filter)
                .build());
        send(MqttMessageBuilders.unsubscribe()
                .messageId(2)
                .addTopicFilter(filter)
                .build());
        for (boolean isQuiet = false; !isQuiet; ) {
            isQuiet = true;
            send(MqttMessage.PINGREQ);
            for (MqttMessage packet = receive();
                    packet.fixedHeader().messageType() != MqttMessageType.PINGRESP;
                    packet = receive()) {
                isQuiet = false;
                try {
                    handle(packet, sink);
                } finally {
                    ReferenceCountUtil.release(packet);
                }
            }
        }
    }

    private void handle(MqttMessage packet, Sink sink) throws IOException {
        MqttFixedHeader header = packet.fixedHeader();
        if (packet instanceof MqttPublishMessage message) {
            if (header.isRetain()) {
                sink.accept(message);
            }
            if (header.qosLevel() != MqttQoS.AT_MOST_ONCE) {
                acknowledge(
                        header.qosLevel() == MqttQoS.AT_LEAST_ONCE ? MqttMessageType.PUBACK : MqttMessageType.PUBREC,
                        message.variableHeader().packetId());
            }
        } else if (header.messageType() == MqttMessageType.PUBREL) {
            acknowledge(MqttMessageType.PUBCOMP, ((MqttMessageIdVariableHeader) packet.variableHeader()).messageId());
        }
    }

    private void acknowledge(MqttMessageType type, int packetId) throws IOException {
        send(new MqttMessage(
                new MqttFixedHeader(type, false, MqttQoS.AT_MOST_ONCE, false, 0),
                MqttMessageIdVariableHeader.from(packetId)));
    }

    private void send(MqttMessage packet) throws IOException {
        codec.writeOutbound(packet);
        ByteBuf bytes = codec.readOutbound();
        try {
            bytes.readBytes(out, bytes.readableBytes());
        } finally {
            bytes.release();
        }
    }

    private MqttMessage receive() throws IOException {
        while (codec.inboundMessages().isEmpty()) {
            out.flush();
            int count = in.read(buffer);
            if (count < 0) {
                throw new IOException("the server closed the connection");
            }
            codec.writeInbound(Unpooled.copiedBuffer(buffer, 0, count));
        }
        MqttMessage packet = codec.readInbound();
        if (packet.decoderResult().isFailure()) {
            throw new IOException(
                    "invalid MQTT 5.0 packet; Mosquitto 1.6 or later is required",
                    packet.decoderResult().cause());
        }
        return packet;
    }

    @Override
    public void close() throws IOException {
        send(MqttMessage.DISCONNECT);
        out.flush();
        codec.finishAndReleaseAll();
    }
}
