package org.rmqtt.bridge.mqtt;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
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
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.Words;
import org.rmqtt.bridge.settings.ServerUrl;

/** One connection at a time to another broker, for all entries and both directions, on a loop of its own. */
final class MqttLink implements Link {

    private static final long CLOSE_SECONDS = 1;
    /** Reasons of a DISCONNECT that a message can be. */
    private static final Set<Integer> OF_MESSAGES = Set.of(0x80, 0x81, 0x82, 0x83, 0x87, 0x90, 0x95, 0x99);

    private final Site site;
    private final Table settings;
    private final String clientId;
    private final boolean isV5;
    private final Sending sending;
    private final Receiving receiving;
    private final Transport transport;
    private final TwoWayRetained retained;
    private final LoopGuard loops;
    private final Notifications notifications;
    /** Whether it says, as mosquitto's bridges do, that it wants nothing back of its own and RETAIN as it is. */
    private volatile boolean isPrivate;

    private boolean hasOpened;

    /** Null unless it still lists the filters of removed entries. */
    private SubscriptionFile outdated;

    private EventLoopGroup loop;
    private Line line;

    MqttLink(Site site, BooleanSupplier isFetchedFrom) {
        this.site = site;
        settings = site.settings();
        clientId = Packets.clientId(site);
        isV5 = settings.text("mqtt_ver").equals("v5");
        transport = new Transport(ServerUrl.of(settings));
        notifications = new Notifications(site);
        retained = new TwoWayRetained(site, clientId);
        sending = new Sending(site, isV5, retained);
        loops = new LoopGuard(site, sending.hasRules(), isFetchedFrom);
        receiving = new Receiving(site, clientId, isV5, retained, loops);
        isPrivate = !isV5 && settings.has("topics") && settings.flag("try_private");
    }

    static String address(Channel channel) {
        InetSocketAddress address = (InetSocketAddress) channel.remoteAddress();
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }

    @Override
    public void open() throws Exception {
        boolean isClean = site.isTest() || Packets.isClean(settings, isV5);
        notifications.publishLocally(false);
        try {
            if (!hasOpened && !isClean) {
                prepareSession();
            }
            hasOpened = true;
            retained.begin();
            connect(isClean, true);
            notifications.publishLocally(true);
            retained.connected();
        } catch (ExecutionException | TimeoutException e) {
            if (!transport.isTls() && !line.hasConnAck) {
                site.checkForTls(transport.port(), transport.isWebSocket() ? "use wss://" : "use tls://");
            }
            throw e;
        }
    }

    /** Deals with what earlier settings or an earlier process have left in a persistent session. */
    private void prepareSession() throws Exception {
        if (sending.hasRules() && !receiving.hasRules()) {
            // nothing waits there for this bridge, so a clean start ends what is open
            connect(true, false);
            close();
        }
        SubscriptionFile file = new SubscriptionFile(site.dataDir(), settings.text("server"), clientId);
        try {
            receiving.remove(file.add(receiving.filters()));
            outdated = receiving.isRemoving() ? file : null;
        } catch (IOException e) {
            site.complain("failed to persist the subscription list: " + Words.of(e));
        }
    }

    private void connect(boolean isClean, boolean notifies) throws Exception {
        InetAddress address = InetAddress.getByName(transport.server().host());
        long millis = settings.duration("connect_timeout").toMillis();
        int keepAlive = (int) settings.duration("keepalive").toSeconds();
        List<ChannelHandler> handlers = transport.handlers(site);
        Line next = new Line(
                Packets.connect(site, clientId, isClean, loops.isUpgraded(), notifications), keepAlive, notifies);
        handlers.addAll(isPrivate && !loops.isUpgraded() ? List.of(new PrivateBit()) : List.of());
        // a packet is held whole, and then copied
        handlers.addAll(
                List.of(MqttEncoder.INSTANCE, new MqttDecoder(Math.min(Packets.LARGEST, Site.maxFrameBytes())), next));
        loop = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory(site.name(), true), NioIoHandler.newFactory());
        line = next;
        new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        handlers.forEach(channel.pipeline()::addLast);
                    }
                })
                .connect(address, transport.port())
                .addListener(done -> {
                    if (!done.isSuccess()) {
                        next.ready.completeExceptionally(done.cause());
                    }
                });
        next.ready.get(millis, TimeUnit.MILLISECONDS);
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
    public void flush() {
        sending.flush();
    }

    @Override
    public String trouble() {
        retained.check();
        if (outdated != null && !receiving.isRemoving()) {
            try {
                outdated.replace(receiving.filters());
            } catch (IOException e) {
                site.complain("failed to persist the subscription list: " + Words.of(e));
            }
            outdated = null;
        }
        return receiving.trouble();
    }

    @Override
    public String warning() {
        return loops.warning();
    }

    @Override
    public void close() {
        notifications.publishLocally(false);
        if (loop != null) {
            Line ending = line;
            sending.closing();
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
        volatile boolean hasConnAck;
        private final Inlet inlet = site.inlet();
        private final MqttMessage connect;
        private final int keepAlive;
        private final boolean notifies;
        /** Null until it is accepted. */
        private Channel channel;

        private boolean isOver;
        private boolean wasActive;

        Line(MqttMessage connect, int keepAlive, boolean notifies) {
            this.notifies = notifies;
            this.connect = connect;
            this.keepAlive = keepAlive;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            wasActive = true;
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
            switch (type) {
                case CONNACK -> accepted(context, ((MqttConnAckMessage) packet).variableHeader());
                case PUBACK, PUBREC, PUBCOMP ->
                    answered(type, (MqttPubReplyMessageVariableHeader) packet.variableHeader(), context);
                case PUBLISH -> receiving.published((MqttPublishMessage) packet);
                case PUBREL -> receiving.released(((MqttMessageIdVariableHeader) packet.variableHeader()).messageId());
                case SUBACK -> receiving.subscribed((MqttSubAckMessage) packet);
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
                                .toLowerCase(Locale.ROOT));
            }
            channel = context.channel();
            long millis = 1000 * Packets.number(ack.properties(), MqttProperties.SERVER_KEEP_ALIVE, keepAlive);
            if (millis > 0) {
                context.pipeline().addFirst(new IdleStateHandler(millis * 3 / 2, 0, 0, TimeUnit.MILLISECONDS));
                context.executor()
                        .scheduleAtFixedRate(
                                () -> context.writeAndFlush(MqttMessage.PINGREQ),
                                millis / 2,
                                millis / 2,
                                TimeUnit.MILLISECONDS);
            }
            sending.connected(channel, ack);
            CompletableFuture<Void> notified = notifies
                    ? notifications.connected(channel, ack.properties())
                    : CompletableFuture.completedFuture(null);
            receiving
                    .connected(channel, inlet, ack, isV5 || isPrivate && loops.isUpgraded())
                    .runAfterBoth(notified, () -> ready.complete(null));
        }

        private void answered(
                MqttMessageType type, MqttPubReplyMessageVariableHeader answer, ChannelHandlerContext context) {
            if (type == MqttMessageType.PUBACK && notifications.takePubAck(answer.messageId())) {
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
                    new IOException("the server sent DISCONNECT: " + Packets.words(code, why.properties())),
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
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof IdleStateEvent && context.channel().config().isAutoRead()) {
                end(context, new TimeoutException(), false);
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
                            + (channel == null && isPrivate ? "; it may need try_private = false" : "")),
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
