package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonObject;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.api.throttle.ThrottledClient;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeQueries;

/** The endpoint that lists the throttled clients of all nodes. {@code local} supplies those of this node, worst first. */
public record ThrottleEndpoint(NodeQueries queries, Supplier<List<ThrottledClient>> local) {
    static final String QUERY = "throttled";

    private static final int ROWS = 100;
    private static final List<String> FILTERS = List.of("clientid", "reason");
    private static final List<String> REASONS =
            Arrays.stream(ThrottleReason.values()).map(ThrottleReason::code).toList();
    private static final Comparator<JsonObject> WORST_FIRST =
            Comparator.comparingDouble(row -> -row.get("score").getAsDouble());

    /** Adds the endpoint, and answers the queries of other nodes. */
    public void addTo(List<Endpoint> all) {
        queries.offerAtOnce(QUERY, this::listLocal);
        all.add(new Endpoint(
                "GET",
                "/throttled",
                "get_throttled_clients",
                "Lists the clients that were slowed down in the last ten minutes, and why, the worst first",
                List.of("clientid", "reason", "limit"),
                this::listAll));
    }

    private CompletionStage<Reply> listAll(Request request) {
        if (request.text("reason") != null && !REASONS.contains(request.text("reason"))) {
            throw ApiException.bad("query parameter reason must be one of " + String.join(", ", REASONS));
        }
        int limit = request.limit(ROWS);
        JsonObject arguments = Json.of("limit", limit);
        FILTERS.stream()
                .filter(name -> request.text(name) != null)
                .forEach(name -> arguments.addProperty(name, request.text(name)));
        return queries.gather(QUERY, arguments)
                .thenApply(nodes -> nodes.reply(
                        "items",
                        nodes.rows("items").sorted(WORST_FIRST).limit(limit).toList()));
    }

    private JsonObject listLocal(JsonObject arguments) {
        List<String> filters = FILTERS.stream().filter(arguments::has).toList();
        List<JsonObject> rows = local.get().stream()
                .map(this::row)
                .filter(row ->
                        filters.stream().allMatch(name -> arguments.get(name).equals(row.get(name))))
                .limit(arguments.get("limit").getAsInt())
                .toList();
        return Json.of("items", rows);
    }

    private JsonObject row(ThrottledClient client) {
        InetAddress address = client.address();
        JsonObject row = new JsonObject();
        row.addProperty("clientid", client.clientId());
        row.addProperty("username", client.username());
        row.addProperty("ip_address", address == null ? null : address.getHostAddress());
        row.addProperty("node_id", queries.self());
        row.addProperty("reason", client.reason().code());
        row.addProperty("text", client.reason().description());
        row.addProperty("count", client.count());
        row.addProperty("score", (float) client.score());
        row.addProperty("since", BrokerTime.toSystem(client.firstMillis()));
        row.addProperty("ts", BrokerTime.toSystem(client.lastMillis()));
        return row;
    }
}
