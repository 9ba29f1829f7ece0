package org.rmqtt.http.api.login;

import java.util.Objects;
import org.rmqtt.http.api.http.Scope;

/**
 * One sign-in of a browser. Times are Unix time in milliseconds.
 *
 * @param id the SHA-256 hash of the cookie
 * @param provider the identity provider's name; empty for a local account or a sign-in link
 * @param credential ties the login of a local account to its password, and that of a sign-in link to its node's token; empty otherwise
 * @param scope at the time of the sign-in; a local account's current scope replaces it
 */
record Login(
        String id,
        String name,
        String provider,
        String credential,
        Scope scope,
        long created,
        long expires,
        boolean ended) {
    Login {
        Objects.requireNonNull(id);
        Objects.requireNonNull(name);
        Objects.requireNonNull(provider);
        Objects.requireNonNull(credential);
        Objects.requireNonNull(scope);
    }

    Login end() {
        return new Login(id, name, provider, credential, scope, created, expires, true);
    }
}
