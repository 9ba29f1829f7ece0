package org.rmqtt.api.login;

import java.net.URI;
import java.util.Map;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A service that signs operators in at another site. The HTTP API uses the one with the highest ranking, binds each attempt to its
 * browser, and stores the resulting login.
 *
 * <p>An attempt may finish on another node, so a provider stores nothing between the two calls. Both run on threads of the HTTP server,
 * up to eight at a time, and may block for a bounded time.
 */
@ConsumerType
public interface IdentityProvider {
    /**
     * One sign-in. Both calls get equal values.
     *
     * @param callback the URL that the browser has to return to
     * @param state the browser has to return it as the query parameter {@code state}
     * @param secret random, and known only to the browser and the broker; derive a nonce or a PKCE verifier from it
     */
    record Attempt(URI callback, String state, String secret) {
        @Override
        public String toString() {
            return "Attempt[" + callback + "]";
        }
    }

    /** A short word such as {@code oidc}, which is appended to the names of its users. Their logins are valid only while it is registered. */
    String name();

    /** The HTTP or HTTPS URL to send the browser to. */
    URI begin(Attempt attempt) throws LoginException;

    /**
     * Identifies the user of a browser that has returned with the right state.
     *
     * @param parameters the query of the callback
     */
    Operator finish(Attempt attempt, Map<String, String> parameters) throws LoginException;
}
