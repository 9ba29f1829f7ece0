package org.rmqtt.acme;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jetbrains.annotations.Nullable;

/**
 * Answers HTTP-01 challenges, and nothing else. A response depends only on the token and the account key, so any node can give it.
 * Its methods are confined to one thread.
 */
final class ChallengeServer implements AutoCloseable {
    static final int MAX_CONNECTIONS = 256;
    private static final Pattern PATH = Pattern.compile("/\\.well-known/acme-challenge/([\\w-]{1,256})");

    private final StateStore store;
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("rmqtt-acme-challenge", true), NioIoHandler.newFactory());

    /** The oldest first. Confined to the loop. */
    private final Set<Channel> connections = new LinkedHashSet<>();

    private @Nullable Channel socket;
    private String address = "";

    ChallengeServer(StateStore store) {
        this.store = store;
    }

    /** Listens on an address, unless it already does. */
    void listen(String wanted) throws IOException, InterruptedException {
        if (wanted.equals(address)) {
            return;
        }
        unbind();
        ChannelFuture binding = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        admit(channel);
                    }
                })
                .bind(resolve(wanted))
                .await();
        if (!binding.isSuccess()) {
            throw new IOException(binding.cause());
        }
        socket = binding.channel();
        address = wanted;
    }

    private static SocketAddress resolve(String text) {
        int colon = text.lastIndexOf(':');
        return new InetSocketAddress(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
    }

    void unbind() throws InterruptedException {
        if (socket != null) {
            socket.close().await();
        }
        socket = null;
        address = "";
    }

    /** Idle connections give way to new ones, so they cannot lock the CA out. */
    private void admit(Channel channel) {
        if (connections.size() == MAX_CONNECTIONS) {
            Channel oldest = connections.iterator().next();
            connections.remove(oldest);
            var unused = oldest.close();
        }
        connections.add(channel);
        channel.closeFuture().addListener(closed -> connections.remove(channel));
        channel.pipeline().addLast(new HttpServerCodec(), new Responder());
    }

    private FullHttpResponse response(String uri) {
        Matcher path = PATH.matcher(uri);
        String account = store.get().account();
        boolean isChallenge = path.matches() && !account.isEmpty();
        String body = isChallenge ? AccountKey.parse(account).keyAuthorization(path.group(1)) : "";
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                isChallenge ? HttpResponseStatus.OK : HttpResponseStatus.NOT_FOUND,
                Unpooled.wrappedBuffer(body.getBytes(US_ASCII)));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_OCTET_STREAM)
                .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        return response;
    }

    private final class Responder extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpRequest request && context.channel().isActive()) {
                context.writeAndFlush(response(request.uri())).addListener(ChannelFutureListener.CLOSE);
            }
            ReferenceCountUtil.release(message);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var unused = context.close();
        }
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
