package org.rmqtt.core.client;

import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionHandler;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Auth;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PingReq;
import org.rmqtt.api.packet.PingResp;
import org.rmqtt.api.packet.Property;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.PubComp;
import org.rmqtt.api.packet.PubRec;
import org.rmqtt.api.packet.PubRel;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.packet.SubAck;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.UnsubAck;
import org.rmqtt.api.packet.Unsubscribe;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.core.limits.budget.Steps;
import org.rmqtt.core.limits.budget.WorkAccount;
import org.rmqtt.core.limits.memory.Holder;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.limits.memory.StateWeight;
import org.rmqtt.core.log.ProposalWindow;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of a client, from its CONNECT to its end. Confined to the connection's loop.
 *
 * <pre>
 * CONNECTING   CONNECT accepted, session attached   CONNECTED
 * CONNECTING   refused                              CLOSED, after a CONNACK with the reason
 * CONNECTED    DISCONNECT, violation, time-out      CLOSED, the session detaches
 * CONNECTED    the session is taken over or ends    CLOSED, after a DISCONNECT with the reason
 * any          the network connection ends          CLOSED
 * </pre>
 */
final class ClientConnection implements ConnectionHandler, SessionConnection {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);

    /** Under this name log lines have the client, for those who read JSON. */
    static final String CLIENT_ID = "clientid";

    private static final int LOGGED_TOPIC_CHARS = 256;

    private enum State {
        CONNECTING,
        CONNECTED,
        CLOSED
    }

    private final Connection connection;
    private final LoopContexts contexts;

    /** Until it is connected; null afterwards, for what a CONNECT says is of no use to an idle client. */
    private ConnectFlow connecting;

    private LoopContext context;
    private State state = State.CONNECTING;
    private final InboundFlow inbound = new InboundFlow(this);

    /** It stays CONNECTED after that while held packets are processed. */
    private boolean isTransportClosed;

    /** The place in the list of {@link LoopConnections}, or -1. */
    int place = -1;

    // set when it has been let in
    private Authorization authorization;
    private AccessReview review;

    /** Null unless it is a link's connection. */
    private LinkGuard link;

    /** Null without a tenant. */
    private TenantDecision.Member membership;

    // set when CONNECTED
    private Session session;
    private ClientInfo client;
    private Origin origin;
    private KeepAliveTimer keepAlive;
    private int secondsSincePing;

    private long sessionExpirySeconds;
    private int willBytes;
    private WorkAccount account;

    /** Null unless a packet waits for the next round. */
    private Runnable unfinished;

    private PublishFlow publishes;
    private PublishBackpressure backpressure;
    private SubscribeFlow subscribes;
    private EnhancedAuthFlow authentication;

    /** Null without limits. */
    private RateLimiter rateLimiter;

    /** Null until the connection begins to end. */
    private DisconnectFlow disconnects;

    ClientConnection(Connection connection, LoopContexts contexts) {
        this.connection = connection;
        this.contexts = contexts;
        this.context = contexts.of(connection.loop());
        this.connecting = new ConnectFlow(this, contexts);
    }

    Connection connection() {
        return connection;
    }

    LoopContext context() {
        return context;
    }

    Session session() {
        return session;
    }

    ClientInfo client() {
        return client;
    }

    Origin origin() {
        return origin;
    }

    PublishFlow publishes() {
        return publishes;
    }

    /** Created on first use, since most connections never need it. */
    PublishBackpressure backpressure() {
        if (backpressure == null) {
            backpressure = new PublishBackpressure(this, contexts.connections(context.loop()));
        }
        return backpressure;
    }

    SubscribeFlow subscribes() {
        return subscribes;
    }

    /** Created on first use, since an idle connection does not need it. */
    DisconnectFlow disconnects() {
        if (disconnects == null) {
            disconnects = new DisconnectFlow(this, inbound);
        }
        return disconnects;
    }

    ProposalWindow proposals() {
        return contexts.proposals();
    }

    HeldPacketBudget heldPacketBudget() {
        return contexts.heldPacketBudget();
    }

    boolean isTransportClosed() {
        return isTransportClosed;
    }

    ConnectLimits limits() {
        return contexts.limits();
    }

    boolean isV5() {
        return client != null && client.version().isV5();
    }

    boolean isOpen() {
        return state != State.CLOSED;
    }

    boolean isConnected() {
        return state == State.CONNECTED;
    }

    // ---- what it may do

    NodeAccess nodeAccess() {
        return contexts.access();
    }

    Authorization authorization() {
        return authorization;
    }

    AccessReview review() {
        return review;
    }

    /** Null unless it is a link's connection. */
    LinkGuard link() {
        return link;
    }

    void setLink(LinkGuard guard) {
        link = guard;
    }

    @Override
    public Message shownToLink(Message message) {
        return link.onDeliver(message);
    }

    private void closeLink() {
        if (link != null) {
            link.onClosed();
        }
    }

    /** The authenticators have let the client in; the will may be null. */
    void letIn(ClientInfo info, AuthenticationChain.Outcome login, Authorization.Request will, int tenantsVersion) {
        authorization = nodeAccess().authorization(connection.loop(), info);
        authorization.setThrottleReporter(context.services().throttled());
        authorization.setLink(link);
        review = new AccessReview(this, login, will, tenantsVersion);
    }

    /** Null without a tenant. */
    TenantDecision.Member membership() {
        return membership;
    }

    /** Sets the tenant, which never changes, with its current quota. */
    void setMembership(TenantDecision.Member member) {
        membership = member;
        if (member != null) {
            context().services().registry().usage(member.tenant()).setQuota(member.quota());
        }
    }

    /** The authenticators have looked at it again. */
    void becomes(ClientInfo now) {
        if (now != client) {
            client = now;
            session.setClient(now);
            authorization.reset(now);
        }
    }

    /** Tells listeners and the log of a request that is refused. */
    void denied(Authorization.Request request, Permission permission) {
        String reason = Objects.requireNonNullElse(permission.verdict().reason(), "denied by an authorizer");
        context.clientEvents().denied(client, request.action(), request.topic(), reason);
        if (nodeAccess().mayLog(context.loop())) {
            String topic = request.topic().substring(0, Math.min(request.topic().length(), LOGGED_TOPIC_CHARS));
            LOG.atInfo()
                    .addKeyValue(CLIENT_ID, name())
                    .log(
                            "Client {} at {} is not authorized to {} to {}: {}",
                            name(),
                            remote(),
                            request.action().name().toLowerCase(Locale.ROOT),
                            topic,
                            reason);
        }
    }

    @Override
    public void expel(ReasonCode reason, String detail) {
        assert connection.loop().isInside();
        LOG.atInfo()
                .addKeyValue(CLIENT_ID, name())
                .log("Client {} at {} was disconnected: {}", name(), remote(), detail);
        disconnects().disconnect(reason, detail);
    }

    // ---- the transport calls

    @Override
    public void onPacket(MqttPacket packet) {
        assert connection.loop().isInside();
        if (state == State.CONNECTED) {
            inbound.onPacket(packet);
        } else if (state == State.CONNECTING) {
            connecting.onPacket(packet);
        }
    }

    @Override
    public void onLargePacket(int size) {
        if (state == State.CONNECTED) {
            inbound.onLargePacket(size);
        }
    }

    /** Records work that the client has caused, and pauses reading for this round if that exhausts its account. */
    void charge(long steps, ThrottleReason reason) {
        account.charge(steps);
        if (account.isExhausted() && isOpen()) {
            hold(Hold.BUDGET);
            if (account.suspend(WorkAccount.sourceOf(client), this::onBudget)) {
                context.services().throttled().report(client, reason);
            }
        }
    }

    /** Continues with the packet for which the client is held, in a later task or round; never if the connection closes first. */
    void whenInBudget(Runnable continuation) {
        context.loop().execute(() -> {
            if (inbound.has(Hold.BUDGET)) {
                unfinished = continuation;
            } else if (isOpen()) {
                continuation.run();
            }
        });
    }

    private void onBudget() {
        Runnable continuation = unfinished;
        unfinished = null;
        release(Hold.BUDGET);
        if (continuation != null) {
            continuation.run();
        }
    }

    /** Makes the client's further requests wait until no reason is left. */
    void hold(Hold reason) {
        assert connection.loop().isInside();
        if (isOpen()) {
            inbound.hold(reason);
        }
    }

    void release(Hold reason) {
        assert connection.loop().isInside();
        inbound.release(reason);
    }

    boolean isHeld(Hold reason) {
        return inbound.has(reason);
    }

    void resumeReading() {
        if (keepAlive != null) {
            keepAlive.onResumed();
        }
        connection.resumeReading();
    }

    /** Whether the broker does not read the client, or the byte rate has stopped it within a period. */
    boolean wasSilenced(long periodNanos, long nowNanos) {
        return inbound.suspendsKeepAlive()
                || rateLimiter != null && rateLimiter.unthrottledNanos(nowNanos) < periodNanos;
    }

    /** See {@link InboundFlow#pollBacklog}. */
    boolean pollBacklog() {
        return inbound.pollBacklog();
    }

    /** A held packet may be as outdated after a pause of the process as one in the socket. */
    void detectPause() {
        contexts.connections(context.loop()).detectPause(context.env().nanoTime());
    }

    /** Handles a packet whose turn has come. */
    void process(MqttPacket packet) {
        dispatch(packet);
        charge(Steps.PACKET, ThrottleReason.PACKET_FLOOD);
    }

    private void dispatch(MqttPacket packet) {
        switch (packet) {
            case Publish publish -> {
                publishes.onPublish(publish);
                limitRate(publish);
            }
            case PubAck ack ->
                acknowledged(session.outbound().inflightMessages().onPubAck(ack), "PUBACK");
            case PubRec rec ->
                acknowledged(session.outbound().inflightMessages().onPubRec(rec), "PUBREC");
            case PubRel rel -> publishes.onPubRel(rel);
            case PubComp comp ->
                acknowledged(session.outbound().inflightMessages().onPubComp(comp), "PUBCOMP");
            case PingReq _ -> {
                secondsSincePing = 0;
                connection.send(PingResp.INSTANCE);
                context.clientEvents().keepAlive(client);
            }
            case Subscribe subscribe -> subscribes.onSubscribe(subscribe);
            case Unsubscribe unsubscribe -> subscribes.onUnsubscribe(unsubscribe);
            case Disconnect disconnect -> disconnects().onDisconnect(disconnect);
            case Auth auth -> onAuth(auth);
            case Connect _ -> violation(ReasonCode.PROTOCOL_ERROR, "a second CONNECT [MQTT-3.1.0-2]");
            case ConnAck _, SubAck _, UnsubAck _, PingResp _ ->
                violation(ReasonCode.PROTOCOL_ERROR, "a packet that only a server may send");
        }
    }

    /** A tenant may get a rate limit while its clients are connected. */
    private void limitRate(Publish publish) {
        if (rateLimiter == null && membership != null && membership.quota().maxPublishesPerSecond() > 0) {
            rateLimiter = new RateLimiter(this);
        }
        if (rateLimiter != null) {
            rateLimiter.onPublish(publish);
        }
    }

    /** A client that answers in the way of another QoS keeps the identifier taken for ever. */
    private void acknowledged(boolean isInTurn, String packet) {
        if (!isInTurn) {
            violation(ReasonCode.PROTOCOL_ERROR, packet + " for a message that expects a different acknowledgement");
        }
    }

    private void onAuth(Auth auth) {
        if (authentication == null || auth.reason() != ReasonCode.REAUTHENTICATE && !authentication.isRunning()) {
            violation(ReasonCode.PROTOCOL_ERROR, "AUTH without enhanced authentication [MQTT5-4.12.0-6]");
        } else {
            authentication.onAuth(auth);
        }
    }

    @Override
    public void onViolation(ReasonCode reason, String detail) {
        if (state == State.CONNECTED) {
            inbound.onLastPacket(() -> violation(reason, detail));
        } else {
            violation(reason, detail);
        }
    }

    @Override
    public void onReceived(int bytes) {
        count(Counter.BYTES_RECEIVED, bytes);
        if (state == State.CONNECTED) {
            // reading is paused only between packets
            account.charge(Steps.ofBytes(bytes));
        }
        if (connecting != null) {
            connecting.onReceived(bytes);
        }
        contexts.connections(connection.loop()).detectPause(connection.lastReadNanos());
        if (rateLimiter != null) {
            rateLimiter.onReceived(bytes);
        }
    }

    @Override
    public void onSent(int bytes) {
        count(Counter.BYTES_SENT, bytes);
    }

    /** On the page of the loop that the connection is on; the context follows later when it moves. */
    private void count(Counter counter, int bytes) {
        contexts.of(connection.loop()).counters().add(counter, bytes);
    }

    @Override
    public void onWritable() {
        assert connection.loop().isInside();
        if (state == State.CONNECTED) {
            inbound.onWritable();
            session.outbound().drain();
        }
    }

    @Override
    public void onAbandoned() {
        if (state == State.CONNECTING) {
            connecting.onAbandoned();
        }
    }

    @Override
    public void onBroken() {
        inbound.onBroken();
    }

    @Override
    public void onClosed(Throwable cause) {
        assert connection.loop().isInside();
        isTransportClosed = true;
        if (state == State.CONNECTED) {
            // a whole fleet may lose its connections at once
            context.delivery().paced().execute(client, () -> closed(cause));
        } else {
            closed(cause);
        }
    }

    private void closed(Throwable cause) {
        if (state == State.CONNECTED) {
            disconnects().onTransportClosed(cause);
            return;
        }
        if (authorization != null) {
            authorization.close();
        }
        closeLink();
        if (state == State.CONNECTING) {
            if (cause instanceof TimeoutException) {
                context().counters().add(Counter.HANDSHAKE_TIMEOUT);
            }
            state = State.CLOSED;
            connecting.onClosed();
        }
    }

    // ---- the end of a connection

    /** The client broke the protocol: it is told, if its version can, and the connection is closed. */
    void violation(ReasonCode reason, String detail) {
        context.counters().add(Counter.PROTOCOL_VIOLATION);
        LOG.atInfo()
                .addKeyValue(CLIENT_ID, name())
                .log("Client {} at {} was disconnected: {} ({})", name(), remote(), detail, reason);
        if (state == State.CONNECTED) {
            disconnects().onViolation(reason, detail);
        } else if (state == State.CONNECTING) {
            state = State.CLOSED;
            connection.refused(detail);
            connecting.onClosed();
            connection.close(null);
        }
    }

    /** Begins nothing new with a client whose session goes on elsewhere; tells whether neither side would repeat anything there. */
    boolean finish() {
        if (sessionExpirySeconds == 0) {
            return true;
        }
        // messages are ignored only when no acknowledgement can overtake them
        return session.outbound().inflightMessages().finish() && publishes.finish();
    }

    @Override
    public void loseSession(ReasonCode reason, String detail) {
        assert connection.loop().isInside();
        if (state == State.CONNECTED) {
            LOG.atInfo()
                    .addKeyValue(CLIENT_ID, name())
                    .log("Client {} at {} was disconnected: {}", name(), remote(), detail);
            disconnects().onSessionLost(reason, detail);
        }
    }

    static PropertySet reasonString(String text) {
        return text == null
                ? PropertySet.NONE
                : PropertySet.builder().set(Property.REASON_STRING, text).build();
    }

    /** The memory that messages may take. */
    MemoryBudget memory() {
        return context.delivery().memory().budget();
    }

    /** The heap that this connection is charged. */
    int weight() {
        return StateWeight.connection(connection.info().listener());
    }

    /** Moves from CONNECTED to CLOSED, and releases what {@link #connected} has acquired. */
    void disconnected(ReasonCode reason, String detail) {
        memory().add(Holder.WILLS, -willBytes);
        memory().state().addConnection(-weight());
        state = State.CLOSED;
        account.cancel();
        inbound.close();
        if (isTransportClosed) {
            authorization.close();
        }
        contexts.connections(context.loop()).remove(this);
        subscribes.onClosed();
        closeLink();
        context.clientEvents().disconnected(session, reason, detail);
        LOG.atDebug().addKeyValue(CLIENT_ID, name()).log("Client {} at {} disconnected: {}", name(), remote(), detail);
    }

    // ---- called by ConnectFlow

    @Override
    public boolean isReadPaused() {
        return inbound.isPaused() && inbound.suspendsKeepAlive();
    }

    @Override
    public long sessionExpirySeconds() {
        return sessionExpirySeconds;
    }

    /** The connection has moved to the loop of its session. */
    void moved() {
        context = contexts.of(connection.loop());
        authorization.moved(connection.loop());
    }

    /** CONNECT is accepted; the session is attached. */
    void connected(
            Session itsSession, ClientInfo itsClient, long keepAliveNanos, long expirySeconds, int itsWillBytes) {
        willBytes = itsWillBytes;
        memory().add(Holder.WILLS, willBytes);
        memory().state().addConnection(weight());
        context.services()
                .registry()
                .weighIdentity(itsSession, StateWeight.identity(itsClient.clientId(), itsClient.username()));
        state = State.CONNECTED;
        connecting = null;
        session = itsSession;
        client = itsClient;
        keepAlive = new KeepAliveTimer(this, keepAliveNanos);
        sessionExpirySeconds = expirySeconds;
        origin = new Origin(
                Origin.Kind.CUSTOM,
                context.services().node().id(),
                itsClient.clientId(),
                itsClient.username(),
                itsClient.connection().remoteText());
        ConnectionPolicy.Limits limits = itsClient.connection().policy().limits();
        if (limits.publishesPerSecond() > 0 || limits.bytesPerSecond() > 0) {
            rateLimiter = new RateLimiter(this);
        }
        // again, because the tenant may have had no session before
        setMembership(membership);
        account = new WorkAccount(context.delivery().budget());
        publishes = new PublishFlow(this);
        subscribes = new SubscribeFlow(this);
        contexts.connections(context.loop()).add(this);
        keepAlive.start();
    }

    /** The connection used enhanced authentication, so it may re-authenticate [MQTT5-4.12.1-1]. */
    void authenticatedBy(EnhancedAuthFlow flow) {
        authentication = flow;
        flow.connected();
    }

    /** CONNECT is refused; nothing of a session was attached. */
    void refused() {
        state = State.CLOSED;
        closeLink();
    }

    void completeRoutedPublishes() {
        if (session.unreleased().size() > 0) {
            session.inbox().received().completeRouted();
        }
    }

    /** Once a second. */
    void tick(long nowNanos, long nowMillis) {
        assert connection.loop().isInside();
        if (!keepAlive.check(nowNanos)) {
            session.outbound().inflightMessages().retry(LoopConnections.TICK_MILLIS);
            session.outbound().inflightMessages().prepareForPing(++secondsSincePing);
            completeRoutedPublishes();
        }
        review.tick(nowMillis);
        if (link != null) {
            link.review();
        }
        inbound.tick(keepAlive.timeoutNanos());
    }

    String name() {
        return client == null ? connecting.name() : client.clientId();
    }

    String remote() {
        return connection.info().remoteText();
    }
}
