package org.rmqtt.http.api.login;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.rmqtt.http.api.http.MirrorFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's accounts. A change applies in memory, and the caller then saves the {@link #file}. Thread-safe; only the file blocks. */
final class Accounts {
    private static final Logger LOG = LoggerFactory.getLogger(Accounts.class);

    private final LongSupplier clock;
    private final MirrorFile<AccountFile> file;
    private volatile View view;

    /** The state with what lookups need of it. */
    private record View(AccountFile content, List<Account> all, List<Account> existing, Map<String, Account> byName) {
        static View of(AccountFile content) {
            List<Account> all = List.copyOf(content.state().effective().values());
            List<Account> existing =
                    all.stream().filter(account -> !account.isRemoved()).toList();
            Map<String, Account> byName = new TreeMap<>();
            existing.forEach(account -> byName.put(account.name(), account));
            return new View(content, all, existing, byName);
        }
    }

    Accounts(Path path, LongSupplier clock) {
        this.clock = clock;
        view = View.of(AccountFile.read(path));
        file = new MirrorFile<>(path, view.content(), () -> view.content(), AccountFile::bytes);
    }

    /** The account of that name, unless it is removed. */
    Optional<Account> find(String name) {
        return Optional.ofNullable(view.byName().get(name));
    }

    /** Sorted by name, without tombstones. */
    List<Account> existing() {
        return view.existing();
    }

    /** Sorted by name, with the tombstones of the last year. */
    List<Account> all() {
        long now = now();
        return view.all().stream().filter(account -> !account.isExpired(now)).toList();
    }

    long now() {
        return clock.getAsLong();
    }

    AccountState state() {
        return view.content().state();
    }

    MirrorFile<AccountFile> file() {
        return file;
    }

    /** Replaces the state. */
    synchronized void update(UnaryOperator<AccountState> change) {
        AccountFile next = new AccountFile(change.apply(state()));
        if (!next.equals(view.content())) {
            view = View.of(next);
        }
    }

    /** Applies the content of the Raft log, unless a later version is known. */
    void learn(CommittedAccounts next) {
        update(state -> next.version() > state.committed().version() ? withCommitted(state, next) : state);
    }

    /** Applies the content of the Raft log that the quorum has confirmed. After a restore its version may be lower than the known one. */
    void reset(CommittedAccounts next) {
        update(state -> withCommitted(state, next));
    }

    private static AccountState withCommitted(AccountState state, CommittedAccounts next) {
        Map<String, Account> inLog = next.accounts();
        for (String name : state.standalone()) {
            if (inLog.containsKey(name) && !inLog.get(name).equals(state.known().get(name))) {
                LOG.warn(
                        "Replaced the account {} from before this node joined: the cluster has or had an account of that"
                                + " name, and its version applies",
                        name);
            }
        }
        return state.withCommitted(next);
    }

    /** Applies a change only after it is persisted. */
    void updateDurably(UnaryOperator<AccountState> change) {
        file.writeAhead(() -> new AccountFile(change.apply(state())), () -> update(change));
    }
}
