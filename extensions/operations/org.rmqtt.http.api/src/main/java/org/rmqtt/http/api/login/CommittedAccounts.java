package org.rmqtt.http.api.login;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.ScopeLog;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Scope;

/**
 * The accounts in the Raft log, with tombstones.
 *
 * @param version the configuration version that last changed them; -1 while the log has not been read
 */
record CommittedAccounts(long version, Map<String, Value> values) {
    static final CommittedAccounts UNKNOWN = new CommittedAccounts(-1, Map.of());

    static final int REMEMBERED_CHANGES = 16;

    /**
     * The log's value for one account. Earlier releases read and write only the fields of {@link Account}.
     *
     * @param applied the latest changes that were decided, so that none is applied twice
     */
    record Value(
            String name,
            Scope scope,
            String hash,
            long changed,
            @Nullable List<AccountChange.Id> applied) {
        Account account() {
            return new Account(name, scope, hash, changed);
        }

        List<AccountChange.Id> remembered() {
            return applied == null ? List.of() : applied;
        }
    }

    CommittedAccounts {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    static CommittedAccounts of(ScopeLog.Snapshot snapshot) {
        Map<String, Value> values = new TreeMap<>();
        snapshot.values().forEach((name, json) -> values.put(name, Json.GSON.fromJson(json, Value.class)));
        return new CommittedAccounts(snapshot.version(), values);
    }

    Map<String, Account> accounts() {
        Map<String, Account> accounts = new TreeMap<>();
        values.forEach((name, value) -> accounts.put(name, value.account()));
        return accounts;
    }

    boolean hasDecided(AccountChange change) {
        Value value = values.get(change.name());
        return value != null && value.remembered().contains(change.id());
    }

    /** The log's value for the next version of an account, which decides a change. */
    String encode(Account next, AccountChange.Id decided) {
        Value old = values.get(next.name());
        List<AccountChange.Id> applied = new ArrayList<>(old == null ? List.of() : old.remembered());
        applied.add(decided);
        while (applied.size() > REMEMBERED_CHANGES) {
            applied.remove(0);
        }
        return Json.GSON.toJson(new Value(next.name(), next.scope(), next.hash(), next.changed(), applied));
    }
}
