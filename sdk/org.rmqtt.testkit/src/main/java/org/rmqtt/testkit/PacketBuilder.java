package org.rmqtt.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;

/** Encodes one control packet from the data types of MQTT 5.0, section 1.5. */
final class PacketBuilder {
    private final int firstByte;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();

    PacketBuilder(int type, int flags) {
        firstByte = type << 4 | flags;
    }

    PacketBuilder oneByte(int value) {
        body.write(value);
        return this;
    }

    PacketBuilder twoBytes(int value) {
        return oneByte(value >> 8).oneByte(value);
    }

    PacketBuilder noProperties() {
        return oneByte(0);
    }

    PacketBuilder string(String value) {
        byte[] bytes = value.getBytes(UTF_8);
        if (bytes.length > 0xFFFF) {
            throw new IllegalArgumentException("An MQTT string has at most 65535 bytes, not " + bytes.length);
        }
        return twoBytes(bytes.length).payload(bytes);
    }

    PacketBuilder payload(byte[] bytes) {
        body.writeBytes(bytes);
        return this;
    }

    byte[] build() {
        ByteArrayOutputStream packet = new ByteArrayOutputStream();
        packet.write(firstByte);
        int length = body.size();
        for (; length > 0x7F; length >>= 7) {
            packet.write(length & 0x7F | 0x80);
        }
        packet.write(length);
        packet.writeBytes(body.toByteArray());
        return packet.toByteArray();
    }
}
