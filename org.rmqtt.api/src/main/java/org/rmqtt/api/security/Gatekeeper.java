package org.rmqtt.api.security;

import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Keeps clients out whatever their credentials are. Asked about every CONNECT before the authenticators, enhanced authentication
 * included, and once more before CONNACK. Called on the connection's loop: it must be quick and must not block.
 */
@ConsumerType
public interface Gatekeeper {
    /** Why a client may not connect; nothing if it may try. */
    Optional<AuthDecision.Deny> bars(ClientInfo client);

    /** Called in place of the first {@link #bars} of a CONNECT, and thus once for each. Override it to count attempts. */
    default Optional<AuthDecision.Deny> barsAttempt(ClientInfo client) {
        return bars(client);
    }

    /**
     * Called in place of {@link #bars} for the client id of a link. Override it to leave out automatic bans, since a site may share its
     * address with devices. Unless the link's own secret has authenticated the client, {@link #barsAttempt} is asked too; its ban then
     * only limits the rate of failed logins.
     */
    default Optional<AuthDecision.Deny> barsLink(ClientInfo client) {
        return bars(client);
    }
}
