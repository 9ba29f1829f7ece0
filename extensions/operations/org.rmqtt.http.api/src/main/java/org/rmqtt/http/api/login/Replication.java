package org.rmqtt.http.api.login;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.node.NodeAnswers;
import org.rmqtt.http.api.node.NodeQueries;

/**
 * Sends logins and withdrawals directly to the other nodes, so that they need no quorum. It also relays the committed accounts, for a
 * node that cannot write its Raft log. The list of all accounts is for clusters without a log. Thread-safe.
 */
final class Replication {
    private static final String PUSH = "logins.push";
    private static final String PULL = "logins.pull";
    private static final String ACCOUNTS = "accounts";
    private static final String LOGINS = "logins";
    private static final String VERSION = "version";
    private static final String COMMITTED = "committed";
    private static final String PENDING = "pending";

    private final NodeQueries queries;
    private final Accounts accounts;
    private final LoginStore logins;
    private final BooleanSupplier usesLog;
    private final Executor executor;
    private final Set<Long> inFlight = ConcurrentHashMap.newKeySet();

    Replication(NodeQueries queries, Accounts accounts, LoginStore logins, BooleanSupplier usesLog, Executor executor) {
        this.queries = queries;
        this.accounts = accounts;
        this.logins = logins;
        this.usesLog = usesLog;
        this.executor = executor;
        queries.offer(PUSH, this::receive);
        queries.offerAtOnce(PULL, this::missed);
    }

    /** Applies changes on this node, which blocks, and sends them to the others. */
    CompletionStage<NodeAnswers> pushLogins(List<Login> changed) {
        logins.merge(changed);
        return queries.gather(PUSH, Json.of(ACCOUNTS, List.of(), LOGINS, changed));
    }

    /** Sends a change that this node has applied to the others. Each node then persists it, this one included. */
    CompletionStage<NodeAnswers> pushAccount(String name) {
        List<Account> changed = accounts.state().effective().values().stream()
                .filter(account -> account.name().equals(name))
                .toList();
        return queries.gather(PUSH, withLog(Json.of(ACCOUNTS, changed, LOGINS, List.of()), -1));
    }

    private CompletionStage<JsonObject> receive(JsonObject changes) {
        merge(changes);
        return changes.getAsJsonArray(ACCOUNTS).isEmpty()
                ? CompletableFuture.completedFuture(Json.of())
                : CompletableFuture.runAsync(accounts.file()::save, executor).thenApply(saved -> Json.of());
    }

    /** Fetches what this node has missed, without waiting for it. A node that fails to answer is asked again by the next call. */
    void pull() {
        logins.merge(List.of());
        JsonObject digests = Json.of(
                ACCOUNTS, digest(accounts.all()),
                LOGINS, digest(logins.all()),
                VERSION, accounts.state().committed().version());
        for (long node : queries.nodes()) {
            if (node != queries.self() && inFlight.add(node)) {
                CompletableFuture<Void> unused = queries.ask(node, PULL, digests)
                        .toCompletableFuture()
                        .thenAcceptAsync(missed -> merge(missed.getAsJsonObject()), executor)
                        .whenComplete((done, failure) -> inFlight.remove(node));
            }
        }
    }

    private JsonObject missed(JsonObject digests) {
        JsonObject missed = Json.of(
                ACCOUNTS, unlessKnown(accounts.all(), digests.get(ACCOUNTS).getAsString()),
                LOGINS, unlessKnown(logins.all(), digests.get(LOGINS).getAsString()));
        return withLog(missed, digests.get(VERSION).getAsLong());
    }

    private JsonObject withLog(JsonObject message, long knownVersion) {
        AccountState state = accounts.state();
        if (state.committed().version() > knownVersion) {
            message.add(COMMITTED, Json.GSON.toJsonTree(state.committed()));
        }
        message.add(PENDING, Json.GSON.toJsonTree(state.pending()));
        return message;
    }

    private void merge(JsonObject changes) {
        mergeAccounts(changes);
        List<Login> changedLogins = List.of(Json.GSON.fromJson(changes.get(LOGINS), Login[].class));
        if (!changedLogins.isEmpty()) {
            logins.merge(changedLogins);
        }
    }

    private void mergeAccounts(JsonObject changes) {
        if (!usesLog.getAsBoolean()) {
            List<Account> listed = List.of(Json.GSON.fromJson(changes.get(ACCOUNTS), Account[].class));
            accounts.update(state -> state.withLatest(listed, accounts.now()));
        } else if (changes.has(PENDING)) {
            if (changes.has(COMMITTED)) {
                accounts.learn(Json.GSON.fromJson(changes.get(COMMITTED), CommittedAccounts.class));
            }
            List<AccountChange> pending = List.of(Json.GSON.fromJson(changes.get(PENDING), AccountChange[].class));
            accounts.update(state -> state.withPending(pending));
        }
    }

    private static List<?> unlessKnown(List<?> own, String digest) {
        return digest(own).equals(digest) ? List.of() : own;
    }

    private static String digest(List<?> entries) {
        return Tokens.hash(Json.GSON.toJson(entries));
    }
}
