package org.rmqtt.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.Optional;

/**
 * Notices a fatal alert that a client sends unencrypted. OpenSSL 3.0 rejects a certificate in that way in TLS 1.3, and the server's
 * library then reports only that it cannot decrypt the record. It passes all input on. Confined to the channel's loop.
 */
final class PlaintextAlerts extends ChannelInboundHandlerAdapter {
    private static final int RECORD_BYTES = 7;

    /** The record up to the alert's description: its type, version and length, and the level. */
    private static final long FATAL_ALERT = 0x15_0303_0002_02L;

    private static final long FATAL_ALERT_MASK = 0xFF_FFFF_FFFF_FFL;

    /** The last bytes of the input. Nothing follows a fatal alert. */
    private long tail;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        for (int i = Math.max(bytes.readerIndex(), bytes.writerIndex() - RECORD_BYTES); i < bytes.writerIndex(); i++) {
            tail = (tail << Byte.SIZE) | bytes.getUnsignedByte(i);
        }
        ctx.fireChannelRead(message);
    }

    /** Why the client has aborted the handshake, if its input ends with such an alert. */
    Optional<String> reason() {
        return ((tail >> Byte.SIZE) & FATAL_ALERT_MASK) == FATAL_ALERT
                ? Optional.of(HandshakeFailure.ofAlert((int) (tail & 0xFF)))
                : Optional.empty();
    }
}
