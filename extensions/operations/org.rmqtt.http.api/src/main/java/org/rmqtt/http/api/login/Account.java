package org.rmqtt.http.api.login;

import java.util.Objects;
import org.rmqtt.http.api.http.Scope;
import org.rmqtt.http.api.http.Tokens;

/**
 * A local account, or the tombstone of a removed one.
 *
 * @param hash the bcrypt hash of the password; empty in a tombstone
 * @param changed Unix time in milliseconds; the later of two versions wins
 */
record Account(String name, Scope scope, String hash, long changed) {
    Account {
        Objects.requireNonNull(name);
        Objects.requireNonNull(scope);
        Objects.requireNonNull(hash);
    }

    boolean isRemoved() {
        return hash.isEmpty();
    }

    /** A value that changes whenever the password is set. It reveals nothing, because the hash has a random salt. */
    String derive(String purpose) {
        return Tokens.hash(purpose + " " + hash);
    }
}
