package org.rmqtt.transport.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.rmqtt.transport.tls.ClientCertificates;
import org.rmqtt.transport.tls.HandshakeFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One QUIC connection with its streams. Confined to the loop of the socket but for what its {@link QuicLink} calls. */
final class QuicClient extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(QuicClient.class);

    /** The end of a connection throws away what is under way, so the client is given time to read the last packet. */
    private static final long LINGER_MILLIS = 500;

    /** How long the packets of a client that has gone may still be read. */
    private static final long DRAIN_SECONDS = 2;

    private final QuicChannel channel;

    private final QuicLink link;
    private final CompletableFuture<List<X509Certificate>> handshake = new CompletableFuture<>();
    private final Map<Integer, MqttStream> streams = new TreeMap<>();
    private int writingTo;
    private boolean hasWriteFailed;

    /** The only stream that is read, or -1: the first one until CONNECT is there, then one that is amid a large packet. */
    private int reading;

    QuicClient(QuicChannel channel, IdleTimer idleTimer) {
        this.channel = channel;

        link = new QuicLink(this, idleTimer, channel.localSocketAddress(), channel.remoteSocketAddress());
        channel.closeFuture().addListener(closed -> onLoop(this::onClosed));
    }

    QuicLink link() {
        return link;
    }

    CompletionStage<List<X509Certificate>> handshake() {
        return handshake;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        handshake.complete(ClientCertificates.chain(channel.sslEngine().getSession()));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("QUIC connection from {} failed: {}", link.remoteAddress(), cause.toString());
        String known = HandshakeFailure.reason(cause);
        // the general reason quotes the innermost cause, which in QUIC names neither the alert nor its origin
        String reason = known == null || known.startsWith(HandshakeFailure.GENERAL) ? cause.getMessage() : known;
        handshake.completeExceptionally(new IOException("QUIC handshake failed: " + reason));
        close();
    }

    private void onClosed() {
        handshake.completeExceptionally(new IOException("the connection closed before the QUIC handshake completed"));
        pass();
        streams.values().forEach(stream -> stream.input.release());
        link.ended();
    }

    /** The client has opened a stream. */
    void opened(QuicStreamChannel opened) {
        long number = opened.streamId() >> 2;
        if (number >= PacketStreams.MOST) {
            link.ended();
            return;
        }
        MqttStream stream = new MqttStream((int) number, opened);
        streams.put(stream.number, stream);
        opened.pipeline().addLast(stream);
    }

    private final class MqttStream extends ChannelInboundHandlerAdapter {
        final int number;
        final QuicStreamChannel quic;
        final StreamInput input = new StreamInput();
        boolean hasEnded;

        MqttStream(int number, QuicStreamChannel quic) {
            this.number = number;
            this.quic = quic;
        }

        boolean hasTurn() {
            return reading == -1 || reading == number;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            input.add((ByteBuf) bytes);
            pass();
            if (!hasTurn() || !link.takesMore()) {
                quic.config().setAutoRead(false);
            }
        }

        void pass() {
            if (hasTurn()) {
                int before = reading;
                input.cut((bytes, packets) -> {
                    link.received(number, packets, bytes);
                    reading = input.isAmidPacket() ? number : -1;
                });
                if (before != -1 && reading == -1) {
                    readOn();
                }
                if (hasEnded && (number == 0 || input.isAmidPacket())) {
                    link.ended();
                }
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof ChannelInputShutdownEvent || event instanceof ChannelInputShutdownReadComplete) {
                channelInactive(ctx);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            hasEnded = true;
            pass();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            LOG.debug("QUIC stream {} from {} failed: {}", number, link.remoteAddress(), cause.toString());
            channelInactive(ctx);
            ctx.close();
        }
    }

    private void pass() {
        for (MqttStream stream : List.copyOf(streams.values())) {
            stream.pass();
            if (stream.hasTurn() && link.takesMore() && stream.quic.isActive()) {
                stream.quic.config().setAutoRead(true);
            }
        }
    }

    private void onLoop(Runnable task) {
        channel.eventLoop().execute(task);
    }

    // ---- any thread

    /** There may be room for more. */
    void readOn() {
        onLoop(this::pass);
    }

    /** Takes over bytes of packets, or a change of the stream. */
    void write(ByteBuf bytes) {
        onLoop(() -> {
            int change = PacketStreams.changeOf(bytes);
            if (change >= 0) {
                writingTo = streams.get(change).quic.isActive() ? change : 0;
                return;
            }
            int size = bytes.readableBytes();
            streams.get(writingTo).quic.writeAndFlush(bytes).addListener(done -> {
                link.written(size);
                if (!done.isSuccess()) {
                    // the session sends it again on the next connection
                    onWriteFailed();
                }
            });
        });
    }

    /** A link that is not read never reaches the end of its input, so it is closed like a TCP connection after a reset. */
    private void onWriteFailed() {
        if (!hasWriteFailed) {
            hasWriteFailed = true;
            link.ended();
            channel.eventLoop().schedule(() -> link.close(), DRAIN_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Ends the streams behind what was written, and then the connection. */
    void close() {
        onLoop(() -> {
            List.copyOf(streams.values()).forEach(stream -> stream.quic.shutdownOutput());
            channel.eventLoop()
                    .schedule(
                            () -> channel.close(true, 0, Unpooled.EMPTY_BUFFER),
                            streams.isEmpty() ? 0 : LINGER_MILLIS,
                            TimeUnit.MILLISECONDS);
        });
    }
}
