package org.rmqtt.bridge.mqtt;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.feed.FeedState;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.Words;

/** One connection at a time to another broker, for all entries and both directions, on a loop of its own. */
final class MqttLink implements Link {

    private static final long CLOSE_SECONDS = 1;
    private static final long CHECK_MILLIS = 200;
    /** Reasons of a DISCONNECT that a message can be. */
    private static final Set<Integer> OF_MESSAGES = Set.of(0x80, 0x81, 0x82, 0x83, 0x87, 0x90, 0x95, 0x99);

    private final Site site;
    private final Table settings;
    private final LongSupplier clock;
    private final String clientId;
    private final boolean isV5;
    private final Qos2Ledger ledger = new Qos2Ledger();
    private final Sending sending;
    private final Receiving receiving;
    private final ServerList servers;

    /** False if a link between sites shares the list among its connections, and so ends the attempts itself. */
    private final boolean ownsServers;

    private final TwoWayRetained retained;
    private final LoopGuard loops;
    private final Notifications notifications;

    /** Null unless it is a connection of a link between sites. */
    private final SessionHandler handler;
    /** Whether it says, as mosquitto's bridges do, that it wants nothing back of its own and RETAIN as it is. */
    private volatile boolean isPrivate;

    /** The server for which {@link #prepareSession} has run last; empty if none. */
    private String preparedServer = "";

    /** The server that has last accepted a connection; empty if none has. */
    private volatile String sessionServer = "";

    /** Null unless it still lists the filters of removed entries. */
    private SubscriptionFile outdated;

    /** Null unless it is connected and no loop has it yet. */
    private SocketChannel socket;

    private EventLoopGroup loop;
    private Line line;

    MqttLink(Site site, BooleanSupplier isFetchedFrom) {
        this(site, isFetchedFrom, System::nanoTime);
    }

    MqttLink(Site site, BooleanSupplier isFetchedFrom, LongSupplier clock) {
        this(site, isFetchedFrom, clock, null, null);
    }

    MqttLink(Site site, BooleanSupplier isFetchedFrom, LongSupplier clock, SessionHandler handler, ServerList shared) {
        this.handler = handler;
        this.clock = clock;
        this.site = site;
        settings = site.settings();
        clientId = handler == null ? Packets.clientId(site) : handler.clientId();
        isV5 = settings.text("mqtt_ver").equals("v5");
        ownsServers = shared == null;
        servers = ownsServers ? new ServerList(site) : shared;
        notifications = new Notifications(site, clientId);
        retained = new TwoWayRetained(site, clientId);
        sending = new Sending(site, isV5, retained, isFetchedFrom, clock, handler, ledger);
        loops = sending.loops();
        receiving = new Receiving(site, clientId, isV5, retained, loops, handler, ledger);
        isPrivate = !isV5 && settings.has("topics") && settings.flag("try_private");
    }

    static String address(Channel channel) {
        InetSocketAddress address = (InetSocketAddress) channel.remoteAddress();
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }

    @Override
    public void open() throws Exception {
        boolean isClean = handler == null ? site.isTest() || Packets.isClean(settings, isV5) : handler.isClean();
        notifications.publishLocally(false);
        if (!isClean) {
            loadLedger();
        }
        socket = servers.connect();
        try {
            if (!preparedServer.equals(servers.current()) && !isClean && handler == null) {
                prepareSession();
                preparedServer = servers.current();
            }
            retained.begin();
            connect(isClean, true);
            notifications.publishLocally(true);
            retained.connected();
            if (ownsServers) {
                servers.succeeded();
            }
        } catch (ExecutionException e) {
            Transport transport = servers.transport();
            if (!transport.isTls() && !line.hasConnAck) {
                site.checkForTls(
                        transport.server(), transport.port(), transport.isWebSocket() ? "use wss://" : "use tls://");
            }
            throw e;
        }
    }

    /** Whether a bridge that sends nothing has QoS 2 exchanges to persist. */
    static boolean receivesQos2(Table bridge, boolean withEntries) {
        return !Packets.isClean(bridge, bridge.text("mqtt_ver").equals("v5"))
                && InRule.of(bridge, withEntries).stream().anyMatch(rule -> rule.qos() == QoS.EXACTLY_ONCE.value());
    }

    /** Takes over the QoS 2 exchanges that the previous reader of the bridge's queue has left. Blocks. */
    void loadLedger() throws IOException, InterruptedException {
        if (handler == null && !sending.hasRules() && !receivesQos2(settings, !site.isEgress())) {
            return;
        }
        FeedState state =
                site.state().orElseThrow(() -> new IOException("this node does not have the bridge's queue now"));
        if (!ledger.isStoredIn(state)) {
            try {
                ledger.load(state, state.read().toCompletableFuture().get());
            } catch (ExecutionException e) {
                throw new IOException(Words.of(e), e);
            }
            sending.ledgerLoaded();
            receiving.ledgerLoaded();
        }
    }

