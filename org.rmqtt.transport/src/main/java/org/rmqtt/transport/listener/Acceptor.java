package org.rmqtt.transport.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.connection.AddressFamily;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.transport.connection.WaterMarks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The accept loop: lets a connection in if there is room, gives it to a loop and is done with it. It never waits for
 * anything that a client sends. Confined to the loop of the server channel.
 */
final class Acceptor extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);
    private static final long PAUSE_SECONDS = 1;
    private static final long WARN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Listener listener;
    private final List<SessionLoop> loops;
    private final DescriptorBudget descriptors;
    private final ChannelFutureListener releaseDescriptor;
    private int next;
    private long lastWarning = System.nanoTime() - WARN_NANOS;

    Acceptor(Listener listener, List<SessionLoop> loops, DescriptorBudget descriptors) {
        this.listener = listener;
        this.loops = loops;
        this.descriptors = descriptors;
        this.releaseDescriptor = closed -> descriptors.release();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        accept((Channel) message);
    }

    void accept(Channel channel) {
        Listener.Terms terms = listener.terms();
        ListenerSettings settings = terms.settings();
        Admission admission = listener.admission();
        if (settings.socket().address() instanceof BindAddress.Ip ip
                && ip.family() != AddressFamily.ANY
                && channel.remoteAddress() instanceof InetSocketAddress remote
                && !ip.family().includes(remote.getAddress())) {
            admission.turnedAway();
            refuse(channel, "address_family accepts " + ip.family().description());
            return;
        }
        long now = System.nanoTime();
        if (!descriptors.tryAcquire(now, () -> admission.halfOpen().evictStalled(now))) {
            admission.turnedAway();
            refuse(channel, descriptors.refusal());
            return;
        }
        if (!admission.admit(settings.limits().maxConnections())) {
            descriptors.release();
            refuse(channel, "max_connections " + settings.limits().maxConnections() + " is reached");
            return;
        }
        channel.closeFuture().addListener(releaseDescriptor);
        SessionLoop loop = nextLoop(settings.limits().workers());
        configure(channel, settings.socket());
        Child child = new Child(channel, admission, settings.limits().handshakeTimeout());
        channel.pipeline().addLast(new ChildPipeline(listener, terms, loop, child));
        loop.unwrap(EventLoop.class).register(channel);
    }

    private SessionLoop nextLoop(int workers) {
        int spread = workers == 0 ? loops.size() : Math.min(workers, loops.size());
        next = (next + 1) % spread;
        return loops.get(next);
    }

    private static void configure(Channel channel, ListenerSettings.Socket socket) {
        try {
            if (socket.address() instanceof BindAddress.Ip) {
                channel.config().setOption(ChannelOption.TCP_NODELAY, socket.nodelay());
                channel.config().setOption(ChannelOption.SO_KEEPALIVE, socket.keepAlive());
            }
            channel.config().setWriteBufferWaterMark(WaterMarks.CHANNEL);
        } catch (ChannelException e) {
            // the client has gone already, and the system takes no options for its socket; its loop will see that
            LOG.debug("Client disconnected before it was accepted: {}", e.toString());
        }
    }

    private void refuse(Channel channel, String reason) {
        if (channel.remoteAddress() instanceof InetSocketAddress remote) {
            listener.history().add(remote.getAddress(), null, null, reason);
        }
        channel.unsafe().closeForcibly();
        long now = System.nanoTime();
        if (now - lastWarning >= WARN_NANOS) {
            lastWarning = now;
            LOG.warn("Listener {}: {}; {} connections refused so far", listener.name(), reason, listener.refused());
        }
    }

    /** Accepting failed, most likely for want of file descriptors: a pause lets others finish first. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.warn(
                "Listener {} failed to accept a connection; pausing for {} s: {}",
                listener.name(),
                PAUSE_SECONDS,
                cause.toString());
        ctx.channel().config().setAutoRead(false);
        ctx.executor().schedule(() -> ctx.channel().config().setAutoRead(true), PAUSE_SECONDS, TimeUnit.SECONDS);
    }
}
