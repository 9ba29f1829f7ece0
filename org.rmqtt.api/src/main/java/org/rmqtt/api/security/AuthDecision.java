package org.rmqtt.api.security;

import java.util.Objects;
import org.rmqtt.api.mqtt.ReasonCode;

/** What an {@link Authenticator} says. */
public sealed interface AuthDecision {
    /** The client is not known here; the next authenticator is asked. */
    AuthDecision UNKNOWN = new Unknown();

    /** The client may connect. */
    AuthDecision ALLOW = new Allow(false);

    /** User name or password is wrong. */
    AuthDecision BAD_CREDENTIALS = new Deny(ReasonCode.BAD_USER_NAME_OR_PASSWORD, null);

    /** Nobody can tell now; the client may try again. */
    AuthDecision UNAVAILABLE = new Deny(ReasonCode.SERVER_UNAVAILABLE, "authentication is not available");

    /**
     * Like {@link #UNAVAILABLE}, with evidence that does not depend on this client, such as a failed probe. A node that refuses all
     * clients with it for 10 s is not ready.
     */
    AuthDecision OUTAGE = new Deny(ReasonCode.SERVER_UNAVAILABLE, "the authentication server is unreachable");

    /** For a client that is not among an authenticator's users. An unverified name is refused even where anonymous clients are allowed, since rules go by names. */
    static AuthDecision stranger(ClientInfo client) {
        return client.claimsName() ? new Unknown(BAD_CREDENTIALS) : UNKNOWN;
    }

    /**
     * Not known here.
     *
     * @param otherwise what holds if no other authenticator knows the client either; null leaves that to {@code allow_anonymous}. An
     *     {@link Allow} counts only if there is no other authenticator: it is for clients that have not proved who they are
     */
    record Unknown(AuthDecision otherwise) implements AuthDecision {
        /** Leaves it to the others. */
        public Unknown() {
            this(null);
        }
    }

    /**
     * The client may connect.
     *
     * @param superuser no authoriser is asked for it
     * @param grant what else holds for this connection
     * @param username replaces the user name of the CONNECT, or null to keep that
     * @param isUsernameVerified whether the authenticator vouches for the resulting user name
     */
    record Allow(boolean superuser, Grant grant, String username, boolean isUsernameVerified) implements AuthDecision {
        /** The grant is not null. */
        public Allow {
            Objects.requireNonNull(grant, "grant");
        }

        /** Vouches for the user name of the CONNECT. */
        public Allow(boolean superuser, Grant grant) {
            this(superuser, grant, null, true);
        }

        /** Without attributes, end and rules. */
        public Allow(boolean superuser) {
            this(superuser, Grant.NONE);
        }

        /** Admits the client under a verified user name, whatever its CONNECT has. */
        public Allow withUsername(String verified) {
            return new Allow(superuser, grant, Objects.requireNonNull(verified, "verified"), true);
        }

        /** Admits the client without vouching for the user name of its CONNECT, so that no rule grants access by it. */
        public Allow withUnverifiedUsername() {
            return new Allow(superuser, grant, null, false);
        }
    }

    /**
     * The client may not connect.
     *
     * @param reason the CONNACK reason code, an error
     * @param reasonString a text for an MQTT 5.0 client, or null
     */
    record Deny(ReasonCode reason, String reasonString) implements AuthDecision {}
}
