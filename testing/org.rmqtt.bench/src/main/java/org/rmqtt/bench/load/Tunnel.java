package org.rmqtt.bench.load;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.concurrent.Future;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Accepts TCP connections on loopback, and carries each to a broker over another protocol. The load's window bounds its buffers. */
public final class Tunnel implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int MAX_BYTES = 1 << 20;

    static {
        // Logback is on the class path without a configuration, and would print Netty's debug messages among the
        // results
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    }

    /** The protocol between the tunnel and the broker. */
    public enum Protocol {
        TCP,
        WEBSOCKET,
        QUIC
    }

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final InetSocketAddress broker;
    private final Channel server;
    private final ChannelGroup quicConnections = new DefaultChannelGroup(loop.next());

    /** Opens a tunnel to a port on loopback. */
    public Tunnel(Protocol protocol, int brokerPort) {
        broker = new InetSocketAddress(LOOPBACK, brokerPort);
        server = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                // a failed write must not discard what the client sent before it closed
                .childOption(ChannelOption.AUTO_CLOSE, false)
                .childHandler(initializer(
                        switch (protocol) {
                            case TCP -> this::connectTcp;
                            case WEBSOCKET -> this::connectWebSocket;
                            case QUIC -> this::connectQuic;
                        }))
                .bind(LOOPBACK, 0)
                .syncUninterruptibly()
                .channel();
    }

    /** The port for the clients. */
    public int port() {
        return ((InetSocketAddress) server.localAddress()).getPort();
    }

    private static ChannelHandler initializer(Consumer<Channel> action) {
        return new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                action.accept(channel);
            }
        };
    }

    private ChannelFuture connect(ChannelHandler... handlers) {
        return new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(initializer(channel -> channel.pipeline().addLast(handlers)))
                .connect(broker);
    }

    private void connectTcp(Channel client) {
        ChannelFuture connecting = connect();
        connecting.addListener(done -> join(client, connecting.channel(), bytes -> bytes));
    }

    private void connectWebSocket(Channel client) {
        WebSocketClientProtocolConfig config = WebSocketClientProtocolConfig.newBuilder()
                .webSocketUri("ws://" + LOOPBACK + "/mqtt")
                .subprotocol("mqtt")
                .maxFramePayloadLength(MAX_BYTES)
                .handshakeTimeoutMillis(TimeUnit.MINUTES.toMillis(2))
                .build();
        connect(
                new HttpClientCodec(),
                new HttpObjectAggregator(MAX_BYTES),
                new WebSocketClientProtocolHandler(config),
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void userEventTriggered(ChannelHandlerContext context, Object event) {
                        if (event == WebSocketClientProtocolHandler.ClientHandshakeStateEvent.HANDSHAKE_COMPLETE) {
                            join(client, context.channel(), BinaryWebSocketFrame::new);
                        }
                    }
                });
    }

    private void connectQuic(Channel client) {
        ChannelHandler codec = new QuicClientCodecBuilder()
                .sslContext(QuicSslContextBuilder.forClient()
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .applicationProtocols("mqtt")
                        .build())
                .initialMaxData(MAX_BYTES)
                .initialMaxStreamDataBidirectionalLocal(MAX_BYTES)
                .build();
        ChannelFuture socket = new Bootstrap()
                .group(loop)
                .channel(NioDatagramChannel.class)
                .handler(codec)
                .bind(LOOPBACK, 0);
        socket.addListener(bound -> {
            Future<QuicChannel> quic = QuicChannel.newBootstrap(socket.channel())
                    .handler(new ChannelInboundHandlerAdapter())
                    .remoteAddress(broker)
                    .connect();
            quic.addListener(connected -> openStream(client, quic.getNow()));
        });
    }

    private void openStream(Channel client, QuicChannel quic) {
        quicConnections.add(quic);
        client.closeFuture().addListener(closed -> quic.close());
        Future<QuicStreamChannel> stream = quic.createStream(QuicStreamType.BIDIRECTIONAL, null);
        stream.addListener(opened -> join(client, stream.getNow(), bytes -> bytes));
    }

    private static void join(Channel client, Channel upstream, Function<ByteBuf, Object> framing) {
        forward(client, upstream, framing);
        forward(upstream, client, bytes -> bytes);
        client.config().setAutoRead(true);
    }

    private static void forward(Channel from, Channel to, Function<ByteBuf, Object> framing) {
        from.closeFuture().addListener(closed -> to.close());
        from.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object data) {
                to.write(framing.apply(data instanceof BinaryWebSocketFrame frame ? frame.content() : (ByteBuf) data));
            }

            @Override
            public void channelReadComplete(ChannelHandlerContext context) {
                to.flush();
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                // the load reports a connection that closes too early
                from.close();
            }
        });
    }

    @Override
    public void close() {
        // before their sockets, or the broker would hold them until their idle timeout
        quicConnections.close().awaitUninterruptibly();
        // the quiet period lets the QUIC codecs release their buffers
        loop.shutdownGracefully(1, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
