package org.rmqtt.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;

/**
 * Reads the ClientHello from a client's first TLS records, and then passes all input on. The TLS engine rejects what is malformed.
 * Confined to the channel's loop.
 */
final class ClientHelloReader extends ByteToMessageDecoder {
    private static final int HANDSHAKE = 22;
    private static final int CLIENT_HELLO = 1;
    private static final int RECORD_HEADER_BYTES = 5;
    private static final int MESSAGE_HEADER_BYTES = 4;

    /** Of all records together: as much as a single one can have. */
    private static final int MAX_INPUT_BYTES = RECORD_HEADER_BYTES + (16 << 10);

    private final Consumer<ClientHello> next;

    /** The content of the records so far, on the heap. */
    private final ByteBuf message = Unpooled.buffer(0);

    /** The size of those records, which remain unread in the input. */
    private int scannedBytes;

    /** {@code next} gets {@link ClientHello#EMPTY} for any other input, and adds the TLS handler after this one. */
    ClientHelloReader(Consumer<ClientHello> next) {
        this.next = next;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        ClientHello hello = scan(in);
        if (hello != null) {
            next.accept(hello);
            ctx.pipeline().remove(this);
        }
    }

    /** Null if more input is needed. */
    private @Nullable ClientHello scan(ByteBuf in) {
        while (in.isReadable(scannedBytes + RECORD_HEADER_BYTES)) {
            int start = in.readerIndex() + scannedBytes;
            int length = in.getUnsignedShort(start + 3);
            int end = scannedBytes + RECORD_HEADER_BYTES + length;
            if (in.getByte(start) != HANDSHAKE || in.getByte(start + 1) != 3 || length == 0 || end > MAX_INPUT_BYTES) {
                return ClientHello.EMPTY;
            } else if (!in.isReadable(end)) {
                return null;
            }
            message.writeBytes(in, start + RECORD_HEADER_BYTES, length);
            scannedBytes = end;
            if (message.isReadable(MESSAGE_HEADER_BYTES)) {
                int size = MESSAGE_HEADER_BYTES + message.getUnsignedMedium(1);
                if (message.getByte(0) != CLIENT_HELLO || size > MAX_INPUT_BYTES) {
                    return ClientHello.EMPTY;
                } else if (message.isReadable(size)) {
                    return ClientHello.parse(ByteBufUtil.getBytes(message, 0, size));
                }
            }
        }
        return null;
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        message.release();
    }
}
