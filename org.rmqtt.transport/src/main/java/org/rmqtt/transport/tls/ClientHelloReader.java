package org.rmqtt.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Reads the maximum fragment length (RFC 6066, section 4) from a client's first TLS record, and then passes all input on. The TLS
 * engine rejects what is malformed. Confined to the channel's loop.
 */
final class ClientHelloReader extends ByteToMessageDecoder {
    private static final int HANDSHAKE = 22;
    private static final int RECORD_HEADER_BYTES = 5;
    private static final int MAX_RECORD_BYTES = 16 << 10;
    /** After the message header, the version and the random. */
    private static final int SESSION_ID_OFFSET = 4 + 2 + 32;

    private static final int MAX_FRAGMENT_LENGTH = 1;

    private final IntConsumer next;

    /** {@code next} gets the length in bytes, or 0 if the client requests none, and adds the TLS handler after this one. */
    ClientHelloReader(IntConsumer next) {
        this.next = next;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < RECORD_HEADER_BYTES) {
            return;
        }
        int start = in.readerIndex();
        int length = in.getUnsignedShort(start + 3);
        boolean isHandshake =
                in.getByte(start) == HANDSHAKE && in.getByte(start + 1) == 3 && length <= MAX_RECORD_BYTES;
        if (!isHandshake || in.readableBytes() >= RECORD_HEADER_BYTES + length) {
            next.accept(isHandshake ? maxFragmentLength(in.slice(start + RECORD_HEADER_BYTES, length)) : 0);
            ctx.pipeline().remove(this);
        }
    }

    private static int maxFragmentLength(ByteBuf hello) {
        try {
            hello.skipBytes(SESSION_ID_OFFSET);
            // the session id, cipher suites, compression methods, and the length of the extensions
            hello.skipBytes(hello.readUnsignedByte());
            hello.skipBytes(hello.readUnsignedShort());
            hello.skipBytes(hello.readUnsignedByte() + Short.BYTES);
            while (hello.isReadable()) {
                int type = hello.readUnsignedShort();
                ByteBuf value = hello.readSlice(hello.readUnsignedShort());
                if (type == MAX_FRAGMENT_LENGTH) {
                    // wolfSSL has further codes, at which the JDK would abort the handshake
                    int code = value.readByte();
                    return code >= 1 && code <= 4 ? 256 << code : 0;
                }
            }
            return 0;
        } catch (IndexOutOfBoundsException e) {
            return 0;
        }
    }
}
