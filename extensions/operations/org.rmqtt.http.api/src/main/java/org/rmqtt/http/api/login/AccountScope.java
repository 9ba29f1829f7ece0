package org.rmqtt.http.api.login;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.http.api.http.Json;

/** The accounts as a part of the cluster configuration, for its history and its drift alarm. */
final class AccountScope implements ConfigScope {
    static final String NAME = "accounts";

    private final Accounts accounts;
    private final Runnable refresh;
    private List<Account> listed = List.of();
    private Map<String, String> values = Map.of();

    /** {@code refresh} reads the whole scope from the log. */
    AccountScope(Accounts accounts, Runnable refresh) {
        this.accounts = accounts;
        this.refresh = refresh;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public synchronized Map<String, String> values() {
        List<Account> all = accounts.all();
        if (!all.equals(listed)) {
            listed = all;
            values = all.stream().collect(Collectors.toUnmodifiableMap(Account::name, Json.GSON::toJson));
        }
        return values;
    }

    @Override
    public void apply(Map<String, String> changes) {
        refresh.run();
        accounts.file().save();
    }

    @Override
    public String shown(String key, String value) {
        Account account = Json.GSON.fromJson(value, Account.class);
        return account.isRemoved() ? "removed" : account.scope().word();
    }

    /** A rollback would restore an old password. */
    @Override
    public boolean isReversible() {
        return false;
    }
}
