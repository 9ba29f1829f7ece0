package org.rmqtt.http.api.login;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.rmqtt.http.api.http.Scope;
import org.rmqtt.http.api.http.Tokens;

/**
 * A local account, or the tombstone of a removed one.
 *
 * @param hash the bcrypt hash of the password; empty in a tombstone
 * @param changed Unix time in milliseconds; it grows with each version of the account
 */
record Account(String name, Scope scope, String hash, long changed) {
    private static final long TOMBSTONE_MILLIS = TimeUnit.DAYS.toMillis(365);

    Account {
        Objects.requireNonNull(name);
        Objects.requireNonNull(scope);
        Objects.requireNonNull(hash);
    }

    boolean isRemoved() {
        return hash.isEmpty();
    }

    /** Whether this is a tombstone that nodes without a Raft log no longer need. */
    boolean isExpired(long now) {
        return isRemoved() && changed < now - TOMBSTONE_MILLIS;
    }

    Account at(long time) {
        return new Account(name, scope, hash, time);
    }

    /** Combines this version with one that was made outside the Raft log. That one can neither undo a removal nor raise the scope. */
    Account restrictedBy(Account other) {
        if (other.changed <= changed || (isRemoved() && !other.isRemoved())) {
            return this;
        }
        return other.isRemoved() || other.scope.compareTo(scope) <= 0
                ? other
                : new Account(name, scope, other.hash, other.changed);
    }

    /** A value that changes whenever the password is set. It reveals nothing, because the hash has a random salt. */
    String derive(String purpose) {
        return Tokens.hash(purpose + " " + hash);
    }
}
