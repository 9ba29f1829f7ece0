package org.rmqtt.bench.load;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Connections from one loopback address, on their own event loop. Other threads call only {@link #await}, {@link #awaitAll}, {@link #execute} and
 * {@link #close}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // An I/O error closes the channel, which fails its requests.
public final class Fleet implements AutoCloseable {
    private static final int SETUP_TIMEOUT_SECONDS = 60;

    /** Requests in flight during set-up; below the in-flight window and the listen backlog of each broker. */
    private static final int SETUP_WINDOW = 50;

    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private final ChannelGroup channels = new DefaultChannelGroup(loop);
    private final Bootstrap bootstrap;
    private boolean isClosed;

    public Fleet(String sourceAddress) {
        bootstrap = new Bootstrap()
                .group(group)
                .channel(NioSocketChannel.class)
                .localAddress(sourceAddress, 0)
                .option(ChannelOption.SO_LINGER, 0);
    }

    /** Sets the size of the receive buffer of the sockets that are opened from now on. */
    public void receiveBuffer(int bytes) {
        bootstrap.option(ChannelOption.SO_RCVBUF, bytes);
    }

    /** Opens a socket, and sends nothing. */
    public CompletableFuture<Device> open(int port) {
        CompletableFuture<Device> opened = new CompletableFuture<>();
        if (isClosed) {
            return opened;
        }
        ChannelFuture connecting = bootstrap
                .handler(new ChannelInboundHandlerAdapter())
                .connect(new InetSocketAddress(NetUtil.LOCALHOST4, port));
        Channel channel = connecting.channel();
        channels.add(channel);
        connecting.addListener(result -> {
            if (result.isSuccess()) {
                Device device = new Device(channel);
                channel.pipeline().addLast(device);
                opened.complete(device);
            } else {
                opened.completeExceptionally(result.cause());
            }
        });
        return opened;
    }

    public CompletableFuture<Device> connect(int port, byte[] packet) {
        return open(port).thenCompose(device -> device.connect(packet));
    }

    /** Opens a socket for the action, and another one each time that it has closed. */
    public void reconnectForever(int port, int pauseMillis, Consumer<Device> action) {
        Runnable again = () -> schedule(pauseMillis, () -> reconnectForever(port, pauseMillis, action));
        open(port).whenComplete((device, failure) -> {
            if (failure == null) {
                device.channel().closeFuture().addListener(closed -> again.run());
                action.accept(device);
            } else {
                again.run();
            }
        });
    }

    public void execute(Runnable task) {
        loop.submit(task).syncUninterruptibly();
    }

    public void schedule(int millis, Runnable task) {
        loop.schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    public void every(int millis, Runnable task) {
        loop.scheduleAtFixedRate(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Starts a request on the loop, and waits for its result. */
    public <T> T await(Supplier<CompletableFuture<T>> request) throws IOException {
        try {
            return CompletableFuture.supplyAsync(request, loop)
                    .thenCompose(reply -> reply)
                    .orTimeout(SETUP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            throw new IOException("request failed: " + e.getCause(), e);
        }
    }

    /** The same for the requests 0 to {@code count - 1}. */
    public List<Device> awaitAll(int count, IntFunction<CompletableFuture<Device>> request) throws IOException {
        return await(() -> {
            List<CompletableFuture<Device>> replies = new ArrayList<>();
            IntStream.range(0, count)
                    .forEach(i -> replies.add(
                            i < SETUP_WINDOW
                                    ? request.apply(i)
                                    : replies.get(i - SETUP_WINDOW).thenCompose(previous -> request.apply(i))));
            return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
                    .thenApply(done ->
                            replies.stream().map(CompletableFuture::join).toList());
        });
    }

    /** Resets all connections at once. */
    @Override
    public void close() {
        execute(() -> {
            isClosed = true;
            channels.close();
        });
        group.shutdownGracefully(0, SETUP_TIMEOUT_SECONDS, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
