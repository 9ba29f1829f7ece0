package org.rmqtt.http.api.login;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Scope;

/**
 * The local accounts, persisted in a file and shared as a part of the cluster configuration. The latest version of an account wins, so
 * nodes agree whatever the order in which they learn of changes. Thread-safe; changes block, lookups do not.
 */
final class Accounts implements ConfigScope {
    static final String SCOPE = "accounts";

    private static final int MAX_ACCOUNTS = 1000;
    private static final long TOMBSTONE_MILLIS = TimeUnit.DAYS.toMillis(365);
    private static final BinaryOperator<Account> LATEST =
            BinaryOperator.maxBy(Comparator.comparingLong(Account::changed).thenComparing(Account::toString));

    private final Path file;
    private final LongSupplier clock;
    private final Runnable onChange;
    private volatile Map<String, Account> byName = Map.of();
    private volatile Map<String, String> values = Map.of();

    /** Fails if the file is damaged, because going on without it might open the API. */
    Accounts(Path file, LongSupplier clock, Runnable onChange) {
        this.file = file;
        this.clock = clock;
        this.onChange = onChange;
        try {
            if (!Files.notExists(file)) {
                use(merged(List.of(Json.GSON.fromJson(Files.readString(file), Account[].class))));
            }
        } catch (IOException | RuntimeException e) {
            throw new IllegalStateException(
                    "failed to read the account file " + file + "; restore it, or delete it to remove all accounts", e);
        }
    }

    Optional<Account> find(String name) {
        return Optional.ofNullable(byName.get(name)).filter(account -> !account.isRemoved());
    }

    /** Sorted by name, without tombstones. */
    List<Account> existing() {
        return all().stream().filter(account -> !account.isRemoved()).toList();
    }

    /** Sorted by name, with tombstones. */
    List<Account> all() {
        return List.copyOf(byName.values());
    }

    /** The next version of an account, which takes effect when it is {@linkplain #merge merged}. */
    Account next(String name, Scope scope, String hash) {
        Account previous = byName.get(name);
        if (previous == null && byName.size() >= MAX_ACCOUNTS) {
            throw new ApiException(
                    409, "the limit of " + MAX_ACCOUNTS + " accounts is reached; removed accounts count for a year");
        }
        // the previous version may come from a node whose clock is ahead
        return new Account(
                name, scope, hash, Math.max(clock.getAsLong(), previous == null ? 0 : previous.changed() + 1));
    }

    synchronized void merge(Collection<Account> others) {
        Map<String, Account> next = merged(others);
        if (next.equals(byName)) {
            return;
        }
        try {
            OwnerFile.write(file, Json.bytes(Json.GSON.toJsonTree(List.copyOf(next.values()))));
        } catch (IOException e) {
            throw new ApiException(500, "failed to write " + file + ": " + e.getMessage());
        }
        use(next);
        onChange.run();
    }

    private Map<String, Account> merged(Collection<Account> others) {
        Map<String, Account> next = new TreeMap<>(byName);
        others.forEach(account -> next.merge(account.name(), account, LATEST));
        long oldest = clock.getAsLong() - TOMBSTONE_MILLIS;
        next.values().removeIf(account -> account.isRemoved() && account.changed() < oldest);
        return next;
    }

    private void use(Map<String, Account> next) {
        byName = next;
        values = next.values().stream().collect(Collectors.toUnmodifiableMap(Account::name, Json.GSON::toJson));
    }

    @Override
    public String name() {
        return SCOPE;
    }

    @Override
    public Map<String, String> values() {
        return values;
    }

    @Override
    public void apply(Map<String, String> changes) {
        merge(changes.values().stream().map(Accounts::parse).toList());
    }

    @Override
    public String shown(String key, String value) {
        Account account = parse(value);
        return account.isRemoved() ? "removed" : account.scope().word();
    }

    /** A rollback would restore an old password. */
    @Override
    public boolean isReversible() {
        return false;
    }

    private static Account parse(String value) {
        return Json.GSON.fromJson(value, Account.class);
    }
}
