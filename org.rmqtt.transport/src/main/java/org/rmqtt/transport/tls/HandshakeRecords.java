package org.rmqtt.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.MessageToByteEncoder;

/**
 * Starts a new record with each unencrypted handshake message, as OpenSSL does. The JDK fills every record, and so splits messages
 * that would fit into one, which Mbed TLS 2 cannot reassemble. Confined to the channel's loop.
 */
final class HandshakeRecords extends MessageToByteEncoder<ByteBuf> {
    private static final int HANDSHAKE = 22;
    private static final int MESSAGE_HEADER_BYTES = 4;

    private final int maxFragmentLength;
    /** The start of a message whose other records follow in the same flight. */
    private ByteBuf pending = Unpooled.EMPTY_BUFFER;

    HandshakeRecords(int maxFragmentLength) {
        super(ByteBuf.class);
        this.maxFragmentLength = maxFragmentLength;
    }

    @Override
    protected void encode(ChannelHandlerContext ctx, ByteBuf records, ByteBuf out) {
        while (records.isReadable() && records.getByte(records.readerIndex()) == HANDSHAKE) {
            int typeAndVersion = records.readMedium();
            pending = Unpooled.copiedBuffer(pending, records.readSlice(records.readUnsignedShort()));
            writeCompleteMessages(typeAndVersion, out);
        }
        if (records.isReadable()) {
            // encryption starts here, or the handshake has failed
            out.writeBytes(records);
            ctx.pipeline().remove(this);
        }
    }

    private void writeCompleteMessages(int typeAndVersion, ByteBuf out) {
        while (pending.isReadable(MESSAGE_HEADER_BYTES)) {
            int size = MESSAGE_HEADER_BYTES + pending.getUnsignedMedium(pending.readerIndex() + 1);
            if (!pending.isReadable(size)) {
                return;
            }
            for (int left = size; left > 0; left -= maxFragmentLength) {
                int length = Math.min(left, maxFragmentLength);
                out.writeMedium(typeAndVersion).writeShort(length).writeBytes(pending, length);
            }
        }
    }
}
