package org.rmqtt.bench.load;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Encodes MQTT 3.1.1 packets into arrays, so that a flood can be encoded once and sent many times. */
public final class Packets {
    public static final int CONNACK = 2;
    public static final int PUBLISH = 3;
    public static final int PUBACK = 4;
    public static final int SUBACK = 9;
    public static final int UNSUBACK = 11;
    public static final int PINGRESP = 13;

    // The flags of PUBLISH.
    public static final int QOS_0 = 0;
    public static final int RETAIN = 1;
    public static final int QOS_1 = 2;

    public static final int MAX_PACKET_ID = 65_535;

    private static final int CLEAN_SESSION = 0x02;
    private static final int WILL_WITH_QOS_1 = 0x0C;
    private static final int USER_AND_PASSWORD = 0xC0;

    private Packets() {}

    public static byte[] connect(String clientId) {
        return connectWith(CLEAN_SESSION, clientId);
    }

    public static byte[] connectPersistent(String clientId) {
        return connectWith(0, clientId);
    }

    public static byte[] connectWithWill(String clientId, String topic) {
        return connectWith(CLEAN_SESSION | WILL_WITH_QOS_1, clientId, topic, "offline");
    }

    public static byte[] login(String clientId, String user, String password) {
        return connectWith(CLEAN_SESSION | USER_AND_PASSWORD, clientId, user, password);
    }

    private static byte[] connectWith(int flags, String... fields) {
        ByteBuf body =
                string(Unpooled.buffer(), "MQTT").writeByte(4).writeByte(flags).writeShort(0);
        for (String field : fields) {
            string(body, field);
        }
        return packet(0x10, body);
    }

    public static byte[] subscribe(int packetId, int qos, List<String> filters) {
        ByteBuf body = Unpooled.buffer().writeShort(packetId);
        filters.forEach(filter -> string(body, filter).writeByte(qos));
        return packet(0x82, body);
    }

    public static byte[] unsubscribe(int packetId, String filter) {
        return packet(0xA2, string(Unpooled.buffer().writeShort(packetId), filter));
    }

    public static byte[] publish(int packetId, int flags, String topic, byte[] payload) {
        ByteBuf body = string(Unpooled.buffer(), topic);
        if ((flags & QOS_1) != 0) {
            body.writeShort(packetId);
        }
        return packet(0x30 | flags, body.writeBytes(payload));
    }

    public static byte[] ping() {
        return new byte[] {(byte) 0xC0, 0};
    }

    public static byte[] disconnect() {
        return new byte[] {(byte) 0xE0, 0};
    }

    /** Concatenates the packets with the identifiers 1 to {@code count}. */
    public static byte[] series(int count, IntFunction<byte[]> packet) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        IntStream.rangeClosed(1, count).mapToObj(packet).forEach(out::writeBytes);
        return out.toByteArray();
    }

    private static ByteBuf string(ByteBuf out, String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        return out.writeShort(bytes.length).writeBytes(bytes);
    }

    private static byte[] packet(int header, ByteBuf body) {
        int length = body.readableBytes();
        ByteBuf out = Unpooled.buffer(length + 5).writeByte(header);
        for (; length > 0x7F; length >>>= 7) {
            out.writeByte(length | 0x80);
        }
        return ByteBufUtil.getBytes(out.writeByte(length).writeBytes(body));
    }
}
