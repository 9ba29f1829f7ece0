package org.rmqtt.http.api.login;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.node.NodeAnswers;
import org.rmqtt.http.api.node.NodeQueries;

/** Exchanges accounts and logins directly between nodes, so that operators can sign in and out without a quorum. Thread-safe. */
final class Replication {
    private static final String PUSH = "logins.push";
    private static final String PULL = "logins.pull";
    private static final String ACCOUNTS = "accounts";
    private static final String LOGINS = "logins";

    private final NodeQueries queries;
    private final Accounts accounts;
    private final LoginStore logins;
    private final Executor executor;
    private final Set<Long> inFlight = ConcurrentHashMap.newKeySet();

    Replication(NodeQueries queries, Accounts accounts, LoginStore logins, Executor executor) {
        this.queries = queries;
        this.accounts = accounts;
        this.logins = logins;
        this.executor = executor;
        queries.offerAtOnce(PUSH, changes -> {
            merge(changes);
            return Json.of();
        });
        queries.offerAtOnce(
                PULL,
                digests -> Json.of(
                        ACCOUNTS,
                                unlessKnown(
                                        accounts.all(), digests.get(ACCOUNTS).getAsString()),
                        LOGINS, unlessKnown(logins.all(), digests.get(LOGINS).getAsString())));
    }

    /** Applies changes on this node, which blocks, and sends them to the others. */
    CompletionStage<NodeAnswers> push(List<Account> changedAccounts, List<Login> changedLogins) {
        JsonObject changes = Json.of(ACCOUNTS, changedAccounts, LOGINS, changedLogins);
        merge(changes);
        return queries.gather(PUSH, changes);
    }

    /** Fetches what this node has missed, without waiting for it. A node that fails to answer is asked again by the next call. */
    void pull() {
        logins.merge(List.of());
        JsonObject digests = Json.of(ACCOUNTS, digest(accounts.all()), LOGINS, digest(logins.all()));
        for (long node : queries.nodes()) {
            if (node != queries.self() && inFlight.add(node)) {
                CompletableFuture<Void> unused = queries.ask(node, PULL, digests)
                        .toCompletableFuture()
                        .thenAcceptAsync(missed -> merge(missed.getAsJsonObject()), executor)
                        .whenComplete((done, failure) -> inFlight.remove(node));
            }
        }
    }

    private void merge(JsonObject changes) {
        logins.merge(List.of(Json.GSON.fromJson(changes.get(LOGINS), Login[].class)));
        accounts.merge(List.of(Json.GSON.fromJson(changes.get(ACCOUNTS), Account[].class)));
    }

    private static List<?> unlessKnown(List<?> own, String digest) {
        return digest(own).equals(digest) ? List.of() : own;
    }

    private static String digest(List<?> entries) {
        return Tokens.hash(Json.GSON.toJson(entries));
    }
}
