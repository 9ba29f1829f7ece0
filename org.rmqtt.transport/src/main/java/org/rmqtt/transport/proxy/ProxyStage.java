package org.rmqtt.transport.proxy;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Waits for the PROXY header with which a connection begins, for a bounded time, and makes way. What comes behind the
 * header goes to the handlers that the next stage adds. Confined to the channel's loop.
 */
public final class ProxyStage extends ChannelInboundHandlerAdapter {
    private final Duration timeout;
    private final Consumer<String> refused;
    private final Consumer<ProxyHeader> next;
    private Future<?> timer;

    /**
     * A stage to be added to a channel.
     *
     * @param timeout how long to wait
     * @param refused gets the reason if the client is refused
     * @param next adds the handlers of the next stage at the end of the pipeline
     */
    public ProxyStage(Duration timeout, Consumer<String> refused, Consumer<ProxyHeader> next) {
        this.timeout = timeout;
        this.refused = refused;
        this.next = next;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.pipeline().addBefore(ctx.name(), null, new HAProxyMessageDecoder());
        timer = ctx.executor().schedule(() -> expire(ctx), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        timer.cancel(false);
    }

    private void expire(ChannelHandlerContext ctx) {
        refused.accept("timeout: no PROXY header received within " + timeout.toMillis() + " ms");
        ctx.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws UnknownHostException {
        HAProxyMessage header = (HAProxyMessage) message;
        try {
            next.accept(read(header));
        } finally {
            header.release();
        }
        ctx.pipeline().remove(this);
    }

    private static ProxyHeader read(HAProxyMessage header) throws UnknownHostException {
        return switch (header.proxiedProtocol()) {
            case TCP4, TCP6 ->
                header.command() == HAProxyCommand.LOCAL
                        ? ProxyHeader.NONE
                        : new ProxyHeader(
                                new InetSocketAddress(literal(header.sourceAddress()), header.sourcePort()),
                                new InetSocketAddress(literal(header.destinationAddress()), header.destinationPort()));
            default -> ProxyHeader.NONE;
        };
    }

    /** The decoder has checked that it is the text of an IP address, so no name is looked up. */
    private static InetAddress literal(String address) throws UnknownHostException {
        return InetAddress.getByName(address);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof DecoderException) {
            // the decoder's message quotes the input, which may be a CONNECT with a password
            refused.accept("invalid or missing PROXY header");
        }
        ctx.close();
    }
}
