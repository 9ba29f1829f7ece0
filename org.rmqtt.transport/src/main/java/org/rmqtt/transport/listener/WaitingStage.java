package org.rmqtt.transport.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/** Does not read while it is in a pipeline; what has come all the same goes to the next stage when it is removed. */
final class WaitingStage extends ByteToMessageDecoder {
    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.channel().config().setAutoRead(false);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        // it stays where it is
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        // a decoder would ask for more
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }
}
