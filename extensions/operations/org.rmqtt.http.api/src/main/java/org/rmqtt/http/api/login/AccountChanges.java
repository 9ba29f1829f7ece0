package org.rmqtt.http.api.login;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.ScopeLog.Snapshot;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.api.operation.AuditLog;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Caller;
import org.rmqtt.http.api.http.Scope;
import org.rmqtt.http.api.node.NodeAnswers;
import org.rmqtt.http.api.node.ScopeCommitter;
import org.rmqtt.http.api.node.ScopeCommitter.NotCommittedException;
import org.rmqtt.http.api.node.ScopeCommitter.Revision;
import org.rmqtt.support.login.RateLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes accounts. In a Raft cluster the log decides each change. Without a quorum, a change that only takes access away applies on the
 * reachable nodes, and any of them commits it later. Thread-safe; blocks.
 */
final class AccountChanges {
    static final int OWN_CHANGES = 5;

    private static final Logger AUDIT = LoggerFactory.getLogger(AuditLog.LOGGER);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int IMPORTS_PER_REVISION = 250;
    private static final int MAX_NAMED = 5;

    private final Accounts accounts;
    private final ScopeCommitter committer;
    private final Replication replication;
    private final long self;
    /** Each change uses a version of the configuration history, which a read-only user must not be able to fill. */
    private final RateLimit ownChanges = new RateLimit(OWN_CHANGES, Duration.ofHours(1));

    private final LongSupplier nanoClock;

    AccountChanges(
            Accounts accounts, ScopeCommitter committer, Replication replication, long self, LongSupplier nanoClock) {
        this.accounts = accounts;
        this.committer = committer;
        this.replication = replication;
        this.self = self;
        this.nanoClock = nanoClock;
    }

    /** Creates an account, or changes the fields that are not null. */
    CompletionStage<NodeAnswers> set(Caller caller, String name, @Nullable Scope scope, @Nullable String hash) {
        Account previous = accounts.state().effective().get(name);
        // the previous version may come from a node whose clock is ahead
        long time = Math.max(accounts.now(), previous == null ? 0 : previous.changed() + 1);
        String author = ScopeCommitter.author(caller);
        return submit(new AccountChange(id(time), author, name, scope, hash, null), caller.recheck());
    }

    CompletionStage<NodeAnswers> remove(Caller caller, String name) {
        return set(caller, name, null, "");
    }

    /** Returns the account with its new password. */
    Account changeOwnPassword(Account account, String hash) {
        String name = account.name();
        if (committer.usesLog() && !ownChanges.tryAcquire(name, nanoClock.getAsLong())) {
            throw new ApiException(429, "too many password changes; try again in an hour, or ask an administrator");
        }
        // where the latest version wins, this one must not beat an administrator's change that the node has missed
        AccountChange.Id id = id(account.changed() + 1);
        AccountChange change = new AccountChange(id, name, name, null, hash, account.hash());
        // the old password is the authority, and the change itself checks it
        submit(change, () -> {}).toCompletableFuture().join();
        return accounts.find(name)
                .filter(changed -> changed.hash().equals(hash))
                .orElseThrow(() -> new ApiException(409, "the account was changed in the meantime"));
    }

    private static AccountChange.Id id(long time) {
        return new AccountChange.Id(time, RANDOM.nextLong());
    }

    private CompletionStage<NodeAnswers> submit(AccountChange change, Runnable authorize) {
        boolean withdraws = change.withdrawsFrom(accounts.state().effective());
        if (!committer.usesLog()) {
            return applyLocally(change);
        }
        try {
            committer.commit(
                    AccountScope.NAME,
                    withdraws ? ScopeCommitter.WITHDRAWAL_TIMEOUT : ScopeCommitter.GRANT_TIMEOUT,
                    snapshot -> backlog(snapshot).or(() -> decide(CommittedAccounts.of(snapshot), change, authorize)));
            return replication.pushAccount(change.name());
        } catch (NotCommittedException e) {
            return withdraw(change, String.valueOf(e.getMessage()));
        }
    }

    private CompletionStage<NodeAnswers> applyLocally(AccountChange change) {
        Account old = accounts.state().effective().get(change.name());
        if (old != null && !old.isRemoved() && !change.raises(old)) {
            accounts.update(state -> state.withLocal(change, accounts.now()));
        } else {
            accounts.updateDurably(state -> state.withLocal(change, accounts.now()));
        }
        return replication.pushAccount(change.name());
    }

    private Optional<Revision> decide(CommittedAccounts committed, AccountChange change, Runnable authorize) {
        if (committed.hasDecided(change)) {
            return Optional.empty();
        }
        Map<String, Account> inLog = committed.accounts();
        if (change.grants(inLog.get(change.name()))) {
            authorize.run();
        }
        return Optional.of(revision(committed, change, change.applyTo(inLog)));
    }

    private Revision revision(CommittedAccounts committed, AccountChange change, Account outcome) {
        Account stamped = outcome.at(Math.max(outcome.changed(), accounts.now()));
        return new Revision(change.author(), Map.of(change.name(), committed.encode(stamped, change.id())));
    }

