package org.rmqtt.core.client;

import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.plugin.HookResults;
import org.rmqtt.core.plugin.Hooks;

/** Asks the authorizers whether an authenticated client may connect, and whether it is a superuser. */
final class ConnectAuthorization {
    private static final AuthDecision UNVERIFIED_LINK = new AuthDecision.Deny(
            ReasonCode.NOT_AUTHORIZED,
            "no authenticator has verified the link's user name; add the user, or give the grant a secret_hash");

    private ConnectAuthorization() {}

    /**
     * The decision about a CONNECT: a denial, or the admission, which may have been promoted to a superuser's.
     *
     * @param client with a mounted client id if it has a tenant
     * @param admission the decision of the authenticators
     */
    static AuthDecision decide(Hooks hooks, ClientInfo client, AuthDecision.Allow admission) {
        ClientInfo local = Tenant.localView(client.with(admission));
        boolean isLink = local.clientId().startsWith(LinkIds.PREFIX);
        // a link without a user name has been authenticated by its secret
        if ((isLink && local.username() == null) || client.connection().isInner()) {
            return admission;
        }
        // like any other client, a link on this machine may be anonymous, and the rules then treat its name as a claim
        if (isLink && !local.isUsernameVerified() && !client.connection().isLocal()) {
            return UNVERIFIED_LINK;
        }
        boolean isSuperuser = admission.superuser();
        for (Guarded<Authorizer> each : hooks.authorizers().all()) {
            AuthDecision decision = each.call(
                    authorizer -> HookResults.decision(authorizer.authorizeConnect(local)), AuthDecision.UNAVAILABLE);
            if (decision instanceof AuthDecision.Deny) {
                return decision;
            }
            isSuperuser |= decision instanceof AuthDecision.Allow allow && allow.superuser();
        }
        return new AuthDecision.Allow(
                isSuperuser, admission.grant(), admission.username(), admission.isUsernameVerified());
    }

    /** The same for a connected client, given the authenticators' new decision. An authorizer that fails disconnects nobody. */
    static AuthDecision review(Hooks hooks, ClientInfo client, AuthDecision authentication) {
        if (!(authentication instanceof AuthDecision.Allow admission)) {
            return authentication;
        }
        AuthDecision decision = decide(hooks, client, admission);
        return decision instanceof AuthDecision.Deny deny && deny.reason() == ReasonCode.SERVER_UNAVAILABLE
                ? admission
                : decision;
    }
}
