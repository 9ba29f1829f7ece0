package org.rmqtt.transport.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection whose client may still be sending. Closing at once would make the operating system answer with a
 * reset, and the client would lose the last packet, which says why. So the output is shut first, and what still comes is
 * thrown away until the client closes too: for a bounded time, so many bytes, and so many connections at a time.
 *
 * <p>It is the first handler of the pipeline, so a close comes here when TLS and WebSocket have said goodbye. Confined to
 * the channel's loop.
 */
public final class LingeringClose extends ChannelDuplexHandler {
    /** So many connections linger at a time; the others are closed at once. */
    static final int PLACES = 1000;

    static final long MAX_BYTES = 64 << 20;
    private static final long MAX_SECONDS = 3;

    private static final Semaphore FREE = new Semaphore(PLACES);

    private final Semaphore free;
    private boolean isClosing;
    private boolean isInputOver;
    private long discarded;

    LingeringClose(Semaphore free) {
        this.free = free;
    }

    /** Throws away what comes from now on, and makes the next close of the channel wait for the client. */
    public static void prepare(Channel channel) {
        // QUIC has no half-closed connections, and no resets
        if (channel instanceof DuplexChannel) {
            prepare(channel, FREE);
        }
    }

    static void prepare(Channel channel, Semaphore free) {
        if (channel.isActive() && channel.pipeline().get(LingeringClose.class) == null) {
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            channel.pipeline().addFirst(new LingeringClose(free));
            channel.config().setAutoRead(true);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        discarded += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        ReferenceCountUtil.release(message);
        if (discarded > MAX_BYTES) {
            ctx.close();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            isInputOver = true;
            if (isClosing) {
                ctx.close();
            }
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        Channel channel = ctx.channel();
        if (isClosing) {
            channel.closeFuture().addListener(closed -> promise.trySuccess());
        } else if (isInputOver || !channel.isActive() || !free.tryAcquire()) {
            ctx.close(promise);
        } else {
            isClosing = true;
            Future<?> bound = ctx.executor().schedule(() -> ctx.close(), MAX_SECONDS, TimeUnit.SECONDS);
            channel.closeFuture().addListener(closed -> {
                bound.cancel(false);
                free.release();
                promise.trySuccess();
            });
            ((DuplexChannel) channel).shutdownOutput().addListener(shut -> {
                if (!shut.isSuccess()) {
                    ctx.close();
                }
            });
        }
    }

    /** The client is gone, which is what this waits for. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }
}