    /** Applies a change without the log, if it only takes access away. */
    private CompletionStage<NodeAnswers> withdraw(AccountChange change, String reason) {
        accounts.update(state -> withWithdrawal(state, change, reason));
        return replication
                .pushAccount(change.name())
                .thenApply(nodes -> nodes.withError(
                        self, "not committed yet: " + reason + ". The change is in effect on the reachable nodes"));
    }

    private static AccountState withWithdrawal(AccountState state, AccountChange change, String reason) {
        if (state.committed().hasDecided(change)) {
            return state;
        }
        Map<String, Account> effective = state.effective();
        Account old = effective.get(change.name());
        boolean exists = old != null && !old.isRemoved();
        if (!exists && "".equals(change.hash())) {
            throw ScopeCommitter.unknownWithoutQuorum("account " + change.name(), reason);
        }
        Account outcome = change.applyTo(effective);
        if (!change.withdrawsFrom(effective)) {
            throw new ApiException(
                    503,
                    "granting access needs a quorum: " + reason + ". Check the account " + outcome.name()
                            + " when the quorum is back, and repeat the request"
                            + (exists && change.hash() != null
                                    ? ". The old password still works; removing the account needs no quorum"
                                    : ""));
        } else if (state.pending().size() >= AccountState.MAX_PENDING) {
            throw new ApiException(503, AccountState.MAX_PENDING + " account changes are waiting for a quorum already");
        }
        return state.withPending(List.of(change));
    }

    /** Applies what this node has received of the log. */
    void refresh() {
        committer.read(AccountScope.NAME).map(CommittedAccounts::of).ifPresent(accounts::learn);
    }

    /** Applies the log, commits what it lacks, and repeats a failed write of the file. */
    void reconcile() {
        boolean usesLog = committer.usesLog();
        accounts.update(state -> usesLog ? state : state.withLatest(List.of(), accounts.now()));
        Optional<CommittedAccounts> inLog = committer.read(AccountScope.NAME).map(CommittedAccounts::of);
        inLog.ifPresent(accounts::learn);
        AccountState state = accounts.state();
        if (inLog.isPresent()
                && !(inLog.get().equals(state.committed())
                        && state.pending().isEmpty()
                        && state.uncommitted().isEmpty())) {
            try {
                committer.commit(AccountScope.NAME, ScopeCommitter.WITHDRAWAL_TIMEOUT, this::backlog);
            } catch (NotCommittedException e) {
                // the next call tries again, and pending withdrawals raise an alarm meanwhile
            }
        }
        accounts.file().trySave();
    }

    /** The next revision of what this node has and the log lacks. */
    private Optional<Revision> backlog(Snapshot snapshot) {
        CommittedAccounts committed = CommittedAccounts.of(snapshot);
        accounts.reset(committed);
        AccountState state = accounts.state().withCommitted(committed);
        List<Account> uncommitted = state.uncommitted();
        if (!uncommitted.isEmpty()) {
            return Optional.of(imports(committed, uncommitted));
        }
        return state.pending().stream().findFirst().map(change -> settle(committed, change));
    }

    private Revision imports(CommittedAccounts committed, List<Account> uncommitted) {
        Map<String, Account> inLog = committed.accounts();
        Map<String, String> values = new TreeMap<>();
        for (Account own : uncommitted.subList(0, Math.min(uncommitted.size(), IMPORTS_PER_REVISION))) {
            Account next = inLog.getOrDefault(own.name(), own).restrictedBy(own);
            if (!next.equals(own)) {
                AUDIT.warn(
                        "Discarding a change of the account {} that was made outside the Raft log: it would {}",
                        own.name(),
                        next.isRemoved() ? "undo the account's removal" : "raise the account's scope");
                next = next.at(own.changed() + 1);
            }
            values.put(own.name(), committed.encode(next, id(next.changed())));
        }
        AUDIT.info("Committing accounts of this node that the Raft log lacks: {}", String.join(", ", values.keySet()));
        return new Revision("(node " + self + ")", values);
    }

    /** A change without effect is recorded too, so that all nodes drop it. */
    private Revision settle(CommittedAccounts committed, AccountChange change) {
        Map<String, Account> inLog = committed.accounts();
        Account old = inLog.get(change.name());
        if (old == null || old.isRemoved()) {
            AUDIT.info("The pending {} has no effect: the account is removed", change);
        }
        return revision(committed, change, change.withdrawFrom(inLog));
    }

    List<Condition> conditions() {
        List<Condition> conditions = new ArrayList<>();
        List<AccountChange> pending = accounts.state().pending();
        if (!pending.isEmpty()) {
            String names = pending.stream()
                    .map(AccountChange::name)
                    .distinct()
                    .limit(MAX_NAMED)
                    .collect(Collectors.joining(", "));
            conditions.add(new Condition(
                    AlarmKind.CONFIGURATION,
                    "uncommitted accounts",
                    "Account changes are waiting for a quorum, and unreachable nodes may not know them: " + names));
        }
        accounts.file()
                .failure()
                .ifPresent(failure -> conditions.add(new Condition(
                        AlarmKind.CONFIGURATION, "account file", "Account changes are not persisted: " + failure)));
        return conditions;
    }
}
