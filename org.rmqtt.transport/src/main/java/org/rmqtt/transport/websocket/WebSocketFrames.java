package org.rmqtt.transport.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Makes bytes of binary frames and binary frames of packets. A client's packet may span frames and its frame hold several
 * packets [MQTT5-6.0.0-2]; only binary frames are taken [MQTT5-6.0.0-1]. Confined to the channel's loop.
 */
final class WebSocketFrames extends ChannelDuplexHandler {
    private static final long GOODBYE_SECONDS = 5;

    private final FrameParser inbound = new FrameParser();
    private final PacketFrames outbound = new PacketFrames();
    private final Consumer<String> refused;
    private boolean isClosing;

    /**
     * The frames of an upgraded channel.
     *
     * @param refused gets the reason if the client sends what is no frame of MQTT
     */
    WebSocketFrames(Consumer<String> refused) {
        this.refused = refused;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (inbound.end() != null || isClosing || !(message instanceof ByteBuf bytes)) {
            ReferenceCountUtil.release(message);
            return;
        }
        inbound.decode(bytes, ping -> pong(ctx, ping));
        if (bytes.isReadable()) {
            ctx.fireChannelRead(bytes);
        } else {
            bytes.release();
        }
        FrameParser.End end = inbound.end();
        if (end == null || isClosing) {
            return;
        }
        if (end.violation() == null) {
            // the connection answers with a close of its own when it has handed out what came before
            ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        } else {
            refused.accept(end.violation());
            goodbye(ctx, end.status(), ctx.newPromise());
        }
    }

    private void pong(ChannelHandlerContext ctx, ByteBuf ping) {
        // a client that does not read its pongs gets none
        if (ctx.channel().isWritable() && outbound.isBetweenPackets()) {
            ctx.writeAndFlush(new PongWebSocketFrame(ping));
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        ctx.write(message instanceof ByteBuf packets ? outbound.frame(ctx.alloc(), packets) : message, promise);
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        if (isClosing || !ctx.channel().isActive()) {
            ctx.close(promise);
        } else {
            goodbye(ctx, WebSocketCloseStatus.NORMAL_CLOSURE, promise);
        }
    }

    private void goodbye(ChannelHandlerContext ctx, WebSocketCloseStatus status, ChannelPromise promise) {
        isClosing = true;
        if (!outbound.isBetweenPackets()) {
            ctx.close(promise);
            return;
        }
        // a client that does not read gets no farewell
        Future<?> bound = ctx.executor().schedule(() -> ctx.close(), GOODBYE_SECONDS, TimeUnit.SECONDS);
        ctx.writeAndFlush(new CloseWebSocketFrame(status)).addListener(written -> {
            bound.cancel(false);
            ctx.close(promise);
        });
    }
}
