package org.rmqtt.http.api.login;

import com.google.gson.JsonArray;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Body;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.http.Scope;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.node.ClusterChanges;
import org.rmqtt.http.api.node.NodeAnswers;

/** Lets administrators manage accounts and end logins. */
public record AccountEndpoints(LoginService service, Tokens tokens, ClusterChanges changes, Executor executor) {
    private static final List<String> FIELDS = List.of("name", "scope", "password");

    public void addTo(List<Endpoint> all) {
        all.add(new Endpoint(
                "GET",
                "/accounts",
                "get_accounts",
                "Lists the operators' local accounts",
                List.of(),
                request -> CompletableFuture.completedFuture(Reply.json(accounts()))));
        all.add(new Endpoint(
                "POST",
                "/accounts",
                "set_account",
                "Creates an account on all nodes, or changes its scope or password",
                List.of(),
                this::set));
        all.add(new Endpoint(
                "DELETE",
                "/accounts",
                "remove_account",
                "Removes an account from all nodes, and ends its logins",
                List.of("name"),
                this::remove));
        all.add(new Endpoint(
                "GET",
                "/logins",
                "get_logins",
                "Lists who is signed in, newest first",
                List.of(),
                request -> CompletableFuture.completedFuture(Reply.json(logins()))));
        all.add(new Endpoint(
                "DELETE", "/logins", "end_logins", "Signs a person out on all nodes", List.of("name"), this::signOut));
    }

    private JsonArray accounts() {
        return Json.array(service.accounts().existing().stream()
                .map(account ->
                        Json.of("name", account.name(), "scope", account.scope().word(), "changed", account.changed()))
                .toList());
    }

    private JsonArray logins() {
        JsonArray rows = new JsonArray();
        for (Login login : service.logins()) {
            service.resolve(login)
                    .ifPresent(caller -> rows.add(Json.of(
                            "name", caller.name(),
                            "scope", caller.scope().word(),
                            "since", login.created(),
                            "until", login.expires())));
        }
        return rows;
    }

    private CompletionStage<Reply> set(Request request) {
        Body body = request.object();
        body.only(FIELDS);
        String name = body.required("name");
        if (!name.matches("[\\p{L}\\p{N}][\\p{L}\\p{M}\\p{N}._@+-]{0,63}") || name.equals(Tokens.MAIN)) {
            throw ApiException.bad(
                    "field name must have 1 to 64 letters, digits or . _ @ + -, and begin with a letter or digit");
        }
        Optional<String> newHash = body.secret("password").map(Passwords::hash);
        Optional<Account> old = service.accounts().find(name);
        String hash = newHash.or(() -> old.map(Account::hash))
                .orElseThrow(() -> ApiException.bad("field password is missing"));
        Scope scope = old.isEmpty() || body.json().has("scope")
                ? Scope.of(body.required("scope"))
                : old.get().scope();
        return commit(request, service.accounts().next(name, scope, hash));
    }

    private CompletionStage<Reply> remove(Request request) {
        String name = request.asked("name");
        Account old = service.accounts().find(name).orElseThrow(() -> ApiException.missing("unknown account " + name));
        return commit(request, service.accounts().next(name, old.scope(), ""));
    }

    /** Nodes also exchange the change directly, so it takes effect even if the cluster has no quorum to commit it. */
    private CompletionStage<Reply> commit(Request request, Account account) {
        requireAdministrator(account);
        CompletionStage<Long> committed = changes.isShared(Accounts.SCOPE, account.name())
                ? changes.append(request.caller(), Accounts.SCOPE, Map.of(account.name(), Json.GSON.toJson(account)))
                        .exceptionally(failure -> 0L)
                : CompletableFuture.completedFuture(0L);
        return committed
                .thenComposeAsync(version -> service.replication().push(List.of(account), List.of()), executor)
                .thenApply(NodeAnswers::reply);
    }

    /** This also keeps the removal of the last account from opening the API. */
    private void requireAdministrator(Account changed) {
        boolean remains = tokens.areRequired()
                || isAdministrator(changed)
                || service.accounts().existing().stream()
                        .anyMatch(other -> !other.name().equals(changed.name()) && isAdministrator(other));
        if (!remains) {
            throw new ApiException(409, "without http_bearer_token, one account must have the scope administer");
        }
    }

    private static boolean isAdministrator(Account account) {
        return !account.isRemoved() && account.scope() == Scope.ADMINISTER;
    }

    private CompletionStage<Reply> signOut(Request request) {
        String name = request.asked("name");
        List<Login> ended = service.logins().stream()
                .filter(login -> login.name().equals(name) && !login.ended())
                .map(Login::end)
                .toList();
        if (ended.isEmpty()) {
            throw ApiException.missing(name + " is not signed in");
        }
        return service.replication().push(List.of(), ended).thenApply(NodeAnswers::reply);
    }
}
