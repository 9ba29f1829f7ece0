package org.rmqtt.api.security;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Decides whether a client may connect with the credentials of its CONNECT. The first decision other than {@link
 * AuthDecision.Unknown} counts. Called on the connection's loop: it must not block; slow work goes elsewhere and completes
 * the stage later. A stage that fails refuses the client with Server unavailable.
 */
@ConsumerType
public interface Authenticator {
    /**
     * Looks at one CONNECT.
     *
     * @param client who it is; {@link ClientInfo#superuser()} is false
     * @param password the password, or null; not to be kept nor logged
     * @return the decision, now or later
     */
    CompletionStage<AuthDecision> authenticate(ClientInfo client, byte[] password);

    /**
     * The client id that a client gets, before it is authenticated. Every authenticator is asked, with the result of the previous one.
     *
     * @param isAssigned whether the CONNECT had no client id, so that the broker has generated one
     * @return empty to refuse the client with Client Identifier not valid
     */
    default Optional<String> clientId(ClientInfo client, boolean isAssigned) {
        return Optional.of(client.clientId());
    }

    /** Whether this is asked about clients without a user name also where anonymous clients are allowed. */
    default boolean looksAtAnonymous() {
        return false;
    }

    /**
     * Whether an MQTT 3 client may send a password without a user name, which [MQTT3-3.1.2-22] forbids. The broker closes such a
     * connection unless an authenticator returns true. That one should also override {@link #looksAtAnonymous}.
     */
    default boolean acceptsPasswordWithoutUsername() {
        return false;
    }

    /**
     * Looks at a connected client again, since some authenticator has changed. Who is denied is disconnected.
     *
     * @param letIn whether this authenticator has let the client in
     * @return what it would say to its CONNECT now, as far as it can tell at once and without the password
     */
    default AuthDecision review(ClientInfo client, boolean letIn) {
        return letIn ? client.admission() : AuthDecision.UNKNOWN;
    }
}
