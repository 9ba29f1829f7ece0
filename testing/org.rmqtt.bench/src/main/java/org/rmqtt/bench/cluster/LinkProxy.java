package org.rmqtt.bench.cluster;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Forwards connections to ports of 127.0.0.1, over a link with a delay, a bandwidth limit and faults. Without a bandwidth limit, the windows
 * of the peers bound its buffers.
 */
@SuppressWarnings("FutureReturnValueIgnored") // An I/O error closes both channels, and the nodes reconnect.
public final class LinkProxy implements AutoCloseable {

    /** A narrow link stops reading while this much waits to be sent. */
    private static final int BUFFER_BYTES = 64 << 10;

    /** Below 100 KB/s, bytes arrive in segments, because a whole read would take seconds. */
    private static final long SEGMENTED_NANOS_PER_BYTE = 10_000;

    private static final int SEGMENT_BYTES = 1400;

    static {
        // Logback has no configuration here, and would print Netty's debug messages among the results
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    }

    /** The state of the link. */
    public enum Mode {
        /** Bytes pass. */
        OPEN,
        /** Connections are reset, new ones too. */
        CUT,
        /** Nothing is read, and nobody is told. */
        SILENT
    }

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ChannelGroup channels = new DefaultChannelGroup(loop.next());
    private final long nanosPerByte;
    private final AtomicLong uploaded = new AtomicLong();

    // confined to the loop
    private Mode mode = Mode.OPEN;
    private long delayNanos;

    /** A link without a bandwidth limit. */
    public LinkProxy(Duration roundTrip) {
        this(roundTrip, Long.MAX_VALUE);
    }

    /** The bandwidth applies to each direction of each connection. */
    public LinkProxy(Duration roundTrip, long bytesPerSecond) {
        nanosPerByte = TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
        delayNanos = roundTrip.toNanos() / 2;
    }

    /** Listens on the same port of another loopback address. */
    public void forward(String address, int port) {
        bootstrap(port).bind(address, port).syncUninterruptibly();
    }

    /** Listens on a free port of 127.0.0.1, and returns it. */
    public int open(int targetPort) {
        Channel server =
                bootstrap(targetPort).bind("127.0.0.1", 0).syncUninterruptibly().channel();
        return ((InetSocketAddress) server.localAddress()).getPort();
    }

    /** Changes the state and the delay of each direction. The end of a silence resets the connections that it has affected. */
    public void mode(Mode wanted, long delayMillis) {
        loop.submit(() -> {
                    if (wanted == Mode.CUT || mode == Mode.SILENT) {
                        channels.forEach(LinkProxy::reset);
                    }
                    mode = wanted;
                    delayNanos = TimeUnit.MILLISECONDS.toNanos(delayMillis);
                    if (wanted == Mode.SILENT) {
                        channels.forEach(channel -> channel.config().setAutoRead(false));
                    }
                })
                .syncUninterruptibly();
    }

    private static void reset(Channel channel) {
        if (channel.isOpen()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            channel.close();
        }
    }

    /** The bytes that have crossed the link from clients while these were connected. */
    public long uploadedBytes() {
        return uploaded.get();
    }

    private ServerBootstrap bootstrap(int port) {
        return new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                // a failed write must not discard what the client sent before it closed
                .childOption(ChannelOption.AUTO_CLOSE, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel accepted) {
                        channels.add(accepted);
                        if (mode == Mode.CUT) {
                            reset(accepted);
                        } else if (mode == Mode.OPEN) {
                            connect(accepted, port);
                        }
                    }
                });
    }

    private void connect(Channel accepted, int port) {
        ChannelFuture connecting = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(new Relay(accepted))
                .connect("127.0.0.1", port);
        channels.add(connecting.channel());
        connecting.addListener(done -> {
            if (done.isSuccess()) {
                accepted.pipeline().addLast(new Relay(connecting.channel()));
                accepted.config().setAutoRead(mode == Mode.OPEN);
            } else {
                accepted.close();
            }
        });
    }

    private final class Relay extends ChannelInboundHandlerAdapter {
        private final Channel target;
        private final Queue<Runnable> inTransit = new ArrayDeque<>();
        private long bytesInTransit;
        private long busyUntilNanos = System.nanoTime();

        Relay(Channel target) {
            this.target = target;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            if (nanosPerByte > SEGMENTED_NANOS_PER_BYTE) {
                context.channel().config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(SEGMENT_BYTES));
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            int size = ((ByteBuf) bytes).readableBytes();
            count(context, size);
            later(size, () -> {
                if (context.channel().parent() != null && context.channel().isOpen()) {
                    uploaded.addAndGet(size);
                }
                target.writeAndFlush(bytes);
                count(context, -size);
            });
        }

        private void count(ChannelHandlerContext context, int bytes) {
            bytesInTransit += bytes;
            boolean hasRoom = nanosPerByte == 0 || bytesInTransit < BUFFER_BYTES + delayNanos / nanosPerByte;
            context.channel().config().setAutoRead(mode == Mode.OPEN && hasRoom);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            later(0, target::close);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            // a node has reset the connection
            context.close();
        }

        private void later(int bytes, Runnable action) {
            long now = System.nanoTime();
            long sendNanos = Math.max(0, busyUntilNanos - now) + bytes * nanosPerByte;
            busyUntilNanos = now + sendNanos;
            // timers with different delays may fire out of order
            inTransit.add(action);
            loop.schedule(() -> inTransit.remove().run(), sendNanos + delayNanos, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
