package org.rmqtt.transport.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.rmqtt.transport.codec.wire.FixedHeader;

/**
 * Puts each MQTT packet into a binary frame of its own. The borders of frames mean nothing [MQTT5-6.0.0-2], but there are
 * clients that look at the first packet of a frame only until the next one arrives.
 *
 * <p>The frames stay in as few buffers as the packets were, so that they are written at once. Confined to the channel's
 * loop.
 */
final class PacketFrames {
    private static final int FINAL_BINARY = 0x82;
    private static final int TWO_BYTE_LENGTH = 126;
    private static final int EIGHT_BYTE_LENGTH = 127;

    /** What is missing of the last packet; its frame has begun. */
    private int rest;

    /** Whether a frame of another kind may come now: not inside the frame of a packet. */
    boolean isBetweenPackets() {
        return rest == 0;
    }

    /**
     * Frames what is written of a stream of packets. The header of a packet is never torn apart, but its payload may follow
     * in buffers of its own.
     *
     * @param packets taken over
     * @return the frames, to be released by the caller
     */
    ByteBuf frame(ByteBufAllocator allocator, ByteBuf packets) {
        if (rest >= packets.readableBytes()) {
            rest -= packets.readableBytes();
            return packets;
        }
        try {
            ByteBuf frames = allocator.directBuffer(packets.readableBytes() + headers(packets));
            frames.writeBytes(packets, rest);
            while (packets.isReadable()) {
                int size = FixedHeader.packetSize(packets, packets.readerIndex());
                writeHeader(frames, size);
                int present = Math.min(size, packets.readableBytes());
                frames.writeBytes(packets, present);
                rest = size - present;
            }
            return frames;
        } finally {
            packets.release();
        }
    }

    /** The size of all the headers that {@link #frame} will write. */
    private int headers(ByteBuf packets) {
        int sum = 0;
        int at = packets.readerIndex() + rest;
        while (at < packets.writerIndex()) {
            int size = FixedHeader.packetSize(packets, at);
            sum += headerSize(size);
            at += size;
        }
        return sum;
    }

    private static int headerSize(int size) {
        if (size < TWO_BYTE_LENGTH) {
            return 2;
        }
        return size <= 0xFFFF ? 4 : 10;
    }

    /** The header of an unmasked frame, RFC 6455 section 5.2. */
    private static void writeHeader(ByteBuf frames, int size) {
        frames.writeByte(FINAL_BINARY);
        if (size < TWO_BYTE_LENGTH) {
            frames.writeByte(size);
        } else if (size <= 0xFFFF) {
            frames.writeByte(TWO_BYTE_LENGTH);
            frames.writeShort(size);
        } else {
            frames.writeByte(EIGHT_BYTE_LENGTH);
            frames.writeLong(size);
        }
    }
}
