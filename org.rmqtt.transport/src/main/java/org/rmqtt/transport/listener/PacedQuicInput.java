package org.rmqtt.transport.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Lets the datagrams of QUIC handshakes wait for the {@link HandshakePacer}, while those of established connections pass. Confined to the
 * socket's loop.
 */
final class PacedQuicInput extends ChannelInboundHandlerAdapter {
    /** RFC 9000, section 17.2. */
    private static final int LONG_HEADER = 0x80;

    /** Zero for an Initial packet. */
    private static final int PACKET_TYPE = 0x30;

    /** The client has retransmitted an older datagram, or has left. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Function<EventLoop, HandshakePacer> pacers;
    private final Consumer<InetSocketAddress> onDropped;

    PacedQuicInput(Function<EventLoop, HandshakePacer> pacers, Consumer<InetSocketAddress> onDropped) {
        this.onDropped = onDropped;
        this.pacers = pacers;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        DatagramPacket datagram = (DatagramPacket) message;
        ByteBuf bytes = datagram.content();
        int header = bytes.isReadable() ? bytes.getByte(bytes.readerIndex()) : 0;
        HandshakePacer pacer =
                (header & LONG_HEADER) == 0 ? null : pacers.apply(ctx.channel().eventLoop());
        if (pacer == null || pacer.tryStep()) {
            ctx.fireChannelRead(datagram);
        } else {
            pacer.enqueue(
                    datagram.sender(),
                    (header & PACKET_TYPE) != 0,
                    bytes.capacity(),
                    new Held(ctx, datagram, System.nanoTime(), onDropped));
        }
    }

    private record Held(
            ChannelHandlerContext ctx, DatagramPacket datagram, long sinceNanos, Consumer<InetSocketAddress> onDropped)
            implements HandshakePacer.Step {
        @Override
        public void run() {
            if (ctx.channel().isActive() && System.nanoTime() - sinceNanos < MAX_WAIT_NANOS) {
                ctx.fireChannelRead(datagram).fireChannelReadComplete();
            } else {
                drop();
            }
        }

        @Override
        public void drop() {
            datagram.release();
            onDropped.accept(datagram.sender());
        }
    }
}
