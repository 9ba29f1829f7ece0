package org.rmqtt.transport.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.function.ObjIntConsumer;

/** What has come on one stream, cut where packets end, since those of all streams go into one decoder. Confined to one thread. */
final class StreamInput {
    /** A larger packet is not gathered here but passed on as it comes, and the other streams wait. */
    static final int LARGE = 16 << 10;

    private static final int MOST_LENGTH_BYTES = 4;

    private ByteBuf buffer = Unpooled.EMPTY_BUFFER;

    /** What is missing of a large packet. */
    private int missing;

    /** Takes over bytes. */
    void add(ByteBuf bytes) {
        buffer = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(bytes.alloc(), buffer, bytes);
    }

    /** Gives away all that can go, if anything, with the number of packets that begin in it. */
    void cut(ObjIntConsumer<ByteBuf> taker) {
        long end = (long) buffer.readerIndex() + missing;
        int packets = 0;
        while (end < buffer.writerIndex()) {
            int size = sizeAt((int) end);
            if (size == 0 || size <= LARGE && end + size > buffer.writerIndex()) {
                break;
            }
            end += size;
            packets++;
        }
        missing = (int) Math.max(0, end - buffer.writerIndex());
        int cut = (int) (end - missing);
        if (cut > buffer.readerIndex()) {
            ByteBuf given = buffer;
            buffer = cut == given.writerIndex() ? Unpooled.EMPTY_BUFFER : given.copy(cut, given.writerIndex() - cut);
            taker.accept(given.writerIndex(cut), packets);
        }
    }

    /** The size of a packet; 0 if that is not known yet. A length that is too long is left to the decoder to refuse. */
    private int sizeAt(int start) {
        int length = 0;
        for (int i = 0; start + 1 + i < buffer.writerIndex(); i++) {
            byte next = buffer.getByte(start + 1 + i);
            length |= (next & 0x7F) << 7 * i;
            if (next >= 0 || i + 1 == MOST_LENGTH_BYTES) {
                return 2 + i + (next >= 0 ? length : 0);
            }
        }
        return 0;
    }

    /** Whether a part of a packet has been given away. */
    boolean isAmidPacket() {
        return missing > 0;
    }

    void release() {
        buffer.release();
        buffer = Unpooled.EMPTY_BUFFER;
    }
}
