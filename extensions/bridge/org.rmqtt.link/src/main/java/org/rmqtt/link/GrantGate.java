package org.rmqtt.link;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.link.LinkConnection;
import org.rmqtt.api.link.LinkGate;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.bridge.settings.QueueLimits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides who may connect as a link, and revokes the connections of a grant that changes. Thread-safe. */
final class GrantGate implements LinkGate {

    private static final Logger LOG = LoggerFactory.getLogger(GrantGate.class);

    private static final String CHANGED = "its grant has changed";
    private static final Duration MIN_SESSION_EXPIRY = Duration.ofDays(1);

    private static final AuthDecision.Deny NO_GRANT = new AuthDecision.Deny(
            ReasonCode.NOT_AUTHORIZED,
            "rmqtt-link has no grant with this link name and user name; check that the grant exists and is enabled, and that any username is the same");
    private static final AuthDecision.Deny WRONG_SECRET = new AuthDecision.Deny(
            ReasonCode.BAD_USER_NAME_OR_PASSWORD,
            "the link's password does not match secret_hash of its grant; set password to the secret that was generated with the grant");

    private record Refused(ReasonCode reason, String text) implements LinkConnection {
        @Override
        public CompletionStage<AuthDecision> admit() {
            return CompletableFuture.completedFuture(new AuthDecision.Deny(reason, text));
        }
    }

    /** The grant has changed while the client was being authenticated. */
    private static final LinkConnection OUTDATED = new Refused(ReasonCode.SERVER_UNAVAILABLE, CHANGED);

    private static final LinkConnection WRONG_TENANT = new Refused(
            ReasonCode.NOT_AUTHORIZED,
            "the link's listener or certificate gives it another tenant than its grant; check tenant of the grant");

    private static final LinkConnection HELD = new Refused(
            ReasonCode.SERVER_UNAVAILABLE,
            "the accepting side has the queue of a removed grant with this name; purge it there, or resume the link there to send it");

    /** Its reason code does not count as a failed login, so the site's retries cause no ban. */
    private static final LinkConnection OLD_PROTOCOL = new Refused(
            ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
            "the link protocol of the dialing side is too old; update the broker that dials");

    /** A control connection's session ends with it. */
    private static final ClientLimits CONTROL_LIMITS = ClientLimits.NONE
            .withMaxQueueMessages(Announcement.MAX_QUEUED)
            .withSessionExpiry(Duration.ZERO)
            .withMaxSessionExpiry(Duration.ofSeconds(1));

    private final Function<LinkPeer, List<LinkStage>> stages;
    private final Predicate<String> isHeld;
    private volatile Map<String, ActiveGrant> grants = Map.of();
    private volatile String obstacle = "";

    /** The predicate is {@link org.rmqtt.api.link.LinkQueues#isHeld}. */
    GrantGate(Function<LinkPeer, List<LinkStage>> stages, Predicate<String> isHeld) {
        this.isHeld = isHeld;
        this.stages = stages;
    }

    /** Replaces the grants. Those that have changed or are gone pass no more messages when this returns. */
    synchronized void configure(List<Table> tables) {
        Map<String, ActiveGrant> before = grants;
        Map<String, ActiveGrant> next = new HashMap<>();
        for (Table table : tables) {
            ActiveGrant old = before.get(table.text("name"));
            boolean isSame = old != null && old.settings().equalsBut(table, Set.of());
            next.put(table.text("name"), old != null && isSame ? old : new ActiveGrant(table, old));
        }
        grants = next;
        before.forEach((name, old) -> {
            ActiveGrant successor = next.get(name);
            if (successor == null) {
                old.revoke("its grant was removed");
            } else if (!successor.equals(old)) {
                old.revoke(successor.settings().flag("paused") ? Grants.PAUSED : CHANGED);
            }
        });
    }

    /** Sets why this node refuses all links; empty if it does not. */
    void setObstacle(String reason) {
        obstacle = reason;
    }

    /** The grant that a local client id belongs to. */
    private @Nullable ActiveGrant grantOf(ClientInfo client) {
        return grants.get(nameOf(client.clientId()));
    }

    /** The link that a local client id belongs to; empty for an ordinary client. */
    static String nameOf(String clientId) {
        return clientId.startsWith(LinkIds.PREFIX)
                ? clientId.substring(LinkIds.PREFIX.length()).split("/", 2)[0]
                : "";
    }

    static boolean isControl(String localClientId) {
        return localClientId.indexOf('/', LinkIds.PREFIX.length()) >= 0;
    }

    @Override
    public AuthDecision checkSecret(ClientInfo client, byte @Nullable [] password) {
        ActiveGrant grant = grantOf(client);
        if (grant == null || !grant.hasSecret()) {
            return AuthDecision.UNKNOWN;
        }
        return grant.isSecret(password) ? AuthDecision.ALLOW : WRONG_SECRET;
    }

    @Override
    public Optional<AuthDecision.Deny> refusal(ClientInfo client) {
        ActiveGrant grant = grantOf(client);
        if (grant == null || !(grant.hasSecret() || grant.isUser(client.username()))) {
            return Optional.of(NO_GRANT);
        }
        String reason = grant.settings().flag("paused") ? Grants.PAUSED : obstacle;
        return reason.isEmpty()
                ? Optional.empty()
                : Optional.of(new AuthDecision.Deny(ReasonCode.SERVER_UNAVAILABLE, reason));
    }

    @Override
    public ClientLimits limits(ClientInfo client) {
        ActiveGrant active = grantOf(client);
        if (active == null) {
            return ClientLimits.NONE;
        }
        if (isControl(client.clientId())) {
            return CONTROL_LIMITS;
        }
        Table grant = active.settings();
        // zero is no limit, and overrides that of the listener
        Duration maxAge = grant.has("queue.max_age") ? grant.duration("queue.max_age") : Duration.ZERO;
        return ClientLimits.NONE
                .withMaxQueueMessages(QueueLimits.of(grant, "queue").maxMessages())
                .withMaxInflight(grant.number("max_inflight"))
                .withMaxSubscriptions(0)
                .withMessageExpiry(maxAge)
                .withMaxSessionExpiry(
                        maxAge.isZero() || maxAge.compareTo(MIN_SESSION_EXPIRY) > 0 ? maxAge : MIN_SESSION_EXPIRY);
    }

    /** Checks the credentials again, against the version of the grant that the connection gets. */
    @Override
    public LinkConnection open(ClientInfo client, Connect connect) {
        ActiveGrant grant = grantOf(Tenant.localView(client));
        if (grant == null
                || grant.settings().flag("paused")
                || !(grant.isUser(client.username())
                        || (client.username() == null && grant.isSecret(connect.password())))) {
            return OUTDATED;
        }
        if (!grant.allows(Tenant.of(client.clientId()))) {
            return WRONG_TENANT;
        }
        String id = client.clientId();
        if (isHeld.test(isControl(Tenant.localView(client).clientId()) ? id.substring(0, id.lastIndexOf('/')) : id)) {
            return HELD;
        }
        return LinkPeer.of(client, connect, grant.settings())
                .<LinkConnection>map(peer -> new GrantedConnection(peer, grant, stages.apply(peer)))
                .orElse(OLD_PROTOCOL);
    }

    /** Logs what has been withheld since the last call. */
    void reportWithheld() {
        grants.forEach((name, grant) -> {
            long count = grant.withheld().sumThenReset();
            if (count > 0) {
                LOG.warn("Link {} dropped {} messages that are outside in or out of its grant", name, count);
            }
        });
    }
}
