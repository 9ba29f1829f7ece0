package org.rmqtt.http.api.login;

import java.util.Map;
import java.util.Objects;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Scope;

/**
 * A request to change one account. Its outcome depends only on the accounts that it is applied to, so every node decides alike.
 *
 * @param scope the new scope, or null to keep it
 * @param hash the new password's hash; empty to remove the account, or null to keep it
 * @param replaces the hash that the account must have, if its owner changes the password
 */
record AccountChange(
        Id id,
        String author,
        String name,
        @Nullable Scope scope,
        @Nullable String hash,
        @Nullable String replaces) {
    private static final int MAX_ACCOUNTS = 1000;

    /** {@code time} is later than the version of the account that the author has seen. */
    record Id(long time, long nonce) {}

    AccountChange {
        Objects.requireNonNull(id);
        Objects.requireNonNull(author);
        Objects.requireNonNull(name);
    }

    /**
     * The account's next version.
     *
     * @throws ApiException if the change is refused
     */
    Account applyTo(Map<String, Account> accounts) {
        Account previous = accounts.get(name);
        Account old = previous == null || previous.isRemoved() ? null : previous;
        if (replaces != null && (old == null || !old.hash().equals(replaces))) {
            throw new ApiException(409, "the account was changed in the meantime");
        }
        long time = Math.max(id.time(), previous == null ? 0 : previous.changed() + 1);
        return old == null
                ? created(accounts, time)
                : new Account(
                        name,
                        Objects.requireNonNullElse(scope, old.scope()),
                        Objects.requireNonNullElse(hash, old.hash()),
                        time);
    }

    private Account created(Map<String, Account> accounts, long time) {
        if ("".equals(hash)) {
            throw ApiException.missing("unknown account " + name);
        } else if (hash == null || scope == null) {
            throw ApiException.bad("field " + (hash == null ? "password" : "scope") + " is missing");
        } else if (!accounts.containsKey(name)
                && accounts.values().stream()
                                .filter(each -> !each.isExpired(time))
                                .count()
                        >= MAX_ACCOUNTS) {
            throw new ApiException(
                    409, "the limit of " + MAX_ACCOUNTS + " accounts is reached; removed accounts count for a year");
        }
        return new Account(name, scope, hash, time);
    }

    /** Whether the change only removes an account or limits its scope. A password grants access to whoever has set it. */
    boolean withdrawsFrom(Map<String, Account> accounts) {
        Account old = accounts.get(name);
        return old != null && !old.isRemoved() && !grants(old);
    }

    /** Whether the change sets a password or raises the scope. */
    boolean grants(@Nullable Account old) {
        return !"".equals(hash) && (hash != null || (old != null && raises(old)));
    }

    boolean raises(Account account) {
        return scope != null && scope.compareTo(account.scope()) > 0;
    }

    /** The account's next version if the change may neither create it, set its password nor raise its scope. */
    Account withdrawFrom(Map<String, Account> accounts) {
        Account old = accounts.get(name);
        if (old == null || old.isRemoved()) {
            return new Account(name, Scope.READ, "", Math.max(id.time(), old == null ? 0 : old.changed() + 1));
        }
        String removal = "".equals(hash) ? hash : null;
        return new AccountChange(id, author, name, raises(old) ? null : scope, removal, null).applyTo(accounts);
    }

    @Override
    public String toString() {
        return "change of the account " + name + " by " + author;
    }
}
