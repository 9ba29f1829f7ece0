package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Body;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.http.Scope;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.login.TokenChanges;
import org.rmqtt.http.api.node.AccessActions;
import org.rmqtt.http.api.node.NodeAnswers;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.support.file.RecentRows;

/** Who may use the API, and what they have done. */
public record TokenEndpoints(NodeQueries queries, Tokens tokens, RecentRows<JsonObject> audit, TokenChanges changes) {
    private static final List<String> FIELDS = List.of("name", "scope", "duration");
    private static final Duration LONGEST = Duration.ofDays(3650);

    public void addTo(List<Endpoint> all) {
        queries.offerAtOnce(
                "audit", with -> Json.of("items", audit.last(with.get("limit").getAsInt())));
        all.add(new Endpoint(
                "GET",
                "/tokens/own",
                "get_own_token",
                "Returns the caller's name and scope, and the ID of this node",
                List.of(),
                request -> Endpoints.done(Json.of(
                        "name",
                        request.caller().name(),
                        "scope",
                        request.caller().scope().word(),
                        "kind",
                        request.caller().kind().name().toLowerCase(Locale.ROOT),
                        "node_id",
                        queries.self()))));
        all.add(new Endpoint(
                "GET",
                "/tokens",
                "get_tokens",
                "Lists the named tokens, without their secrets",
                List.of(),
                request -> Endpoints.done(list())));
        all.add(new Endpoint(
                "POST",
                "/tokens",
                "create_token",
                "Creates a token for all nodes; its secret is returned only once",
                List.of(),
                this::create));
        all.add(new Endpoint(
                "DELETE",
                "/tokens",
                "revoke_token",
                "Revokes a token on all nodes",
                List.of("name"),
                request ->
                        changes.revoke(request.caller(), request.asked("name")).thenApply(NodeAnswers::reply)));
        all.add(new Endpoint(
                "GET",
                "/audit",
                "get_audit",
                "Lists the changes made through the API of any node, newest first",
                List.of("limit"),
                request -> queries.gather("audit", Json.of("limit", request.limit()))
                        .thenApply(nodes -> nodes.reply("items", nodes.highest("items", "ts", request.limit())))));
    }

    private JsonArray list() {
        return Json.array(tokens.named()
                .sorted(Comparator.comparing(Tokens.Token::name))
                .map(token -> Json.of(
                        "name",
                        token.name(),
                        "scope",
                        token.scope().word(),
                        "since",
                        BrokerTime.toSystem(token.created()),
                        "until",
                        token.ends() == 0 ? null : BrokerTime.toSystem(token.ends())))
                .toList());
    }

    private CompletionStage<Reply> create(Request request) {
        Body body = request.object();
        body.only(FIELDS);
        String name = body.required("name");
        if (!name.matches("[\\p{L}\\p{N} ._@-]{1,64}")) {
            throw ApiException.bad("field name must have 1 to 64 letters, digits, spaces or . _ @ -");
        }
        Tokens.Issued issued = tokens.issue(name, Scope.of(body.required("scope")), millis(body.required("duration")));
        return changes.create(request.caller(), issued.token())
                .thenApply(nodes -> nodes.reply("token", issued.secret()));
    }

    private static long millis(String text) {
        if (text.equals("forever")) {
            return 0;
        }
        Duration duration = AccessActions.checked(() -> ConfigValues.parseDuration(text));
        if (duration.toSeconds() < 1 || duration.compareTo(LONGEST) > 0) {
            throw ApiException.bad("field duration must be from 1s to " + LONGEST.toDays() + "d, or forever");
        }
        return duration.toMillis();
    }
}
