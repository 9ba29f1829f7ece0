package org.rmqtt.http.api.watch;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.rmqtt.api.connection.ListenerInfo;
import org.rmqtt.api.connection.RefusedClient;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.Body;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.AddressTerm;
import org.rmqtt.http.api.node.NodeAnswers;
import org.rmqtt.http.api.node.NodeQueries;

/** Lists the connections that the listeners of all nodes have refused recently. */
public final class Refusals {
    private static final String QUERY = "refusals";
    private static final int DEFAULT_LIMIT = 100;

    private final NodeQueries queries;
    private final List<ListenerInfo> listeners;

    /** {@code listeners} is the live list of this node's listeners. */
    public Refusals(NodeQueries queries, List<ListenerInfo> listeners) {
        this.queries = queries;
        this.listeners = listeners;
    }

    /** Adds the endpoint, and lets other nodes query this one. */
    public void addTo(List<Endpoint> all) {
        queries.offerAtOnce(QUERY, this::listLocal);
        all.add(new Endpoint(
                "GET",
                "/refusals",
                "get_refusals",
                "Lists the recently refused connections of all nodes with their reasons; text also searches the reason",
                List.of("text", "listener", "limit"),
                this::listAll));
    }

    private CompletionStage<Reply> listAll(Request request) {
        int limit = request.limit(DEFAULT_LIMIT);
        JsonObject with = Json.of("text", request.text("text"), "listener", request.text("listener"), "limit", limit);
        return queries.gather(QUERY, with)
                .thenApply(nodes -> nodes.reply(
                        "items",
                        nodes.highest("items", "ts", limit),
                        "total",
                        nodes.sum("total"),
                        "evicted",
                        nodes.sum("evicted")));
    }

    private JsonElement listLocal(JsonObject with) {
        Body query = new Body("", with);
        String name = query.word("listener", null);
        String text = query.word("text", "").toLowerCase(Locale.ROOT);
        AddressTerm term = new AddressTerm(query.word("text", ""));
        List<ListenerInfo> selected = listeners.stream()
                .filter(listener -> name == null || name.equals(listener.name()))
                .toList();
        List<JsonObject> rows = selected.stream()
                .flatMap(listener -> listener.refusedClients().stream()
                        .filter(client -> contains(client, text) || term.matches(address(client)))
                        .map(client -> row(listener, client)))
                .sorted(NodeAnswers.by("ts").reversed())
                .toList();
        return Json.of(
                "items",
                rows.stream().limit(with.get("limit").getAsInt()).toList(),
                "total",
                rows.size(),
                "evicted",
                selected.stream().mapToLong(ListenerInfo::evictedRefusals).sum());
    }

    private static boolean contains(RefusedClient client, String text) {
        return Stream.of(client.clientId(), client.username(), address(client), client.reason())
                .filter(Objects::nonNull)
                .anyMatch(field -> field.toLowerCase(Locale.ROOT).contains(text));
    }

    private static String address(RefusedClient client) {
        return client.address().getHostAddress();
    }

    private JsonObject row(ListenerInfo listener, RefusedClient client) {
        return Json.of(
                "node_id",
                queries.self(),
                "listener",
                listener.name(),
                "ip_address",
                address(client),
                "clientid",
                client.clientId(),
                "username",
                client.username(),
                "reason",
                client.reason(),
                "count",
                client.count(),
                "since",
                BrokerTime.toSystem(client.firstMillis()),
                "ts",
                BrokerTime.toSystem(client.lastMillis()));
    }
}
