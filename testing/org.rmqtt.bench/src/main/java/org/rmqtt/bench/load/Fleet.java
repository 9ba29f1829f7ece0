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
import io.netty.util.ResourceLeakDetector;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jetbrains.annotations.Nullable;

/**
 * Loopback connections on their own event loop. Other threads call only {@link #start}, {@link #execute}, {@link #close} and the
 * {@code await} methods.
 */
@SuppressWarnings("FutureReturnValueIgnored") // An I/O error closes the channel, which fails its requests.
public final class Fleet implements AutoCloseable {
    private static final int SETUP_TIMEOUT_SECONDS = 60;

    /** Requests in flight during set-up; below the in-flight window and the listen backlog of each broker. */
    private static final int SETUP_WINDOW = 50;

    private static final int READ_TIMEOUT_MILLIS = 60_000;

    static {
        // Logback has no configuration here, and would print Netty's debug messages among the results.
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }

    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private final ChannelGroup channels = new DefaultChannelGroup(loop);
    private final Bootstrap bootstrap = new Bootstrap().group(group).channel(NioSocketChannel.class);
    private final boolean hasReadTimeout;
    private boolean isClosed;

    /** Ordinary clients: they close their connections normally, and have a {@link Device#timeout} of 60 s. */
    public Fleet() {
        hasReadTimeout = true;
    }

    /** Clients from one address. They have no timeout, and reset their connections, which leaves no socket in TIME_WAIT. */
    public Fleet(String sourceAddress) {
        hasReadTimeout = false;
        bootstrap.localAddress(sourceAddress, 0).option(ChannelOption.SO_LINGER, 0);
    }

    /** Sets the size of the receive buffer of the sockets that are opened from now on. */
    public void receiveBuffer(int bytes) {
        bootstrap.option(ChannelOption.SO_RCVBUF, bytes);
    }

    /** Opens a socket, and sends nothing. */
    public CompletableFuture<Device> open(int port) {
        return open(
                new InetSocketAddress(NetUtil.LOCALHOST4, port),
                bootstrap.config().localAddress());
    }

    CompletableFuture<Device> open(InetSocketAddress broker, @Nullable SocketAddress source) {
        CompletableFuture<Device> opened = new CompletableFuture<>();
        if (isClosed) {
            return opened;
        }
        ChannelFuture connecting =
                bootstrap.handler(new ChannelInboundHandlerAdapter()).connect(broker, source);
        Channel channel = connecting.channel();
        channels.add(channel);
        connecting.addListener(result -> {
            if (result.isSuccess()) {
                Device device = new Device(channel);
                channel.pipeline().addLast(device);
                opened.complete(hasReadTimeout ? device.timeout(READ_TIMEOUT_MILLIS) : device);
            } else {
                opened.completeExceptionally(result.cause());
            }
        });
        return opened;
    }

    public CompletableFuture<Device> connect(int port, byte[] packet) {
        return open(port).thenCompose(device -> device.connect(packet));
    }

    /** Opens a socket for the action, and closes it as soon as the action has succeeded or failed. */
    public <T> CompletableFuture<T> withSocket(int port, Function<Device, CompletableFuture<T>> action) {
        return open(port).thenCompose(device -> action.apply(device).whenComplete((result, failure) -> device.abort()));
    }

    /** Runs the attempts 0, 1, 2 and so on until one succeeds. Retries only after an I/O error, and while the condition holds. */
    public <T> CompletableFuture<T> retry(
            int pauseMillis, BooleanSupplier condition, LongFunction<CompletableFuture<T>> attempt) {
        CompletableFuture<T> result = new CompletableFuture<>();
        LongFunction<CompletableFuture<?>> step = i -> attempt.apply(i)
                .thenAccept(result::complete)
                .exceptionallyCompose(
                        failure -> Requests.cause(failure) instanceof IOException && condition.getAsBoolean()
                                ? delay(pauseMillis)
                                : CompletableFuture.failedFuture(failure));
        return Requests.repeat(i -> !result.isDone(), step).thenCompose(done -> result);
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

    /** Completes on the loop after the delay. */
    public CompletableFuture<Void> delay(int millis) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        schedule(millis, () -> elapsed.complete(null));
        return elapsed;
    }

    public void every(int millis, Runnable task) {
        loop.scheduleAtFixedRate(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Starts a request on the loop. */
    public <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> request) {
        return CompletableFuture.supplyAsync(request, loop).thenCompose(reply -> reply);
    }

    /** Starts a request on the loop, and waits for as long as it takes. Only the timeouts of its devices limit that. */
    public <T> T awaitWithoutDeadline(Supplier<CompletableFuture<T>> request) throws IOException {
        return Requests.join(start(request));
    }

    /** Starts a request on the loop, and waits up to 60 s for its result. */
    public <T> T await(Supplier<CompletableFuture<T>> request) throws IOException {
        return Requests.join(start(request).orTimeout(SETUP_TIMEOUT_SECONDS, TimeUnit.SECONDS));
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

    /** Closes all connections at once. */
    @Override
    public void close() {
        execute(() -> {
            isClosed = true;
            channels.close();
        });
        group.shutdownGracefully(0, SETUP_TIMEOUT_SECONDS, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
