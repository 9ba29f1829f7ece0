package org.rmqtt.transport.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.rmqtt.api.connection.ClientCertificate;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.security.Network;
import org.rmqtt.transport.connection.ConnectObserver;
import org.rmqtt.transport.connection.NettyConnection;
import org.rmqtt.transport.connection.TlsRecords;
import org.rmqtt.transport.listener.ProtocolMismatchDetector.Protocol;
import org.rmqtt.transport.proxy.ProxyHeader;
import org.rmqtt.transport.proxy.ProxyStage;
import org.rmqtt.transport.proxy.TrustedProxies;
import org.rmqtt.transport.quic.QuicLink;
import org.rmqtt.transport.tls.CertificateStore;
import org.rmqtt.transport.tls.ClientCertificates;
import org.rmqtt.transport.tls.TlsStage;
import org.rmqtt.transport.websocket.RelayedRequests;
import org.rmqtt.transport.websocket.WebSocketStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stages of a connection before MQTT begins: PROXY header, TLS, WebSocket, as the listener has them. Each is a
 * handler that makes way for the next.
 */
final class ChildPipeline extends ChannelInitializer<Channel> implements ConnectObserver {
    private static final Logger LOG = LoggerFactory.getLogger(ChildPipeline.class);

    /** Both ends of a Unix socket are on this machine. */
    private static final InetSocketAddress LOCAL_MACHINE = new InetSocketAddress("127.0.0.1", 0);

    private final Listener listener;
    private final ListenerSettings settings;
    private final CertificateStore certificates;
    private final SessionLoop loop;
    private final Child child;
    private Channel channel;
    private InetSocketAddress remote;
    private InetSocketAddress local;
    private ClientCertificate certificate;
    private boolean isRelayed;
    private Runnable afterUpgrade = this::open;

    /** The names in the CONNECT, until it is accepted. */
    private String clientId;

    private String username;

    /** Whether the connection has been accepted or refused. */
    private boolean isDecided;

    ChildPipeline(Listener listener, Listener.Terms terms, SessionLoop loop, Child child) {
        this.listener = listener;
        this.settings = terms.settings();
        this.certificates = terms.certificates();
        this.loop = loop;
        this.child = child;
    }

    @Override
    protected void initChannel(Channel registered) {
        channel = registered;
        boolean isUnix = settings.socket().address() instanceof BindAddress.Unix;
        remote = isUnix ? LOCAL_MACHINE : (InetSocketAddress) channel.remoteAddress();
        local = isUnix ? LOCAL_MACHINE : (InetSocketAddress) channel.localAddress();
        if (remote == null || local == null) {
            LOG.debug("Listener {}: client disconnected before it was accepted", settings.name());
            channel.close();
            return;
        }
        child.start(this::onStageFailed);
        child.setAddress(remote.getAddress());
        if (settings.proxyTimeout() == null) {
            onPeerKnown();
        } else {
            expect(Protocol.PROXY);
            channel.pipeline()
                    .addLast(new ProxyStage(settings.proxyTimeout(), this::onStageFailed, this::onProxyHeader));
        }
    }

    private void onProxyHeader(ProxyHeader header) {
        isRelayed = true;
        remote = header.remote() == null ? remote : header.remote();
        local = header.local() == null ? local : header.local();
        child.setAddress(remote.getAddress());
        onPeerKnown();
    }

    /** A client takes its place before TLS, which is what costs. Behind a trusted proxy, its address is known only after the upgrade. */
    private void onPeerKnown() {
        if (settings.proxies().contains(remote.getAddress())) {
            afterUpgrade = () -> takePlace(this::open);
            secure();
        } else {
            takePlace(this::secure);
        }
    }

    /** Who finds no place within the time of a handshake is closed. */
    private void takePlace(Runnable next) {
        int limit = settings.limits().maxPerAddress();
        if (limit == 0) {
            next.run();
            return;
        }
        AddressPlaces places = listener.admission().places();
        Network host = Network.ofHost(remote.getAddress(), local.getAddress());
        Runnable goOn = () -> loop.execute(() -> onPlace(next));
        AddressPlaces.Answer answer = places.enter(host, limit, goOn);
        if (answer == AddressPlaces.Answer.REFUSED) {
            listener.admission().turnedAway();
            onStageFailed("max_connections_per_address " + limit + " is reached");
            channel.close();
            return;
        }
        channel.closeFuture().addListener(closed -> places.leave(host, goOn));
        if (answer == AddressPlaces.Answer.PLACED) {
            next.run();
        } else {
            channel.pipeline().addLast(new WaitingStage());
        }
    }

