package org.rmqtt.core.client;

import java.util.Objects;
import java.util.Optional;
import org.rmqtt.api.broker.SpaceView;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.connection.Negotiated;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Auth;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.Property;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.Will;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.PasswordDigest;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.core.limits.memory.StateBudget;
import org.rmqtt.core.limits.memory.StateWeight;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.core.limits.space.Owners;
import org.rmqtt.core.limits.space.SpaceGuard;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.retain.RetainRefusal;
import org.rmqtt.core.session.EarlierMessages;
import org.rmqtt.core.session.LastConnects;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionFetcher;
import org.rmqtt.core.session.SessionServices;
import org.rmqtt.core.topic.DelayedTopic;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Claimant;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.state.LastConnect;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stages from a CONNECT to its CONNACK, from top to bottom: checks, the {@link HandshakeSlot},
 * authentication, authorization, admission, the {@link SessionClaim},
 * and the reply. Confined to the connection's loop. Nothing is read from the client while a stage waits.
 */
final class ConnectFlow {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectFlow.class);

    private static final Refusal QUEUE_FULL =
            new Refusal(ReasonCode.SERVER_BUSY, "too many connections are waiting for a handshake slot");

    private final ClientConnection client;
    private final Connection connection;
    private final LoopContexts contexts;

    private Connect connect;
    private ConnectCheck check;
    private SessionClaim sessionClaim;
    private HandshakeSlot slot;
    private long receivedBytes;
    private ClientInfo info;
    private Will will;
    private PropertySet accepted;
    private EnhancedAuthFlow enhanced;
    private OwnerCheck owner;
    private SubscriptionCheck inherited;
    private boolean closed;
    private boolean settled;
    private int willBytes;

    /** Null unless the client id is that of a link. */
    private LinkLogin linkLogin;

    /** Null unless other nodes wait with the session until this CONNECT is answered. */
    private Runnable fetched;

    /** Null unless it is a link's connection. */
    private SiteAdmission site;

    ConnectFlow(ClientConnection client, LoopContexts contexts) {
        this.client = client;
        this.connection = client.connection();
        this.contexts = contexts;
    }

    String name() {
        return info == null ? "(none)" : info.clientId();
    }

    void onPacket(MqttPacket packet) {
        switch (packet) {
            case Connect first when connect == null -> begin(first);
            case Auth auth when enhanced != null -> enhanced.onAuth(auth);
            default -> client.violation(ReasonCode.PROTOCOL_ERROR, "a packet before CONNACK [MQTT5-3.1.2-30]");
        }
    }

    // ---- checks

    private void begin(Connect first) {
        if (!first.version().isV5()
                && first.username() == null
                && first.password() != null
                && !AuthenticationChain.acceptsPasswordWithoutUsername(
                        services().hooks())) {
            client.violation(
                    ReasonCode.MALFORMED_PACKET,
                    "[MQTT3-3.1.2-22] the Password Flag is set without the User Name Flag");
            return;
        }
        // only the removal of its grant ends the session of a link
        connect = LinkIds.isDataSession(first.clientId()) ? resuming(first) : first;
        sessionClaim = new SessionClaim(this, client, contexts);
        check = new ConnectCheck(
                connect, connection.info().policy(), contexts.limits().maxWillBytes());
        String clientId = first.clientId().isEmpty()
                ? client.context().env().randomUuid().toString().replace("-", "")
                : first.clientId();
        String username = ConnectCheck.username(first, connection.info());
        info = new ClientInfo(
                clientId,
                username,
                first.version(),
                false,
                connection.info(),
                Grant.NONE,
                PasswordDigest.of(first.password()),
                connection.info().policy().access().certificateName() != ConnectionPolicy.CertificateName.NONE);
        Optional<String> given = connection.info().isInner()
                ? Optional.of(clientId)
                : AuthenticationChain.clientId(
                        services().hooks(), info, first.clientId().isEmpty());
        clientId = given.orElse(clientId);
        info = info.withClientId(clientId);
        if (clientId.startsWith(LinkIds.PREFIX)) {
            linkLogin =
                    new LinkLogin(services().hooks(), client.nodeAccess().bannedLinkAttempts(), info, first.password());
            info = linkLogin.client();
            check = new ConnectCheck(
                    first, info.connection().policy(), contexts.limits().maxWillBytes());
        }
        client.context().clientEvents().connectReceived(ClientNames.withoutToken(info), connect);
        Refusal refusal = check.refusal();
        Refusal closure = contexts.limits().closure();
        if (closure != null) {
            refusal = closure;
        } else if (SessionKind.of(clientId).isInternal() && !connection.info().isInner()) {
            refusal = new Refusal(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID, "this client id is reserved for the broker");
        } else if (given.isEmpty()) {
            refusal = new Refusal(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID, "an authenticator rejects this client id");
        } else if (Tenant.isMounted(clientId)) {
            refusal = new Refusal(
                    ReasonCode.CLIENT_IDENTIFIER_NOT_VALID, "client ids below " + Tenant.ROOT + " are reserved");
        } else if (refusal == null
                && first.will() != null
                && first.will().retain()
                && !services().retained().isAvailable()) {
            refusal = new Refusal(ReasonCode.RETAIN_NOT_SUPPORTED, RetainRefusal.DISABLED.text());
        } else if (refusal == null
                && check.hasDelayedWill()
                && services().delayed().refusesWill(first.will())) {
            refusal = new Refusal(ReasonCode.QUOTA_EXCEEDED, DelayedMessages.FULL + " to accept a delayed will");
        } else if (refusal == null) {
            refusal = linkLogin == null
                    ? AuthenticationChain.attemptBarred(services().hooks(), ClientNames.withoutToken(info))
                    : linkLogin.refusal(client.context().env().nanoTime());
        }
        if (refusal != null) {
            refuse(refusal);
            return;
        }
        connection.pauseReading();
        Runnable next = () -> withSlot(this::authenticate);
        if (contexts.batcher(connection.loop()).defer(connection.pendingHandshakes(), next)) {
            return;
        }
        if (!connection.info().isInner()
                && (services().node().incarnation() < BrokerState.FIRST_STANDALONE_INDEX
                        || services().registry().get(clientId) != null)) {
            // the end of the stream may be right behind the CONNECT
            connection.loop().afterInput(next);
        } else {
            next.run();
        }
    }

    private static Connect resuming(Connect asked) {
        return new Connect(
                asked.version(),
                asked.clientId(),
                false,
                asked.keepAliveSeconds(),
                asked.username(),
                asked.password(),
                asked.will(),
                asked.properties(),
                asked.bridge());
    }

    /** Counts the memory that the connection holds while it waits. */
    void onReceived(int bytes) {
        receivedBytes += bytes;
    }

    private void withSlot(Runnable next) {
        if (closed) {
            return;
        }
        slot = new HandshakeSlot(
                connection, ClientNames.withoutToken(info), services().throttled());
        slot.acquire(
                receivedBytes,
                () -> {
                    if (!closed) {
                        next.run();
                    }
                },
                () -> refuse(QUEUE_FULL));
    }

    // ---- authentication

    private void authenticate() {
        if (connection.info().isInner()) {
            authenticated(new AuthenticationChain.Outcome(new AuthDecision.Allow(true, Grant.NONE), "the broker", 0));
            return;
        }
        client.context().counters().add(Counter.AUTHENTICATE);
        String method = connect.properties().string(Property.AUTHENTICATION_METHOD);
        AuthenticationChain.Outcome bySecret = linkLogin == null ? null : linkLogin.bySecret();
        if (bySecret != null && method != null) {
            refuse(new Refusal(ReasonCode.BAD_AUTHENTICATION_METHOD, "this link is authenticated by its secret"));
        } else if (bySecret != null) {
            authenticated(bySecret);
        } else if (method != null) {
            // the client sets the pace of the exchange, so it holds no slot meanwhile
            slot.release();
            enhanced = EnhancedAuthFlow.forConnect(
                    client,
                    info,
                    method,
                    () -> withSlot(() -> authenticated(
                            new AuthenticationChain.Outcome(AuthDecision.ALLOW, "the method " + method, 0))),
                    this::refuse);
            if (enhanced != null) {
                enhanced.begin(connect.properties().binary(Property.AUTHENTICATION_DATA));
            }
        } else {
            new AuthenticationChain(services().hooks(), info)
                    .authenticate(connect.password(), connection.loop(), slot, this::authenticated);
        }
    }

    private void authenticated(AuthenticationChain.Outcome login) {
        if (login.decision() instanceof AuthDecision.Deny deny) {
            refuse(
                    Refusal.of(deny),
                    LoginFailure.explain(login, deny, info.username(), connect.password() != null),
                    LoginFailure.advice(login, info));
            return;
        }
        slot.onAuthenticated();
        if (linkLogin != null) {
            linkLogin.onAuthenticated();
        }
        if (login.by() == null) {
            client.context().counters().add(Counter.AUTH_ANONYMOUS);
        }
        if (closed) {
            return;
        }
        String claimedName = info.username();
        AuthDecision.Allow admission = (AuthDecision.Allow) login.decision();
        info = info.with(admission);
        Refusal byName = ClientNames.refusal(
                info.clientId(), info.username(), connection.info().policy());
        if (byName == null && !Objects.equals(claimedName, info.username())) {
            // before the claim, which would take over the session
            byName = AuthenticationChain.barred(services().hooks(), info);
        }
        if (byName != null) {
            refuse(byName);
            return;
        }
        if (info.grant().endMillis() <= client.context().env().systemMillis()) {
            refuse(new Refusal(ReasonCode.NOT_AUTHORIZED, "its credentials have expired"));
            return;
        }
        int tenantsVersion = services().hooks().tenantResolvers().version();
        if (!authorizeConnect(login, admission) || !applyLimits()) {
            return;
        }
        if (linkLogin != null) {
            admitLink(() -> authorize(login, tenantsVersion));
        } else {
            authorize(login, tenantsVersion);
        }
    }

    private void admitLink(Runnable next) {
        LinkGuard link = LinkGuard.open(client, info, connect);
        if (link == null) {
            refuse(LinkGuard.UNAVAILABLE);
            return;
        }
        client.setLink(link);
        link.admit(refusal -> {
            if (closed) {
                return;
            }
            if (refusal == null) {
                next.run();
            } else {
                refuse(refusal);
            }
        });
    }

    private void authorize(AuthenticationChain.Outcome login, int tenantsVersion) {
        Authorization.Request request = connect.will() == null ? null : prepareWill(connect.will());
        if (request == null && connect.will() != null) {
            awaitInterceptor(() -> authorize(login, tenantsVersion));
            return;
        }
        if (request != null && will == null) {
            refuse(new Refusal(ReasonCode.TOPIC_NAME_INVALID, TenantBoundary.TOO_LONG));
            return;
        }
        client.letIn(info, login, request, tenantsVersion);
        owner = new OwnerCheck(this, client, info, ConnectCheck.username(connect, connection.info()));
        Permission permission =
                will == null ? Permission.UNDISPUTED : client.authorization().decide(request, this::willAuthorized);
        if (permission != null) {
            willAuthorized(permission);
        }
    }

    /** Applies the CONNECT rules and resolves the tenant; false if the client has been refused. */
    private boolean authorizeConnect(AuthenticationChain.Outcome login, AuthDecision.Allow admission) {
        // a superuser needs no tenant, but a rule may also depend on the tenant
        AuthDecision decision = ConnectAuthorization.decide(services().hooks(), info, admission);
        if (decision instanceof AuthDecision.Allow allow) {
            info = info.with(allow);
        }
        if (!resolveTenant(login)) {
            return false;
        }
        if (client.membership() != null) {
            decision = ConnectAuthorization.decide(services().hooks(), info, admission);
        }
        if (decision instanceof AuthDecision.Deny deny) {
            refuse(Refusal.of(deny));
            return false;
        }
        info = info.with((AuthDecision.Allow) decision);
        return true;
    }

    /** Mounts the client id if the client has a tenant; false if the client has been refused. */
    private boolean resolveTenant(AuthenticationChain.Outcome login) {
        return switch (services().hooks().tenantOf(info, login.by() != null)) {
            case TenantDecision.None _ -> true;
            case TenantDecision.Refuse refusal -> {
                refuse(Refusal.of(new AuthDecision.Deny(refusal.reason(), refusal.reasonString())));
                yield false;
            }
            case TenantDecision.Member member -> {
                info = info.withClientId(member.tenant().mountClientId(info.clientId()));
                client.setMembership(member);
                // before the claim, which would take over the session
                Refusal barred = AuthenticationChain.barred(services().hooks(), info);
                if (barred != null) {
                    refuse(barred);
                }
                yield barred == null;
            }
        };
    }

    /** Replaces the listener's limits by the client's own; false if the client has been refused. */
    private boolean applyLimits() {
        ClientLimits limits = connection.info().isInner()
                ? ClientLimits.NONE
                : services().hooks().limitsOf(Tenant.localView(info));
        if (limits == null) {
            refuse(new Refusal(ReasonCode.SERVER_UNAVAILABLE, "a plug-in failed to set the client's limits"));
            return false;
        }
        if (client.membership() != null) {
            limits = limits.orElse(client.membership().limits());
        }
        ClientInfo limited = info.withLimits(limits.orElse(info.grant().limits()));
        if (limited != info) {
            info = limited;
            check = new ConnectCheck(
                    connect, info.connection().policy(), contexts.limits().maxWillBytes());
        }
        return true;
    }

    // ---- authorization of the will and of existing subscriptions

    /** An interceptor could not decide the will's topic. Retries if it is being replaced, and refuses the client otherwise. */
    private void awaitInterceptor(Runnable retry) {
        var waiting = services().hooks().publishInterceptors().waiting();
        if (waiting == null) {
            refuse(new Refusal(ReasonCode.SERVER_UNAVAILABLE, "a plug-in failed to check the will's topic"));
            return;
        }
        waiting.thenRun(() -> connection.loop().execute(() -> {
            if (!closed) {
                retry.run();
            }
        }));
    }

    /**
     * Sets the will as it is stored, unless it cannot be mounted, and returns the request for the topic that it will be published to.
     * Returns null if an interceptor fails or is missing.
     */
    private Authorization.Request prepareWill(Will asked) {
        DelayedTopic delayed = check.hasDelayedWill() ? DelayedTopic.parse(asked.topic()) : null;
        String topic =
                services().hooks().topicOf(Tenant.localView(info), delayed == null ? asked.topic() : delayed.topic());
        if (topic == null) {
            return null;
        }
        will = DelayedTopic.withTopic(asked, topic);
        if (client.membership() != null) {
            will = TenantBoundary.mount(client.membership().tenant(), will);
        }
        if (will != null && delayed != null) {
            will = DelayedTopic.withTopic(will, new DelayedTopic(delayed.seconds(), will.topic()).forWill());
        }
        return new Authorization.Request(Authorizer.Action.PUBLISH, topic, asked.qos(), asked.retain());
    }

    /** A will is a PUBLISH that the client asks for in advance. */
    private void willAuthorized(Permission permission) {
        if (closed) {
            return;
        }
        SessionFetcher fetcher = services().cluster().fetcher();
        if (!permission.allowed()
                && permission.isCertain()
                && client.authorization().discardsDeniedWill()) {
            dropWill();
            willAuthorized(Permission.UNDISPUTED);
        } else if (!permission.allowed()) {
            refuse(new Refusal(
                    permission.isCertain() ? ReasonCode.NOT_AUTHORIZED : ReasonCode.SERVER_UNAVAILABLE,
                    permission.explained("not authorized to publish the will to its topic")));
        } else if (fetcher == null || connection.info().isInner()) {
            checkSession();
        } else {
            owner.checkOtherNodes(fetcher, () -> fetchSession(fetcher));
        }
    }

    private void fetchSession(SessionFetcher fetcher) {
        long fetchNanos = client.context().env().nanoTime();
        PluginAnswers.on(
                connection.loop(),
                fetcher.fetch(info.clientId(), connect.cleanStart() && !refusesTakeover()),
                done -> {
                    fetched = done;
                    sessionClaim.onFetched(fetchNanos);
                    if (closed) {
                        done.run();
                    } else {
                        checkSession();
                    }
                },
                failure -> refuse(new Refusal(
                        ReasonCode.SERVER_UNAVAILABLE,
                        Objects.requireNonNullElse(failure.getCause(), failure).getMessage())));
    }

    private boolean refusesTakeover() {
        return info.connection().policy().access().sessionTakeover() == ConnectionPolicy.SessionTakeover.REFUSE;
    }

    private void checkSession() {
        TakeoverWait.await(client, name(), this::paceLargeSession);
    }

    private void paceLargeSession() {
        if (connect.cleanStart()) {
            admit();
        } else {
            contexts.largeSessions().pace(client, info, needsSubscriptionCheck(), this::checkSubscriptions);
        }
    }

    private boolean needsSubscriptionCheck() {
        ClientRecord known = client.context().delivery().routing().client(info.clientId());
        return !client.authorization().isOpen(Authorizer.Action.SUBSCRIBE)
                || (known != null && known.hasNotes() && !connection.info().isInner())
                || client.link() != null
                || !services().hooks().filterInterceptors().isEmpty()
                || client.context().delivery().backlog().isOn();
    }

    private void checkSubscriptions() {
        if (needsSubscriptionCheck()) {
            SubscriptionCheck.run(client, this::subscriptionsChecked);
        } else {
            admit();
        }
    }

    /** The session may be from the time of other rules, or of another user. */
    private void subscriptionsChecked(SubscriptionCheck checked) {
        inherited = checked;
        if (checked.isCertain()) {
            admit();
        } else {
            refuse(SubscriptionCheck.UNAVAILABLE);
        }
    }

    /** The log has refused the claim, because another identity owns the session. */
    void onOtherIdentity() {
        if (!closed) {
            owner.onOtherIdentity(contexts.largeSessions(), this::admit);
        }
    }

    /** The client is authorized for the subscriptions of another identity's session. */
    void inherits(SubscriptionCheck checked) {
        if (resumes()) {
            inherited = checked;
        }
    }

    // ---- admission

    void admit() {
        Refusal closure = contexts.limits().closure();
        if (closure != null) {
            // it has left its cluster meanwhile: the session is elsewhere
            refuse(closure);
            return;
        }
        if (client.context().delivery().persistence().journal().node().awaitsRecovery()) {
            refuse(AdmissionWatch.STORAGE_NOT_OPEN);
            return;
        }
        SessionServices services = client.context().services();
        if (sessionClaim.checkLeftBehind()) {
            refuse(SessionClaim.LEFT_BEHIND);
            return;
        }
        String unavailable = connection.info().isInner()
                ? ""
                : services.cluster()
                        .gate()
                        .refusal(resumes() && services.registry().get(name()) == null);
        if (!unavailable.isEmpty()) {
            refuse(new Refusal(ReasonCode.SERVER_UNAVAILABLE, unavailable));
            return;
        }
        if (client.link() != null && !sessionClaim.isGranted()) {
            site = SiteAdmission.of(client.link(), client.context(), info.clientId());
            Refusal taken = site.refusal();
            if (taken != null) {
                refuse(taken);
                return;
            }
        }
        if (belongsOnAnotherNode()) {
            refuse(new Refusal(ReasonCode.SERVER_UNAVAILABLE, "the session storage of this node is full or failing"));
            return;
        }
        int max = connection.info().isInner() || linkLogin != null
                ? 0
                : contexts.limits().maxSessions();
        if (max > 0 && services.registry().size() >= max && services.registry().get(info.clientId()) == null) {
            refuse(new Refusal(ReasonCode.QUOTA_EXCEEDED, "the node has reached its session limit: " + max));
            return;
        }
        TenantDecision.Member member = client.membership();
        int quota = member == null ? 0 : member.quota().maxSessions();
        if (quota > 0
                && services.registry().size(member.tenant()) >= quota
                && services.registry().get(info.clientId()) == null) {
            refuse(new Refusal(ReasonCode.QUOTA_EXCEEDED, "the tenant has reached its session limit: " + quota));
            return;
        }
        willBytes = will == null ? 0 : Weight.of(will);
        if (willBytes > 0 && !client.memory().admitsWill(willBytes)) {
            refuse(new Refusal(ReasonCode.QUOTA_EXCEEDED, "not enough memory for the will message"));
            return;
        }
        if (isLargeOwner()) {
            client.memory().notices().stateRefused(Counter.CONNECT_REFUSED_MEMORY, info.clientId());
            refuse(new Refusal(
                    ReasonCode.QUOTA_EXCEEDED,
                    "the memory limit is near, and this user or address has more than a tenth of it"));
            return;
        }
        accepted = ConnAckProperties.of(
                connect,
                info,
                check,
                enhanced,
                services.retained().isAvailable(),
                contexts.limits().hasSharedSubscriptions());
        if (ConnAckProperties.size(accepted) > check.maximumPacketSize()) {
            refuse(new Refusal(
                    ReasonCode.PACKET_TOO_LARGE,
                    "CONNACK exceeds the client's Maximum Packet Size of " + check.maximumPacketSize()));
            return;
        }
        long reserved = connection.info().isInner() ? 0 : reserveMemory();
        if (reserved >= 0) {
            if (!settled) {
                services.cluster().beginClaim(connection.id());
            }
            sessionClaim.submit(info, reserved);
        } else {
            client.memory().notices().stateRefused(Counter.CONNECT_REFUSED_MEMORY, info.clientId());
            refuse(new Refusal(ReasonCode.QUOTA_EXCEEDED, "the memory limit for client state is reached"));
        }
    }

    /** A large owner gets no new session, but can connect to those that it has. */
    private boolean isLargeOwner() {
        SpaceGuard space = client.memory().space();
        return !connection.info().isInner()
                && linkLogin == null
                && !contexts.limits().hasSession(info.clientId())
                && (space.refuses(SpaceView.Store.STATE, () -> Owners.of(info))
                        || (will != null && space.refuses(SpaceView.Store.WILLS, () -> Owners.of(info))));
    }

    private boolean belongsOnAnotherNode() {
        ClusterCapacity capacity =
                client.context().delivery().persistence().journal().node().clusterCapacity();
        if (capacity.isAvailable()
                || sessionClaim.isGranted()
                || SessionKind.of(info.clientId()).isBoundToNode()) {
            return false;
        }
        ClientRecord known = client.context().delivery().routing().client(info.clientId());
        InboxPlace place = known == null ? null : known.inbox();
        return (expirySeconds() > 0 || (resumes() && place != null)) && capacity.refusesSession(place);
    }

    /** The bytes that were reserved in the state budget, or -1 if they do not fit. */
    private long reserveMemory() {
        StateBudget budget = client.memory().state();
        boolean exists = contexts.limits().hasSession(info.clientId());
        long bytes = client.weight()
                + StateWeight.identity(info.clientId(), info.username())
                + (exists
                        ? willBytes
                        : StateWeight.SESSION
                                + StateWeight.client(info.clientId(), check.sessionExpirySeconds() > 0, willBytes)
                                + StateWeight.lastConnect(lastConnect(true).size()));
        boolean fits = exists ? budget.reserveToResume(bytes, will != null) : budget.reserve(bytes);
        return fits ? bytes : -1;
    }

    // ---- what the claim needs

    Command.Claim claimCommand(long fence) {
        SessionServices services = client.context().services();
        Claimant claimant = owner.claimant();
        LastConnect last = lastConnect(claimant.identity() != 0 && linkLogin == null);
        return new Command.Claim(
                services.node(),
                info.clientId(),
                connection.id(),
                connect.cleanStart(),
                check.sessionExpirySeconds(),
                will,
                info.connection().policy().delivery().maxQueueMessages(),
                client.context().env().currentTimeMillis(),
                services.cluster().inboxes().silentNodes(),
                claimant,
                fence,
                site == null ? last : site.stored(last),
                services.presence().numbers().now());
    }

    /** Null unless it is a link's connection. */
    SiteAdmission site() {
        return site;
    }

    private LastConnect lastConnect(boolean isOwnerVerified) {
        return expirySeconds() == 0 || connection.info().isInner()
                ? LastConnect.NONE
                : LastConnects.of(
                        info,
                        isOwnerVerified,
                        connect.cleanStart(),
                        check.keepAliveSeconds(),
                        client.context().env().currentTimeMillis());
    }

    boolean resumes() {
        return !connect.cleanStart();
    }

    long expirySeconds() {
        return check.sessionExpirySeconds();
    }

    boolean isClosed() {
        return closed;
    }

    boolean hasWill() {
        return will != null;
    }

    /** The will has been published already. */
    void dropWill() {
        will = null;
    }

    /** The next claim publishes the will that a cluster has imported, so a connection that has one is refused. */
    void refuseIfWillImported() {
        if (will != null) {
            refuse(new Refusal(ReasonCode.SERVER_BUSY, "the node joined a cluster during CONNECT"));
            closed = true;
            onAbandoned();
            dropWill();
        }
    }

    // ---- CONNACK

    /** Attaches the connection to its session, on that session's loop. */
    void accept(Session claimed, CommandReply.Claimed claim) {
        long expiry = check.sessionExpirySeconds();
        Refusal closure = contexts.limits().closure();
        Refusal meanwhile = closure != null
                ? closure
                : AuthenticationChain.barred(services().hooks(), info);
        if (meanwhile == null && client.link() != null) {
            meanwhile = client.link().revocation();
        }
        if (meanwhile != null) {
            sessionClaim.abandon(expiry);
            refuse(meanwhile);
            return;
        }
        int keepAlive = check.keepAliveSeconds();
        client.connected(
                claimed,
                info,
                ConnectCheck.keepAliveNanos(
                        keepAlive, info.connection().policy().keepAlive().backoff()),
                expiry,
                willBytes);
        claimed.attach(client, info, connect, claim.sessionPresent(), keepAlive);
        claimed.history().setLeaving(null);
        connection.negotiated(new Negotiated(
                check.maximumPacketSize(),
                connect.properties().integer(Property.TOPIC_ALIAS_MAXIMUM, 0),
                connect.properties().integer(Property.REQUEST_PROBLEM_INFORMATION, 1) == 1));
        // MQTT 3.1 has no Session Present: the byte is reserved
        boolean present = claim.sessionPresent() && info.version() != MqttVersion.V3_1;
        connection.send(new ConnAck(present, ReasonCode.SUCCESS, accepted));
        if (enhanced != null) {
            client.authenticatedBy(enhanced);
        }
        settle(Counter.CONNACK);
        if (!connection.info().isInner()) {
            contexts.admitted(connection.loop());
        }
        client.context().clientEvents().connected(claimed, connect, claim.sessionPresent(), claim.connectionNumber());
        LOG.atDebug()
                .addKeyValue(ClientConnection.CLIENT_ID, info.clientId())
                .log("Client {} at {} connected, epoch {}", info.clientId(), client.remote(), claim.epoch());
        if (client.link() != null) {
            client.link().onConnected();
        }
        claimed.outbound().restrict(client.authorization().readable(), claim.inheritedMillis());
        client.review().onConnected(will);
        if (inherited == null) {
            claimed.outbound().allowAll();
        } else if (claim.sessionPresent()) {
            claimed.outbound().withholdInherited();
            inherited.enforce();
            EarlierMessages.resumed(claimed, inherited.allowedTexts());
        }
        claimed.outbound()
                .attach(connection, info.connection().policy(), info.version().isV5(), check.receiveMaximum());
        connection.resumeReading();
        connect = null;
        if (inherited != null && inherited.count() != claimed.subscriptions()) {
            // the connection before has changed them meanwhile
            client.review().again();
        } else {
            client.review().look();
        }
        client.subscribes().onConnected();
    }

    private SessionServices services() {
        return client.context().services();
    }

    void refuse(Refusal refusal) {
        refuse(refusal, refusal.detail(), "");
    }

    /** The explanation and the advice are for the operator. The client must not learn, for example, which user names exist. */
    private void refuse(Refusal refusal, String explanation, String advice) {
        connection.refused(explanation);
        client.refused();
        count(refusal.reason());
        if (slot != null && isAuthError(refusal.reason())) {
            slot.onBadCredentials();
        }
        // the cluster measures its log itself, and reports the recovery without a delay
        if (refusal != SessionClaim.LOG_UNAVAILABLE
                && refusal != SessionClaim.LEFT_BEHIND
                && check.refusal() == null
                // a paused or refused link has its own alarm, and says nothing about other clients
                && linkLogin == null
                && !connection.info().isInner()) {
            contexts.admissions().refused(refusal, client.context().env().nanoTime());
        }
        LOG.atInfo()
                .addKeyValue(ClientConnection.CLIENT_ID, info.clientId())
                .log(
                        "Client {} at {} was refused: {} ({}){}",
                        info.clientId(),
                        client.remote(),
                        refusal.detail(),
                        refusal.reason(),
                        advice);
        settle(Counter.CONNACK);
        client.context()
                .clientEvents()
                .refused(ClientNames.withoutToken(info), connect, refusal.reason(), refusal.detail());
        if (!closed) {
            int most = check.maximumPacketSize();
            connection.close(
                    most < ConnAckProperties.LEAST_BYTES
                            ? null
                            : new ConnAck(false, refusal.reason(), ConnAckProperties.of(refusal, most)));
        }
    }

    private static boolean isAuthError(ReasonCode reason) {
        return reason == ReasonCode.BAD_USER_NAME_OR_PASSWORD || reason == ReasonCode.NOT_AUTHORIZED;
    }

    private void count(ReasonCode reason) {
        var counters = client.context().counters();
        counters.add(Counter.CONNACK_ERROR);
        if (isAuthError(reason)) {
            counters.add(Counter.CONNACK_AUTH_ERROR);
            if (info.username() == null) {
                counters.add(Counter.AUTH_ANONYMOUS_ERROR);
            }
        } else if (reason == ReasonCode.SERVER_UNAVAILABLE) {
            counters.add(Counter.CONNACK_UNAVAILABLE);
        }
    }

    /** Each CONNECT ends in one of two ways, whatever comes later. */
    private void settle(Counter end) {
        if (!settled) {
            settled = true;
            if (slot != null) {
                slot.release();
            }
            services().cluster().endClaim(connection.id());
            client.context().counters().add(end);
            if (fetched != null) {
                fetched.run();
            }
        }
    }

    /** The client has closed its side of the connection, so its queued work is dropped. */
    void onAbandoned() {
        if (slot != null) {
            slot.abandon();
        }
        if (client.authorization() != null) {
            client.authorization().abandon();
        }
    }

    /** The connection went away before CONNACK. A claim that was granted is still final: the session goes offline. */
    void onClosed() {
        closed = true;
        if (connect != null) {
            settle(Counter.HANDSHAKE_ABANDONED);
        }
        if (sessionClaim != null) {
            sessionClaim.onClosed();
        }
    }
}
