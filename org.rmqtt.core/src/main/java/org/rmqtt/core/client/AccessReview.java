package org.rmqtt.core.client;

import java.util.Objects;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Will;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionNotes;
import org.rmqtt.state.Subscription;

/** Lets rules and users that change act on one connected client. Confined to its loop. */
final class AccessReview {
    private static final int LEAST_RETRY_SECONDS = 5;
    private static final int MOST_RETRY_SECONDS = 15;

    private final ClientConnection client;
    private final Authorization.Request will;
    private String letInBy;

    /** The decision of the authenticators, before a CONNECT rule has made the client a superuser. */
    private AuthDecision.Allow admission;

    private int usersVersion;
    private int tenantsVersion;

    /** The {@linkplain Authorization#stamp stamp} at which will and subscriptions were allowed; 0 if they are to be looked at. */
    private int checkedAt;

    private int retryInSeconds;
    private boolean isChecking;

    /** The version of the authorizers that were last asked about the will. */
    private int willVersion;

    /** Null until the client is connected, and if it has no will. */
    private WillPermission willPermission;

    /** For a client that has just been let in; the will may be null. */
    AccessReview(
            ClientConnection client,
            AuthenticationChain.Outcome login,
            Authorization.Request will,
            int tenantsVersion) {
        this.client = client;
        this.tenantsVersion = tenantsVersion;
        this.will = will;
        letInBy = login.by();
        admission = (AuthDecision.Allow) login.decision();
        usersVersion = login.version();
        checkedAt = client.authorization().stamp();
        willVersion = client.context().services().hooks().authorizers().version();
    }

    /** The client has its session, with this will or null. */
    void onConnected(Will stored) {
        Session session = client.session();
        if (stored != null) {
            willPermission = new WillPermission(session, client.nodeAccess(), will, stored, willVersion);
        }
        session.history().setWillAuthorization(willPermission);
        if (session.hasDeniedWillNote()) {
            // the note is about an earlier connection
            SessionNotes.remove(session, Subscription.DENIED_WILL, () -> client.isOpen() && !isWillDenied());
        }
    }

    /** Whether the client may not publish its will any more. */
    boolean isWillDenied() {
        return willPermission != null && willPermission.isDenied();
    }

    /** Once a second. */
    void tick(long nowMillis) {
        Grant grant = client.client().grant();
        if (nowMillis >= grant.endMillis()
                || (grant.deadlineMillis() != Grant.NEVER
                        && client.context().env().currentTimeMillis() >= grant.deadlineMillis())) {
            client.context().counters().add(Counter.AUTH_EXPIRED);
            client.expel(ReasonCode.MAXIMUM_CONNECT_TIME, "its credentials have expired");
        } else if (retryInSeconds > 0 && --retryInSeconds == 0) {
            again();
        }
    }

    /** Something could not be settled; not all clients try again at the same time. */
    void later() {
        retryInSeconds =
                LEAST_RETRY_SECONDS + client.context().env().randomInt(MOST_RETRY_SECONDS - LEAST_RETRY_SECONDS);
    }

    /** The session may have subscriptions that the rules of now have not seen. */
    void again() {
        checkedAt = 0;
        look();
    }

    /** Does nothing if nothing has changed. */
    void look() {
        if (client.link() != null) {
            client.link().review();
        }
        Hooks hooks = client.context().services().hooks();
        boolean haveUsersChanged = usersVersion != AuthenticationChain.version(hooks);
        if (client.isOpen() && haveUsersChanged) {
            AuthenticationChain.Outcome now =
                    new AuthenticationChain(hooks, asItConnected().with(admission)).review(letInBy);
            letInBy = now.by();
            usersVersion = now.version();
            AuthDecision decision = ConnectAuthorization.review(hooks, client.client(), now.decision());
            if (decision instanceof AuthDecision.Deny deny) {
                client.expel(ReasonCode.NOT_AUTHORIZED, Refusal.of(deny).detail());
            } else {
                admission = (AuthDecision.Allow) now.decision();
                client.becomes(client.client().with((AuthDecision.Allow) decision));
            }
        }
        if (client.isOpen()
                && (haveUsersChanged
                        || tenantsVersion != hooks.tenantResolvers().version())) {
            reviewTenant(hooks);
        }
        if (client.isOpen()
                && !isChecking
                && checkedAt != client.authorization().stamp()) {
            checkedAt = client.authorization().stamp();
            client.session().outbound().restrict(client.authorization().readable());
            isChecking = true;
            willVersion = hooks.authorizers().version();
            Permission permission = willPermission == null
                    ? Permission.UNDISPUTED
                    : client.authorization().decide(will, this::willChecked);
            if (permission != null) {
                willChecked(permission);
            }
        }
    }

    /** The client with the client id of its CONNECT. */
    private ClientInfo asItConnected() {
        ClientInfo info = client.client();
        Tenant tenant = client.session().tenant();
        return tenant == null ? info : info.withClientId(tenant.localClientId(info.clientId()));
    }

    private void reviewTenant(Hooks hooks) {
        tenantsVersion = hooks.tenantResolvers().version();
        switch (hooks.tenantOf(asItConnected(), letInBy != null)) {
            case TenantDecision.Refuse refusal -> {
                if (refusal.reason() != ReasonCode.SERVER_UNAVAILABLE) {
                    client.expel(ReasonCode.NOT_AUTHORIZED, refusal.reasonString());
                }
            }
            case TenantDecision.Member member
            when Objects.equals(member.tenant(), client.session().tenant()) -> client.setMembership(member);
            case TenantDecision.None _ when client.session().tenant() == null -> client.setMembership(null);
            case TenantDecision.Member _, TenantDecision.None _ ->
                client.expel(ReasonCode.ADMINISTRATIVE_ACTION, "its tenant has changed");
        }
    }

    private void willChecked(Permission permission) {
        if (!client.isOpen()) {
            return;
        }
        if (!permission.isCertain()) {
            later();
        } else if (willPermission != null) {
            willPermission.reviewed(client, permission.allowed(), willVersion);
        }
        if (client.link() == null && client.authorization().isOpen(Authorizer.Action.SUBSCRIBE)) {
            client.session().outbound().allowAll();
            checked();
            return;
        }
        SubscriptionCheck.run(client, check -> {
            if (checkedAt == client.authorization().stamp()) {
                check.enforce();
            }
            if (!check.isCertain()) {
                later();
            }
            checked();
        });
    }

    private void checked() {
        isChecking = false;
        look();
    }
}