    private void onPlace(Runnable next) {
        if (channel.isActive()) {
            channel.config().setAutoRead(true);
            next.run();
            channel.pipeline().remove(WaitingStage.class);
        }
    }

    private void secure() {
        if (channel instanceof QuicLink link) {
            link.whenSecure(settings.policy().keepAlive().backoff(), this::onSecure, this::onStageFailed);
        } else if (certificates == null) {
            upgrade();
        } else {
            expect(Protocol.TLS);
            PacedTlsInput paced =
                    new PacedTlsInput(listener.handshakes().pacer(channel.eventLoop()), remote, child::evictLater);
            channel.pipeline().addLast(paced);
            channel.pipeline()
                    .addLast(new TlsStage(
                            certificates, settings.limits().handshakeTimeout(), this::onStageFailed, chain -> {
                                channel.pipeline().remove(paced);
                                onSecure(chain);
                            }));
        }
    }

    private void onSecure(List<X509Certificate> chain) {
        // the settings may have changed during the handshake
        CertificateStore current = Objects.requireNonNullElse(listener.certificates(), certificates);
        try {
            child.dependsOn(current.trust().check(chain, Instant.now()));
        } catch (CertificateException e) {
            onStageFailed(e.getMessage());
            channel.close();
            return;
        }
        if (!child.closeIfRevoked(current.trust())) {
            certificate = chain.isEmpty()
                    ? null
                    : ClientCertificates.of(
                            chain.get(0), certificates.settings().collectDetails());
            upgrade();
        }
    }

    private void upgrade() {
        if (settings.socket().kind().isWebSocket()) {
            expect(Protocol.WEBSOCKET);
            channel.pipeline()
                    .addLast(new WebSocketStage(
                            settings.webSocketPaths(), this::identify, this::onStageFailed, afterUpgrade));
        } else {
            expect(Protocol.MQTT);
            open();
        }
    }

    /** The port stays that of the peer, and tells the connections of one client apart. */
    private boolean identify(HttpHeaders headers) {
        InetAddress peer = remote.getAddress();
        isRelayed |= settings.proxies().contains(peer) || RelayedRequests.isRelayed(headers);
        Optional<InetAddress> client = settings.proxies().client(peer, headers);
        client.filter(address -> !address.equals(peer)).ifPresent(address -> {
            remote = new InetSocketAddress(address, remote.getPort());
            child.setAddress(address);
            if (address.equals(TrustedProxies.UNKNOWN)) {
                listener.onUnknownClientAddress(peer);
            }
        });
        return client.isPresent();
    }

    private void expect(Protocol protocol) {
        channel.pipeline().addLast(new ProtocolMismatchDetector(protocol, this::onRefused));
    }

    private void onStageFailed(String reason) {
        boolean waits = channel.pipeline().get(WaitingStage.class) != null;
        if (waits) {
            listener.admission().turnedAway();
        }
        String cause = waits ? "timeout waiting for a free slot under max_connections_per_address" : reason;
        onRefused(cause);
        listener.refusals().add(settings.name(), remote, cause, loop);
    }

    @Override
    public void onConnect(Connect connect) {
        clientId = connect.clientId();
        username = connect.username();
    }

    @Override
    public void onAccepted() {
        isDecided = true;
        clientId = null;
        username = null;
        child.onNegotiated();
    }

    @Override
    public void onRefused(String reason) {
        if (!isDecided) {
            isDecided = true;
            listener.history().add(remote.getAddress(), clientId, username, reason);
        }
    }

    @Override
    public int pendingHandshakes() {
        return listener.admission().halfOpen().size();
    }

    private void open() {
        if (!settings.coalescesTlsPackets()) {
            TlsRecords.separatePackets(channel);
        }
        ConnectionInfo info = settings.policies()
                .applyTo(new ConnectionInfo(settings.name(), remote, local, certificate, settings.policy(), isRelayed));
        NettyConnection connection = new NettyConnection(
                info,
                loop,
                listener.gate(),
                listener.flushQueues(),
                listener.handshakes().slots(),
                this);
        child.become(connection);
        channel.pipeline().addLast(connection);
    }
}
