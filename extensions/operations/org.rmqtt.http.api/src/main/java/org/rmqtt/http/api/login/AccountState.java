package org.rmqtt.http.api.login;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.rmqtt.http.api.http.ApiException;

/**
 * What one node knows of the accounts. Immutable: the collections are never modified.
 *
 * @param known the latest version of each account, with tombstones. One that is newer than the log's was made outside the log
 * @param lineage the changes that the log had applied to an account when its known version was taken from there
 * @param standalone the accounts that were created without a log. An account of the same name in a log replaces them
 * @param pending the withdrawals that the log has not decided yet, in the order of their arrival
 */
record AccountState(
        Map<String, Account> known,
        Map<String, List<AccountChange.Id>> lineage,
        Set<String> standalone,
        List<AccountChange> pending,
        CommittedAccounts committed) {
    static final AccountState EMPTY =
            new AccountState(Map.of(), Map.of(), Set.of(), List.of(), CommittedAccounts.UNKNOWN);

    static final int MAX_PENDING = 2000;

    private static final BinaryOperator<Account> LATEST =
            BinaryOperator.maxBy(Comparator.comparingLong(Account::changed).thenComparing(Account::toString));

    /** The accounts before the pending withdrawals. */
    Map<String, Account> confirmed() {
        Map<String, Account> accounts = committed.accounts();
        known.forEach((name, account) -> accounts.merge(name, account, Account::restrictedBy));
        return accounts;
    }

    /** The accounts after the pending withdrawals, sorted by name. */
    Map<String, Account> effective() {
        Map<String, Account> accounts = confirmed();
        for (AccountChange change : pending) {
            accounts.computeIfPresent(change.name(), (name, old) -> change.withdrawFrom(accounts));
        }
        return accounts;
    }

    /** The versions that the log lacks: those from before the node joined, and those that an earlier release did not commit. */
    List<Account> uncommitted() {
        Map<String, Account> inLog = committed.accounts();
        return known.values().stream()
                .filter(account -> {
                    Account other = inLog.get(account.name());
                    return other == null || other.changed() < account.changed();
                })
                .toList();
    }

    AccountState withCommitted(CommittedAccounts next) {
        Map<String, Account> accounts = new TreeMap<>(known);
        Set<String> remaining = new HashSet<>(standalone);
        Map<String, List<AccountChange.Id>> lineages = new TreeMap<>(lineage);
        next.values().forEach((name, value) -> {
            Account own = known.get(name);
            if (remaining.remove(name) || own == null || own.changed() <= value.changed() || hasDiverged(own, value)) {
                accounts.put(name, value.account());
                lineages.put(name, value.remembered());
            }
        });
        return new AccountState(
                accounts,
                lineages,
                remaining,
                pending.stream().filter(change -> !next.hasDecided(change)).toList(),
                next);
    }

    /** Whether the log has a change that this version lacks, as after a restore. Timestamps cannot order the two, so only a removal counts. */
    private boolean hasDiverged(Account own, CommittedAccounts.Value value) {
        List<AccountChange.Id> ancestors = lineage.getOrDefault(own.name(), List.of());
        List<AccountChange.Id> applied = value.remembered();
        return !own.isRemoved()
                && !ancestors.isEmpty()
                && !applied.isEmpty()
                && !ancestors.contains(applied.get(applied.size() - 1));
    }

    AccountState withPending(Collection<AccountChange> changes) {
        List<AccountChange> all = new ArrayList<>(pending);
        Set<AccountChange> present = new HashSet<>(pending);
        for (AccountChange change : changes) {
            if (all.size() < MAX_PENDING && !committed.hasDecided(change) && present.add(change)) {
                all.add(change);
            }
        }
        return new AccountState(known, lineage, standalone, all, committed);
    }

    /** For a node without a log, where the latest version of an account wins. Pending withdrawals become final. */
    AccountState withLatest(Collection<Account> others, long now) {
        Map<String, Account> accounts = effective();
        others.forEach(account -> accounts.merge(account.name(), account, LATEST));
        accounts.values().removeIf(account -> account.isExpired(now));
        Set<String> remaining = new HashSet<>(standalone);
        remaining.retainAll(accounts.keySet());
        return new AccountState(accounts, lineage, remaining, List.of(), CommittedAccounts.UNKNOWN);
    }

    /**
     * Applies a change on a node without a log.
     *
     * @throws ApiException if it is refused
     */
    AccountState withLocal(AccountChange change, long now) {
        Map<String, Account> before = effective();
        AccountState next = withLatest(List.of(change.applyTo(before)), now);
        Set<String> names = new HashSet<>(next.standalone);
        if (!before.containsKey(change.name())) {
            names.add(change.name());
        }
        return new AccountState(next.known, lineage, names, next.pending, next.committed);
    }
}