    /** Deals with what earlier settings or an earlier process have left in a persistent session. */
    private void prepareSession() throws Exception {
        if (sending.hasRules() && !receiving.hasRules() && !ledger.hasInherited()) {
            // nothing waits there for this bridge, so a clean start ends what is open
            connect(true, false);
            disconnect();
            socket = servers.connect();
        }
        SubscriptionFile file = new SubscriptionFile(site.dataDir(), servers.current(), clientId);
        outdated = null;
        try {
            receiving.remove(file.add(receiving.filters()));
            outdated = receiving.isRemoving() ? file : null;
        } catch (IOException e) {
            site.complain("failed to persist the subscription list: " + Words.of(e));
        }
    }

    /** Begins a connection to one of the servers, and returns the handlers for its channel. */
    List<ChannelHandler> handlers(String server, boolean isClean, boolean notifies) {
        int keepAlive = (int) settings.duration("keepalive").toSeconds();
        List<ChannelHandler> handlers = Transport.of(server).handlers(site);
        Line next = new Line(
                server,
                Packets.connect(site, clientId, isClean, loops.isUpgraded(), notifications, handler),
                keepAlive,
                notifies);
        handlers.addAll(isPrivate && !loops.isUpgraded() ? List.of(new PrivateBit()) : List.of());
        // a packet is held whole, and then copied
        handlers.addAll(
                List.of(MqttEncoder.INSTANCE, new MqttDecoder(Math.min(Packets.LARGEST, Site.maxFrameBytes())), next));
        handlers.add(0, new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object bytes) {
                next.timer.received();
                context.fireChannelRead(bytes);
            }
        });
        line = next;
        return handlers;
    }

    /** Completes when messages can be sent on the latest connection, and fails if that ends or times out before. */
    CompletableFuture<Void> ready() {
        return line.ready;
    }

    private void connect(boolean isClean, boolean notifies) throws Exception {
        List<ChannelHandler> handlers = handlers(servers.current(), isClean, notifies);
        CompletableFuture<Void> ready = ready();
        loop = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory(site.name(), true), NioIoHandler.newFactory());
        ChannelFactory<Channel> connected = () -> new NioSocketChannel(socket);
        new Bootstrap()
                .group(loop)
                .channelFactory(connected)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        handlers.forEach(channel.pipeline()::addLast);
                    }
                })
                .register()
                .addListener(done -> {
                    if (!done.isSuccess()) {
                        ready.completeExceptionally(done.cause());
                    }
                });
        socket = null;
        ready.get();
    }

    @Override
    public boolean send(Parcel parcel) {
        return sending.send(parcel);
    }

    /** Only this link can release the packet identifier of a message that it gives up. */
    @Override
    public boolean isolatesFailures() {
        return true;
    }

    @Override
    public boolean detectsTimeouts() {
        return true;
    }

    @Override
    public void flush() {
        sending.retry();
        sending.flush();
    }

    @Override
    public String trouble() {
        if (ledger.hasInherited() && site.queue().messages() == 0) {
            sending.queueDrained();
        }
        retained.check(!line.hasRetained, receiving.isFetching());
        if (outdated != null && !receiving.isRemoving()) {
            try {
                outdated.replace(receiving.filters());
            } catch (IOException e) {
                site.complain("failed to persist the subscription list: " + Words.of(e));
            }
            outdated = null;
        }
        String trouble = receiving.trouble();
        return trouble.isEmpty() ? "" : servers.attribute(trouble);
    }

    @Override
    public String describe(Throwable failure) {
        return servers.describe(failure);
    }

    @Override
    public String warning() {
        return loops.warning().isEmpty() ? notifications.warning() : loops.warning();
    }

    @Override
    public void close() throws IOException {
        notifications.publishLocally(false);
        disconnect();
        if (ownsServers) {
            servers.endAttempt();
        }
        SocketChannel unused = socket;
        socket = null;
        if (unused != null) {
            unused.close();
        }
    }

    private void disconnect() {
        if (loop != null) {
            Line ending = line;
            sending.flush();
            CompletableFuture.supplyAsync(ending::finish, loop)
                    .thenCompose(done -> done)
                    .orTimeout(CLOSE_SECONDS, TimeUnit.SECONDS)
                    .exceptionally(failure -> null)
                    .join();
            loop.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
            loop = null;
        }
    }

    /** Sets the highest bit of the protocol level in CONNECT, which the codec cannot. */
    private static final class PrivateBit extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext context, Object packet, ChannelPromise promise) {
            if (!(packet instanceof ByteBuf connect)) {
                context.write(packet, promise);
                return;
            }
            int name = connect.forEachByte(1, 4, each -> each < 0) + 1;
            int level = name + 2 + connect.getShort(name);
            context.write(connect.setByte(level, connect.getByte(level) | 0x80), promise);
            context.pipeline().remove(this);
        }
    }

    /** What happens on one connection. */
    private final class Line extends SimpleChannelInboundHandler<MqttMessage> {
        final CompletableFuture<Void> ready = new CompletableFuture<>();
        final ResponseTimer timer = new ResponseTimer(clock, site::transferTime);
        volatile boolean hasConnAck;

        /** Whether the server has answered a PINGREQ behind the subscriptions, and so has sent their retained messages. */
        volatile boolean hasRetained;

        private long subscribedOffset = Long.MAX_VALUE;
        private Duration maxSilence = Duration.ZERO;
        private Future<?> checks;
        private final Inlet inlet = site.inlet();
        private final String server;
        private final MqttMessage connect;
        private final int keepAlive;
        private final boolean notifies;
        /** Null until it is accepted. */
        private Channel channel;

        private boolean isOver;
        private boolean wasActive;
        private long activeNanos;

        Line(String server, MqttMessage connect, int keepAlive, boolean notifies) {
            this.server = server;
            this.notifies = notifies;
            this.connect = connect;
            this.keepAlive = keepAlive;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            checks = context.executor()
                    .scheduleWithFixedDelay(() -> check(context), CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            checks.cancel(false);
        }

        private void check(ChannelHandlerContext context) {
            if (isOver) {
                return;
            }
            if (channel == null) {
                if (timer.isSilentFor(settings.duration("connect_timeout"))) {
                    end(context, new TimeoutException(), false);
                }
            } else if (!channel.config().isAutoRead() || sending.awaitsCommit()) {
                // this broker applies backpressure, so responses cannot arrive
                timer.received();
                timer.restart();
            } else if (!maxSilence.isZero() && timer.isSilentFor(maxSilence)) {
                timedOut(context, "Keep Alive timeout: no data from the server for " + maxSilence.toSeconds() + "s");
            } else if (ready.isDone() && !sending.isWaiting()) {
                timer.restart();
            } else {
                checkResponses(context, ready.isDone() ? "timeout" : "connect_timeout");
            }
        }

        private void checkResponses(ChannelHandlerContext context, String key) {
            try {
                sending.checkDrops();
            } catch (IOException e) {
                end(context, e, false);
                return;
            }
            switch (timer.check(settings.duration(key))) {
                case PING -> ping();
                case TIMEOUT ->
                    timedOut(context, "timeout: no acknowledgement from the server for " + settings.text(key));
                case WAIT -> {}
            }
        }

        private void timedOut(ChannelHandlerContext context, String reason) {
            // otherwise the kernel would go on sending its buffer, beside the next connection
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            end(context, new IOException(reason), true);
        }

        private void ping() {
            if (!isOver) {
                sending.ping();
            }
        }

        private void pingAnswered() {
            timer.pingAnswered();
            notifications.pingAnswered();
            if (!hasRetained && timer.isConfirmed(subscribedOffset)) {
                hasRetained = true;
                receiving.retainedArrived();
            }
        }

        private void opened() {
            if (receiving.hasRules() && !isOver) {
                subscribedOffset = sending.ping();
            }
            timer.restart();
            ready.complete(null);
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            timer.received();
            wasActive = true;
            activeNanos = clock.getAsLong();
            context.writeAndFlush(connect).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, MqttMessage packet) throws IOException {
            if (packet.decoderResult().isFailure()) {
                throw new IOException("malformed MQTT packet from the server: "
                        + Words.of(packet.decoderResult().cause()));
            }
            MqttMessageType type = packet.fixedHeader().messageType();
            if (channel == null != (type == MqttMessageType.CONNACK)) {
                throw new IOException("protocol error: unexpected " + type + " from the server");
            }
            if (handler != null && handler.consume(packet)) {
                return;
            }
            switch (type) {
                case CONNACK -> accepted(context, ((MqttConnAckMessage) packet).variableHeader());
                case PUBACK, PUBREC, PUBCOMP ->
                    answered(type, (MqttPubReplyMessageVariableHeader) packet.variableHeader(), context);
                case PUBLISH -> receiving.arrived((MqttPublishMessage) packet);
                case PUBREL -> receiving.released(((MqttMessageIdVariableHeader) packet.variableHeader()).messageId());
                case SUBACK -> {
                    if (!ready.isDone()) {
                        timer.restart();
                    }
                    receiving.subscribed((MqttSubAckMessage) packet);
                }
                case PINGRESP -> pingAnswered();
                case UNSUBACK ->
                    receiving.unsubscribed(((MqttMessageIdVariableHeader) packet.variableHeader()).messageId());
                case DISCONNECT ->
                    dismissed((MqttReasonCodeAndPropertiesVariableHeader) packet.variableHeader(), context);
                default -> {}
            }
        }

        private void accepted(ChannelHandlerContext context, MqttConnAckVariableHeader ack) throws IOException {
            MqttConnectReturnCode code = ack.connectReturnCode();
            hasConnAck = true;
            if (code != MqttConnectReturnCode.CONNECTION_ACCEPTED) {
                isPrivate &= loops.isUpgraded()
                        || code != MqttConnectReturnCode.CONNECTION_REFUSED_UNACCEPTABLE_PROTOCOL_VERSION;
                throw new IOException("the server refused the connection: "
                        + code.name()
                                .replaceAll("CONNECTION_REFUSED_|_5$", "")
                                .replace('_', ' ')
                                .toLowerCase(Locale.ROOT)
                        + (code == MqttConnectReturnCode.CONNECTION_REFUSED_RETAIN_NOT_SUPPORTED
                                ? "; notifications need outgoing_retain = false"
                                : "")
                        + (handler == null ? "" : Packets.reasonString(ack.properties())));
            }
            channel = context.channel();
            long millis = 1000 * Packets.number(ack.properties(), MqttProperties.SERVER_KEEP_ALIVE, keepAlive);
            if (millis > 0) {
                maxSilence = Duration.ofMillis(millis * 3 / 2);
                context.executor().scheduleAtFixedRate(this::ping, millis / 2, millis / 2, TimeUnit.MILLISECONDS);
            }
            timer.restart();
            // Session Present does not tell a node of the same cluster from another broker that has an old session
            boolean isResumed = ack.isSessionPresent() && (sessionServer.isEmpty() || sessionServer.equals(server));
            sessionServer = server;
            ledger.connected(server, clientId, isResumed);
            sending.connected(channel, ack, isResumed, timer);
            if (handler != null) {
                sending.limitBytes(new ByteWindow(clock.getAsLong() - activeNanos));
                handler.connected(channel);
            }
            CompletableFuture<Void> notified = notifies
                    ? notifications.connected(channel, ack.properties())
                    : CompletableFuture.completedFuture(null);
            receiving
                    .connected(channel, inlet, ack, isResumed, isV5 || isPrivate && loops.isUpgraded())
                    .runAfterBoth(notified, this::opened);
        }

        private void answered(
                MqttMessageType type, MqttPubReplyMessageVariableHeader answer, ChannelHandlerContext context) {
            if (type == MqttMessageType.PUBACK && notifications.takePubAck(answer)) {
                return;
            }
            try {
                sending.answered(type, answer);
            } catch (IOException e) {
                end(context, e, false);
            }
        }

        private void dismissed(MqttReasonCodeAndPropertiesVariableHeader why, ChannelHandlerContext context) {
            int code = why.reasonCode() & 0xFF;
            if (code == ReasonCode.QOS_NOT_SUPPORTED.value()) {
                sending.qosDenied();
            }
            end(
                    context,
                    new IOException("the server sent DISCONNECT: " + Packets.words(code, why.properties())
                            + (ready.isDone() ? "" : notifications.hint())),
                    OF_MESSAGES.contains(code));
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            if (channel != null) {
                receiving.readComplete();
                sending.goOn();
                context.flush();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            end(context, cause, cause instanceof SocketException);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            end(
                    context,
                    new IOException("the server closed the connection"
                            + (channel == null && isPrivate ? "; it may need try_private = false" : "")
                            + (ready.isDone() ? "" : notifications.hint())),
                    true);
        }

        private void end(ChannelHandlerContext context, Throwable cause, boolean mayBeMessage) {
            if (!isOver) {
                isOver = true;
                if (mayBeMessage && channel != null) {
                    sending.blame();
                }
                if (wasActive && channel == null) {
                    loops.refused();
                }
                ready.completeExceptionally(cause);
                inlet.fail(cause);
                context.close();
            }
        }

        /** The server closes first, or it might not read what was said last. */
        CompletableFuture<Void> finish() {
            isOver = true;
            if (channel == null) {
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Void> closed = new CompletableFuture<>();
            channel.closeFuture().addListener(done -> closed.complete(null));
            if (notifies && channel.isActive()) {
                notifications.disconnecting(channel);
            }
            return receiving
                    .finish()
                    .thenRun(() -> channel.writeAndFlush(MqttMessage.DISCONNECT))
                    .thenCompose(said -> closed);
        }
    }
}
