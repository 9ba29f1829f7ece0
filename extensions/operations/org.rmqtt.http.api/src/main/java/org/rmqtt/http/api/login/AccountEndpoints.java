package org.rmqtt.http.api.login;

import com.google.gson.JsonArray;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Body;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.NodeToken;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.http.Scope;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.node.NodeAnswers;

/**
 * Lets administrators manage accounts and end logins.
 *
 * @param isOpenWithoutAccounts tells whether only the accounts keep anonymous requests out
 */
public record AccountEndpoints(LoginService service, BooleanSupplier isOpenWithoutAccounts) {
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
        if (!name.matches("[\\p{L}\\p{N}][\\p{L}\\p{M}\\p{N}._@+-]{0,63}")
                || name.equals(Tokens.MAIN)
                || name.equals(NodeToken.CALLER.name())) {
            throw ApiException.bad(
                    "field name must have 1 to 64 letters, digits or . _ @ + -, and begin with a letter or digit");
        }
        String hash = body.secret("password").map(Passwords::hash).orElse(null);
        Scope scope = body.json().has("scope") ? Scope.of(body.required("scope")) : null;
        return service.changes().set(request.caller(), name, scope, hash).thenApply(NodeAnswers::reply);
    }

    private CompletionStage<Reply> remove(Request request) {
        String name = request.asked("name");
        List<String> names =
                service.accounts().existing().stream().map(Account::name).toList();
        if (names.equals(List.of(name)) && isOpenWithoutAccounts.getAsBoolean()) {
            throw new ApiException(
                    409, "removing the last account would open the API; first unset http_allow_anonymous");
        }
        return service.changes().remove(request.caller(), name).thenApply(NodeAnswers::reply);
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
        return service.replication().pushLogins(ended).thenApply(NodeAnswers::reply);
    }
}
