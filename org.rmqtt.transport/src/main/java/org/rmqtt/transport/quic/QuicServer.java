package org.rmqtt.transport.quic;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicSslEngine;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.rmqtt.api.tls.CaBundle;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.transport.tls.CertificateStore;
import org.rmqtt.transport.tls.TlsSettings;

/** The QUIC side of one UDP socket. Its connections need the socket, so it outlives its listener's use of it until they have gone. */
public final class QuicServer {
    private static final int STREAM_WINDOW = 256 << 10;

    /** The library takes the number of connection ids for the number of addresses that it remembers of a client. */
    private static final int MOST_PATHS = 64;

    private final Channel socket;

    // confined to the loop of the socket
    private final Set<QuicChannel> connections = new HashSet<>();
    private boolean isRetired;

    /**
     * Serves a socket that is not bound yet.
     *
     * @param certificates those of now, of {@link #context}
     * @param acceptor gets a channel for each client that has shown its address, before the handshake
     */
    public QuicServer(
            Channel socket, Duration idleTimeout, Supplier<CertificateStore> certificates, Consumer<Channel> acceptor) {
        this.socket = socket;
        socket.pipeline()
                .addLast(new QuicServerCodecBuilder()
                        .sslEngineProvider(channel -> isRetired
                                ? null
                                : (QuicSslEngine) certificates.get().context().newEngine(channel.alloc()))
                        .tokenHandler(new AddressTokens(System::nanoTime))
                        .activeMigration(true)
                        .activeConnectionIdLimit(MOST_PATHS)
                        .initialMaxStreamsBidirectional(PacketStreams.MOST)
                        .initialMaxStreamDataBidirectionalRemote(STREAM_WINDOW)
                        // streams that wait leave room for the one that is read
                        .initialMaxData(2L * PacketStreams.MOST * STREAM_WINDOW)
                        .handler(new ChannelInitializer<QuicChannel>() {
                            @Override
                            protected void initChannel(QuicChannel channel) {
                                IdleTimer idleTimer = new IdleTimer(idleTimeout);
                                idleTimer.watch(channel);
                                QuicClient client = new QuicClient(channel, idleTimer);
                                channel.pipeline().addLast(client);
                                connections.add(channel);
                                channel.closeFuture().addListener(closed -> {
                                    connections.remove(channel);
                                    closeIfUnused();
                                });
                                acceptor.accept(client.link());
                            }
                        })
                        .streamHandler(new ChannelInitializer<QuicStreamChannel>() {
                            @Override
                            protected void initChannel(QuicStreamChannel stream) {
                                stream.parent().pipeline().get(QuicClient.class).opened(stream);
                            }
                        })
                        .build());
    }

    /**
     * The TLS context of a listener.
     *
     * @throws IllegalArgumentException if there is no QUIC on this platform, or the key cannot be used
     */
    public static SslContext context(KeyMaterial own, TlsSettings settings) {
        if (!Quic.isAvailable()) {
            throw new IllegalArgumentException(
                    "QUIC requires a native library, which is bundled for Linux on x86-64; on "
                            + System.getProperty("os.name") + " on " + System.getProperty("os.arch")
                            + " it failed to load: "
                            + Quic.unavailabilityCause().getMessage());
        }
        if (!Set.of("RSA", "EC").contains(own.key().getAlgorithm())) {
            throw new IllegalArgumentException(settings.key() + " is not an RSA or EC key, which QUIC requires");
        }
        QuicSslContextBuilder builder = QuicSslContextBuilder.forServer(
                        own.key(), null, own.chain().toArray(X509Certificate[]::new))
                .applicationProtocols("mqtt", "mqttv5");
        if (settings.requireClient()) {
            builder.clientAuth(ClientAuth.REQUIRE).trustManager(new CaBundle(settings.trusted(own)).trustManager());
        }
        return builder.build();
    }

    /** Takes nobody more, and closes the socket behind the last connection; never on a loop. */
    public void retire() {
        socket.eventLoop()
                .submit(() -> {
                    isRetired = true;
                    closeIfUnused();
                })
                .awaitUninterruptibly();
    }

    /** Tells the clients that are left, and closes the socket; never on a loop. */
    public void close() {
        socket.eventLoop()
                .submit(() -> List.copyOf(connections).forEach(QuicChannel::close))
                .awaitUninterruptibly();
        socket.close().awaitUninterruptibly();
    }

    private void closeIfUnused() {
        if (isRetired && connections.isEmpty()) {
            socket.eventLoop().execute(socket::close);
        }
    }
}
