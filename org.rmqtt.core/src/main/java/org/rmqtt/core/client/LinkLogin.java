package org.rmqtt.core.client;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.link.LinkGate;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.PasswordDigest;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.plugin.HookResults;
import org.rmqtt.core.plugin.Hooks;

/** How the CONNECT of a link differs from that of a device, until it is authenticated. Confined to the connection's loop. */
final class LinkLogin {
    /** A link's name has 64 characters, and a control connection adds a UUID. */
    private static final int MIN_CLIENT_ID_LIMIT = 128;

    private static final int MAX_KEEP_ALIVE_SECONDS = 65_535;

    private final Hooks hooks;
    private final BannedLinkAttempts attempts;
    private final @Nullable Guarded<LinkGate> gate;
    private final AuthDecision secret;
    private final ClientInfo client;

    LinkLogin(Hooks hooks, BannedLinkAttempts attempts, ClientInfo claimed, byte @Nullable [] password) {
        this.hooks = hooks;
        this.attempts = attempts;
        this.gate = hooks.linkGate();
        this.secret = gate == null
                ? AuthDecision.UNKNOWN
                : gate.call(
                        each -> HookResults.decision(each.checkSecret(claimed, password)), AuthDecision.UNAVAILABLE);
        boolean hasUser = !(secret instanceof AuthDecision.Allow);
        ConnectionInfo connection = claimed.connection();
        this.client = new ClientInfo(
                claimed.clientId(),
                hasUser ? claimed.username() : null,
                claimed.version(),
                false,
                connection.withPolicy(forLink(connection.policy())),
                Grant.NONE,
                hasUser ? claimed.password() : PasswordDigest.NONE,
                claimed.isUsernameVerified());
    }

    /**
     * A link carries many clients' messages, so the listener's rates do not apply. Its session belongs to whoever the grant names, also
     * after that has changed.
     */
    private static ConnectionPolicy forLink(ConnectionPolicy policy) {
        ConnectionPolicy.Access access = policy.access();
        ConnectionPolicy.Delivery delivery = policy.delivery();
        ConnectionPolicy.Limits limits = policy.limits();
        return new ConnectionPolicy(
                new ConnectionPolicy.Access(
                        access.allowAnonymous(),
                        access.certificateName(),
                        access.limitSubscription(),
                        access.delayedPublish(),
                        access.controlCharacters(),
                        ConnectionPolicy.SessionTakeover.ANY),
                new ConnectionPolicy.KeepAlive(
                        0,
                        MAX_KEEP_ALIVE_SECONDS,
                        policy.keepAlive().allowZero(),
                        policy.keepAlive().backoff()),
                new ConnectionPolicy.Delivery(
                        delivery.maxInflight(),
                        delivery.maxQueueMessages(),
                        0,
                        delivery.ratePeriod(),
                        delivery.retryInterval()),
                new ConnectionPolicy.Limits(
                        Math.max(MIN_CLIENT_ID_LIMIT, limits.maxClientIdLength()),
                        limits.maxQos(),
                        limits.maxTopicLevels(),
                        limits.maxSubscriptions(),
                        limits.maxTopicAliases(),
                        LinkIds.maxPacketSize(limits.maxPacketSize())),
                policy.expiry());
    }

    /** The client with a link's policy. It has no user name if the link's secret has authenticated it. */
    ClientInfo client() {
        return client;
    }

    /** Why it may not go on to authentication; null if it may. */
    @Nullable
    Refusal refusal(long nowNanos) {
        Refusal barred = AuthenticationChain.linkBarred(hooks, client);
        if (barred != null) {
            return barred;
        }
        if (secret instanceof AuthDecision.Deny deny) {
            return Refusal.of(deny);
        }
        Refusal ofGate = hooks.linkRefusal(client).map(Refusal::of).orElse(null);
        if (ofGate != null || secret instanceof AuthDecision.Allow) {
            return ofGate;
        }
        // a user's password can be guessed
        Refusal automatic = AuthenticationChain.attemptBarred(hooks, client);
        return automatic != null && automatic.reason() == ReasonCode.BANNED && attempts.tryAcquire(name(), nowNanos)
                ? null
                : automatic;
    }

    /** Null unless the link's secret has authenticated it. The secret gives nothing that a user can have. */
    AuthenticationChain.@Nullable Outcome bySecret() {
        return gate != null && secret instanceof AuthDecision.Allow
                ? new AuthenticationChain.Outcome(AuthDecision.ALLOW, gate.name(), AuthenticationChain.version(hooks))
                : null;
    }

    void onAuthenticated() {
        attempts.succeeded(name());
    }

    private String name() {
        int end = client.clientId().indexOf('/', LinkIds.PREFIX.length());
        return end < 0 ? client.clientId() : client.clientId().substring(0, end);
    }
}
