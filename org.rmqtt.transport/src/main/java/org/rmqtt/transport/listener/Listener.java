package org.rmqtt.transport.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.unix.UnixChannelOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.rmqtt.api.connection.AddressFamily;
import org.rmqtt.api.connection.ConnectionGate;
import org.rmqtt.api.connection.ListenerInfo;
import org.rmqtt.api.connection.RefusedClient;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SessionLoops;
import org.rmqtt.api.connection.SocketFile;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.transport.connection.FlushQueues;
import org.rmqtt.transport.quic.QuicServer;
import org.rmqtt.transport.tls.CertificateStore;
import org.rmqtt.transport.tls.Revocations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One listener: a server socket and the settings that new connections get. {@link #open}, {@link #modify} and {@link
 * #close} are called by one thread at a time, never by a loop; the rest is thread-safe.
 */
final class Listener implements ListenerInfo {
    private static final Logger LOG = LoggerFactory.getLogger(Listener.class);
    private static final long GOODBYE_MILLIS = 1000;
    private static final long FORCE_MILLIS = 500;

    /** The kernel's accept queue is FIFO, so connections must leave it faster than handshakes complete. */
    private static final int ACCEPTS_PER_TURN = 64;

    /** All clients of a UDP socket share its buffers; the system may give less. */
    private static final int UDP_BUFFER_BYTES = 4 << 20;

    private final SessionLoops loops;
    private final ConnectionGate gate;
    private final FlushQueues flushQueues;
    private final Admission admission;
    private final HandshakeLimits handshakes;
    private final RefusalLog refusals = new RefusalLog(LOG::info);
    private final RefusalHistory history = new RefusalHistory(BrokerTime::millis);
    private final Duration certificateInterval;
    private final Revocations revocations;

    /** The UDP sockets that are open: that of now, and earlier ones that still have connections. */
    private final Map<Channel, QuicServer> quic = new ConcurrentHashMap<>();

    private final AtomicBoolean hasWarnedOfProxy = new AtomicBoolean();

    private volatile Terms terms;
    private volatile Channel server;

    /** What the last server socket was bound to. */
    private volatile BindAddress boundTo;

    private volatile String trouble = "";

    /**
     * What new connections get.
     *
     * @param certificates the certificate; null for tcp and ws
     */
    record Terms(ListenerSettings settings, CertificateStore certificates) {}

    /** A change failed after it had affected the open socket, as each retry would. The previous settings are restored. */
    static final class RolledBackException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        RolledBackException(IllegalStateException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /**
     * A listener that does not listen yet.
     *
     * @param certificateInterval how often the files of the certificate are looked at
     * @param dataDirectory where downloaded CRLs are persisted; null for nowhere
     */
    Listener(
            ListenerSettings settings,
            SessionLoops loops,
            ConnectionGate gate,
            Duration certificateInterval,
            Path dataDirectory) {
        this.revocations = new Revocations(settings.name(), dataDirectory);
        this.certificateInterval = certificateInterval;
        this.terms = new Terms(settings, null);
        this.loops = loops;
        this.gate = gate;
        this.admission = new Admission(new HalfOpenConnections(
                Math.max(HalfOpenConnections.DEFAULT_LIMIT, settings.limits().maxHandshaking()),
                gate.throttleReporter()));
        this.handshakes = new HandshakeLimits(settings, gate, loops.all().get(0)::execute);
        this.flushQueues = new FlushQueues(loops.all());
    }

    /**
     * Begins to listen, if the listener is switched on.
     *
     * @throws IllegalStateException if the address cannot be bound or the certificate not be read; the message says why
     */
    void open() {
        ListenerSettings settings = settings();
        if (!settings.enabled()) {
            LOG.info("Listener {} is disabled", settings.name());
            return;
        }
        try {
            terms = new Terms(settings, certificates(settings));
            server = bind(terms);
        } catch (IllegalStateException e) {
            closeUnused(terms.certificates(), null);
            terms = new Terms(settings, null);
            trouble = e.getMessage();
            throw e;
        }
    }

    @Override
    public String trouble() {
        return trouble;
    }

    /**
     * Takes over new settings. Connections that are there stay as they are; the server socket is replaced only if it must
     * be. If that fails, the old settings stay in force.
     *
     * @throws IllegalStateException if the new settings cannot be used; the message says why
     */
    void modify(ListenerSettings next) {
        Terms old = terms;
        boolean isSameTls = old.certificates() != null
                && old.certificates().settings().equals(next.tls())
                && old.settings().socket().kind() == next.socket().kind();
        Terms fresh = new Terms(next, isSameTls ? old.certificates() : next.enabled() ? certificates(next) : null);
        try {
            listen(old, fresh);
        } catch (IllegalStateException e) {
            closeUnused(fresh.certificates(), old.certificates());
            if (server == null) {
                trouble = e.getMessage();
            }
            throw e;
        }
        closeUnused(old.certificates(), fresh.certificates());
        handshakes.slots().setLimit(next.limits().maxHandshaking());
        closeRevoked();
        trouble = "";
        LOG.info("Listener {} reconfigured; the settings apply to new connections", next.name());
    }

    void reloadCertificate() {
        if (terms.certificates() != null) {
            terms.certificates().reload();
        }
    }

    private void listen(Terms old, Terms fresh) {
        ListenerSettings next = fresh.settings();
        Channel bound = server;
        if (next.enabled()
                && bound != null
                && next.socket().equals(old.settings().socket())) {
            terms = fresh;
            return;
        }
        if (!next.enabled() || (bound != null && isInTheWayOf(next.socket()))) {
            unbind(bound);
            server = null;
        }
        if (!next.enabled()) {
            terms = fresh;
            return;
        }
        try {
            server = bind(fresh);
        } catch (IllegalStateException e) {
            boolean isUndisturbed = bound == null || (server != null && terms.equals(old));
            terms = old;
            if (server == null && bound != null) {
                server = bind(old);
            }
            throw isUndisturbed ? e : new RolledBackException(e);
        }
        unbind(bound);
    }

    /** A QUIC listener closes all its sockets of a port before it binds that port. */
    private boolean isInTheWayOf(ListenerSettings.Socket next) {
        return boundTo.conflictsWith(next.address())
                || (next.kind() == ListenerKind.QUIC
                        && boundTo instanceof BindAddress.Ip current
                        && next.address() instanceof BindAddress.Ip ip
                        && current.address().getPort() == ip.address().getPort());
    }

    private CertificateStore certificates(ListenerSettings settings) {
        if (settings.tls() == null) {
            return null;
        }
        CertificateStore store = settings.socket().kind() == ListenerKind.QUIC
                ? new CertificateStore(
                        settings.name(), settings.tls(), revocations, certificateInterval, QuicServer::context)
                : new CertificateStore(settings.name(), settings.tls(), revocations, certificateInterval);
        store.whenRevocationsChange(this::closeRevoked);
        return store;
    }

    /** Those of now; null if there are none. */
    CertificateStore certificates() {
        return terms.certificates();
    }

    private void closeRevoked() {
        CertificateStore store = terms.certificates();
        long closed = store == null
                ? 0
                : admission.children().stream()
                        .filter(child -> child.closeIfRevoked(store.trust()))
                        .count();
        if (closed > 0) {
            LOG.warn("Listener {}: disconnected {} clients whose certificates are revoked", name(), closed);
        }
    }

    private static void closeUnused(CertificateStore store, CertificateStore used) {
        if (store != null && store != used) {
            store.close();
        }
    }

    /** Stops to listen and says goodbye to every connection; returns when they are gone or after a bounded time. */
    void close() {
        unbind(server);
        server = null;
        admission.children().forEach(Child::shutDown);
        awaitChildren(GOODBYE_MILLIS);
        admission.children().forEach(Child::abort);
        awaitChildren(FORCE_MILLIS);
        closeUdp(address -> true);
        closeUnused(terms.certificates(), null);
        LOG.info("Listener {} closed", name());
    }

    private void awaitChildren(long millis) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        for (Child child : admission.children()) {
            child.awaitClosed(Math.max(0, end - System.nanoTime()));
        }
    }

    /** The terms take effect once the address is bound, before the new socket accepts a connection. */
    private Channel bind(Terms next) {
        ListenerSettings wanted = next.settings();
        ListenerSettings.Socket socket = wanted.socket();
        Channel channel = socket.kind() == ListenerKind.QUIC ? udp(socket) : stream(wanted);
        SessionLoop loop = loops.all()
                .get(Math.floorMod(wanted.name().hashCode(), loops.all().size()));
        try {
            await(loop.unwrap(EventLoop.class).register(channel));
            boundTo = bind(channel, next);
        } catch (IOException e) {
            channel.close().awaitUninterruptibly();
            throw new IllegalStateException(
                    "listener " + wanted.name() + " failed to bind "
                            + socket.address().text() + ": " + e.getMessage(),
                    e);
        }
        LOG.info(
                "Listener {} listening on {} ({}, {})",
                wanted.name(),
                boundTo.text(),
                socket.kind().text(),
                loops.mechanism());
        return channel;
    }

    /** Returns the address that the socket has got. */
    private BindAddress bind(Channel channel, Terms next) throws IOException {
        BindAddress address = next.settings().socket().address();
        SocketAddress target = ServerChannels.address(loops.mechanism(), address);
        return switch (address) {
            case BindAddress.Ip ip -> {
                await(bind(channel, target, next));
                yield ip.boundAs((InetSocketAddress) channel.localAddress());
            }
            case BindAddress.Unix unix -> {
                SocketFile.prepare(unix.file());
                await(bind(channel, target, next));
                SocketFile.setPermissions(unix.file(), unix.permissions());
                yield unix;
            }
        };
    }

    /** The listener of the promise runs on the loop, before the channel reads. */
    private ChannelFuture bind(Channel channel, SocketAddress target, Terms next) {
        ChannelPromise applied = channel.newPromise();
        channel.bind(target, channel.newPromise().addListener(bound -> {
            if (bound.isSuccess()) {
                terms = next;
                applied.setSuccess();
            } else {
                applied.setFailure(bound.cause());
            }
        }));
        return applied;
    }

    private static void await(ChannelFuture operation) throws IOException {
        Throwable failure = operation.awaitUninterruptibly().cause();
        if (failure != null) {
            throw new IOException(Objects.toString(failure.getMessage(), failure.toString()), failure);
        }
    }

    private Channel stream(ListenerSettings wanted) {
        ListenerSettings.Socket socket = wanted.socket();
        ServerChannel channel =
                ServerChannels.create(loops.mechanism(), loops.all().size(), socket.address());
        // by default, Netty's epoll channel takes each accept for a short read, and stops until the next turn
        channel.config()
                .setRecvByteBufAllocator(new ServerChannelRecvByteBufAllocator()
                        .respectMaybeMoreData(false)
                        .maxMessagesPerRead(ACCEPTS_PER_TURN));
        channel.config().setOption(ChannelOption.SO_BACKLOG, socket.backlog());
        if (socket.address() instanceof BindAddress.Ip) {
            channel.config().setOption(ChannelOption.SO_REUSEADDR, socket.reuseAddress());
            if (socket.reusePort() && !channel.config().setOption(UnixChannelOption.SO_REUSEPORT, true)) {
                LOG.warn("Listener {}: reuseport has no effect with {}", wanted.name(), loops.mechanism());
            }
        }
        channel.pipeline().addLast(new Acceptor(this, loops.all(), DescriptorBudget.OF_PROCESS));
        return channel;
    }

    private Channel udp(ListenerSettings.Socket socket) {
        BindAddress.Ip ip = (BindAddress.Ip) socket.address();
        closeUdp(address -> address.getPort() == ip.address().getPort());
        Channel channel = udpSocket(socket, ip.family());
        if (ip.isWildcard()) {
            ServerChannels.reportDestinations(channel, loops.mechanism());
            channel.pipeline().addFirst(new AddressSockets(() -> udpSocket(socket, ip.family()), ip.family()));
        }
        return channel;
    }

    private Channel udpSocket(ListenerSettings.Socket socket, AddressFamily family) {
        Channel channel = ServerChannels.datagrams(loops.mechanism(), family);
        channel.config().setOption(ChannelOption.SO_RCVBUF, UDP_BUFFER_BYTES);
        channel.config().setOption(ChannelOption.SO_SNDBUF, UDP_BUFFER_BYTES);
        channel.pipeline().addLast(new PacedQuicInput(handshakes::pacer, this::onQuicHandshakeDropped));
        quic.put(
                channel,
                new QuicServer(
                        channel,
                        socket.idleTimeout(),
                        () -> terms.certificates(),
                        // QUIC connections share this socket
                        new Acceptor(this, loops.all(), DescriptorBudget.unlimited())::accept));
        channel.closeFuture().addListener(closed -> quic.remove(channel));
        return channel;
    }

    private void onQuicHandshakeDropped(InetSocketAddress client) {
        admission.turnedAway();
        history.add(client.getAddress(), null, null, "too many QUIC handshakes are pending: a datagram was dropped");
    }

    private void closeUdp(Predicate<InetSocketAddress> which) {
        quic.forEach((channel, served) -> {
            if (channel.localAddress() instanceof InetSocketAddress address && which.test(address)) {
                served.close();
                SocketCloser.close(channel);
            }
        });
    }

    private void unbind(Channel channel) {
        QuicServer served = channel == null ? null : quic.get(channel);
        if (served != null) {
            AddressSockets others = channel.pipeline().get(AddressSockets.class);
            if (others != null) {
                others.retire().forEach(this::unbind);
            }
            served.retire();
        } else if (channel != null) {
            SocketCloser.close(channel);
        }
    }

    /** Logs once that a proxy hides its clients. */
    void onUnknownClientAddress(InetAddress proxy) {
        if (!hasWarnedOfProxy.getAndSet(true)) {
            LOG.warn(
                    "Listener {}: the client address behind the proxy {} is unknown, so 0.0.0.0 is used; list the proxy in"
                            + " trusted_proxies, and have it send X-Forwarded-For",
                    name(),
                    proxy.getHostAddress());
        }
    }

    Terms terms() {
        return terms;
    }

    private ListenerSettings settings() {
        return terms.settings();
    }

    ConnectionGate gate() {
        return gate;
    }

    FlushQueues flushQueues() {
        return flushQueues;
    }

    RefusalLog refusals() {
        return refusals;
    }

    RefusalHistory history() {
        return history;
    }

    HandshakeLimits handshakes() {
        return handshakes;
    }

    Admission admission() {
        return admission;
    }

    @Override
    public String name() {
        return settings().name();
    }

    @Override
    public String kind() {
        return settings().socket().kind().text();
    }

    @Override
    public InetSocketAddress boundAddress() {
        Channel channel = server;
        return channel != null && channel.localAddress() instanceof InetSocketAddress address ? address : null;
    }

    @Override
    public String address() {
        return server == null ? "" : boundTo.text();
    }

    @Override
    public String addressDescription() {
        return server == null ? "" : boundTo.description();
    }

    @Override
    public long connections() {
        return admission.connections();
    }

    @Override
    public long accepted() {
        return admission.accepted();
    }

    @Override
    public long refused() {
        return admission.refused() + handshakes.slots().dropped();
    }

    @Override
    public long refusedTotal() {
        return history.total();
    }

    @Override
    public List<RefusedClient> refusedClients() {
        return history.clients();
    }

    @Override
    public long evictedRefusals() {
        return history.evicted();
    }

    @Override
    public boolean admitsAnybody() {
        ListenerSettings now = settings();
        return now.policy().access().allowAnonymous()
                && (now.tls() == null || !now.tls().requireClient());
    }

    @Override
    public Optional<Instant> certificateEnd() {
        return Optional.ofNullable(terms.certificates()).map(CertificateStore::end);
    }

    @Override
    public Optional<Instant> certificateStart() {
        return Optional.ofNullable(terms.certificates()).map(CertificateStore::start);
    }
}
