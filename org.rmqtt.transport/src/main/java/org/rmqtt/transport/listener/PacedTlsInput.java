package org.rmqtt.transport.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.net.InetSocketAddress;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.overload.FairQueue;

/**
 * Holds the input of a TLS handshake until the {@link HandshakePacer} gives it a turn. It keeps reading meanwhile, so that a client that
 * has left costs no signature. Confined to the channel's loop.
 */
final class PacedTlsInput extends ChannelInboundHandlerAdapter {
    private static final int MAX_HELD_BYTES = 16 << 10;

    private final HandshakePacer pacer;
    private final InetSocketAddress client;
    private final Runnable onDropped;
    private ByteBuf held = Unpooled.EMPTY_BUFFER;
    private FairQueue.@Nullable Ticket ticket;
    private boolean isInProgress;
    private boolean hasEnded;

    PacedTlsInput(HandshakePacer pacer, InetSocketAddress client, Runnable onDropped) {
        this.pacer = pacer;
        this.client = client;
        this.onDropped = onDropped;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (ticket == null && pacer.tryStep()) {
            isInProgress = true;
            ctx.fireChannelRead(message);
            return;
        }
        held = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), held, (ByteBuf) message);
        if (held.readableBytes() >= MAX_HELD_BYTES) {
            ctx.channel().config().setAutoRead(false);
        }
        if (ticket == null) {
            // the last flight may be followed by CONNECT, PUBLISH and the end of the stream
            ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, isInProgress);
            ticket = pacer.enqueue(client, isInProgress, held.capacity(), new HandshakePacer.Step() {
                @Override
                public void run() {
                    resume(ctx);
                }

                @Override
                public void drop() {
                    onDropped.run();
                }
            });
        }
    }

    private void resume(ChannelHandlerContext ctx) {
        if (!ctx.channel().isActive()) {
            return;
        }
        ByteBuf input = held;
        held = Unpooled.EMPTY_BUFFER;
        ticket = null;
        isInProgress = true;
        ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
        ctx.channel().config().setAutoRead(true);
        ctx.fireChannelRead(input);
        ctx.fireChannelReadComplete();
        if (hasEnded && Boolean.TRUE.equals(ctx.channel().config().getOption(ChannelOption.ALLOW_HALF_CLOSURE))) {
            // a later stage has asked for this event
            ctx.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        } else if (hasEnded) {
            ChannelFuture unused = ctx.channel().close();
        }
    }

    /** The TLS handler would ask for more input when it has received none. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (ticket == null) {
            ctx.fireChannelReadComplete();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (ticket != null && event instanceof ChannelInputShutdownEvent) {
            hasEnded = true;
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (ticket != null) {
            ticket.cancel();
        }
        held.release();
    }
}
