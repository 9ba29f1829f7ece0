package org.rmqtt.transport.codec.wire;

import io.netty.buffer.ByteBuf;

/** Finds the packet boundaries in the broker's own output, whose headers are complete and valid. Stateless. */
public final class FixedHeader {
    private FixedHeader() {}

    /** The size of a packet with its fixed header, MQTT 5.0 section 2.1. */
    public static int packetSize(ByteBuf packets, int start) {
        int length = 0;
        int at = start + 1;
        int shift = 0;
        int digit;
        do {
            digit = packets.getByte(at++);
            length |= (digit & 0x7F) << shift;
            shift += 7;
        } while (digit < 0);
        return at - start + length;
    }
}
