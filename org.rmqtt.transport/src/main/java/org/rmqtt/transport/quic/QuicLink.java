package org.rmqtt.transport.quic;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.SocketAddress;
import java.nio.channels.AlreadyConnectedException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.rmqtt.transport.connection.StreamChooser;

/**
 * A QUIC connection as the rest of the transport sees it: a channel with the bytes of MQTT, which can move between loops as a socket
 * can. What is between it and the loop of the socket is bounded in both directions.
 */
public final class QuicLink extends AbstractChannel implements StreamChooser.Source {
    /** From so many bytes between the loops the side that brings them waits. */
    static final int WINDOW = 128 << 10;

    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final QuicClient client;
    private final IdleTimer idleTimer;
    private final SocketAddress local;
    private final SocketAddress remote;
    private final PacketStreams streams = new PacketStreams();
    private final Queue<Piece> unread = new ConcurrentLinkedQueue<>();
    private final AtomicLong unreadBytes = new AtomicLong();
    private final AtomicLong unwrittenBytes = new AtomicLong();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private volatile boolean isOpen = true;
    private volatile boolean hasEnded;

    // confined to the loop of this channel
    private StreamChooser chooser = streams;
    private boolean isSecure;
    private boolean hasToldEnd;

    private record Piece(int stream, int packets, ByteBuf bytes) {}

    QuicLink(QuicClient client, IdleTimer idleTimer, SocketAddress local, SocketAddress remote) {
        super(null);
        this.client = client;
        this.idleTimer = idleTimer;
        this.local = local;
        this.remote = remote;
    }

    /**
     * Waits for the handshake; nothing is read before.
     *
     * @param keepAliveBackoff the listener's {@code keepalive_backoff}
     * @param next gets the client's certificates, and adds the handlers
     * @param refused gets the reason if the handshake fails
     */
    public void whenSecure(double keepAliveBackoff, Consumer<List<X509Certificate>> next, Consumer<String> refused) {
        chooser = new KeepAliveObserver(streams, idleTimer, keepAliveBackoff);
        client.handshake()
                .whenCompleteAsync(
                        (certificate, failure) -> {
                            if (failure != null && isOpen) {
                                refused.accept(failure.getMessage());
                                close();
                            } else if (isOpen) {
                                next.accept(certificate);
                                isSecure = true;
                                wake();
                            }
                        },
                        eventLoop());
    }

    @Override
    public StreamChooser streams() {
        return chooser;
    }

    // ---- the loop of the socket calls

    /** Takes over bytes of one stream, in which so many packets begin. */
    void received(int stream, int packets, ByteBuf bytes) {
        unreadBytes.addAndGet(bytes.readableBytes());
        unread.add(new Piece(stream, packets, bytes));
        if (isOpen) {
            wake();
        } else {
            discard();
        }
    }

    boolean takesMore() {
        return unreadBytes.get() < WINDOW;
    }

    /** QUIC has taken bytes, or never will. */
    void written(int bytes) {
        if (unwrittenBytes.getAndAdd(-bytes) >= WINDOW) {
            wake();
        }
    }

    /** Nothing more comes. */
    void ended() {
        hasEnded = true;
        wake();
    }

    /** One that is between two loops wakes when it arrives. */
    private void wake() {
        if (isRegistered() && isOpen && isWoken.compareAndSet(false, true)) {
            eventLoop().execute(this::proceed);
        }
    }

    // ---- its own loop

    private void proceed() {
        isWoken.set(false);
        if (!isRegistered() || !eventLoop().inEventLoop()) {
            wake();
            return;
        }
        boolean isLast = hasEnded;
        for (int left = unread.size(); left > 0 && isSecure && isOpen && config.isAutoRead(); left--) {
            Piece piece = unread.remove();
            if (unreadBytes.getAndAdd(-piece.bytes.readableBytes()) >= WINDOW) {
                client.readOn();
            }
            streams.expect(piece.stream, piece.packets);
            pipeline().fireChannelRead(piece.bytes);
        }
        unsafe().flush();
        if (isLast && isSecure && unread.isEmpty() && !hasToldEnd) {
            hasToldEnd = true;
            pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }

    @Override
    protected void doRegister(ChannelPromise promise) {
        promise.setSuccess();
        eventLoop().execute(this::wake);
    }

    @Override
    protected void doBeginRead() {
        wake();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer out) {

        while (unwrittenBytes.get() < WINDOW && out.current() instanceof ByteBuf bytes) {
            unwrittenBytes.addAndGet(bytes.readableBytes());
            // handed over before it counts as written, upon which the channel may be closed
            client.write(bytes.retain());
            out.remove();
        }
    }

    @Override
    protected void doClose() {
        isOpen = false;
        discard();
        client.close();
    }

    private void discard() {
        for (Piece piece = unread.poll(); piece != null; piece = unread.poll()) {
            piece.bytes.release();
        }
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("already connected");
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress to, SocketAddress from, ChannelPromise promise) {
                promise.setFailure(new AlreadyConnectedException());
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return local;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return remote;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
