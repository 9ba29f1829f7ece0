package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.DelayedView;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeAnswers;
import org.rmqtt.http.api.node.NodeQueries;

/** RMQTT's routes for delayed messages. */
public record RmqttDelayedEndpoints(NodeQueries queries, BrokerRuntime runtime, Executor executor) {
    private static final String LIST = "delayed.list";
    private static final String DETAIL = "delayed.detail";
    private static final String DUE = "expired_time";
    private static final String TOPIC = "topic";
    private static final String CLIENT = "client_id";

    /** Adds the endpoints, and answers the queries of other nodes. */
    public void addTo(List<Endpoint> all) {
        queries.offer(LIST, with -> runtime.delayed().thenApplyAsync(views -> list(views, with), executor));
        queries.offer(DETAIL, with -> runtime.delayed().thenApplyAsync(views -> detail(views, with), executor));
        all.add(new Endpoint(
                "GET",
                "/delayed_publishs",
                "get_delayed_publishs",
                "Lists delayed messages by due time, without their payloads",
                List.of("topic_filter", "offset", "limit"),
                this::list));
        all.add(new Endpoint(
                "GET",
                "/delayed_publishs/detail",
                "get_delayed_publish_detail",
                "Shows a delayed message with its payload",
                List.of("node_id", TOPIC, DUE, CLIENT),
                this::detail));
    }

    private CompletionStage<Reply> list(Request request) {
        long offset = request.number("offset", 0, 0, request.maxRows());
        long limit = "0".equals(request.text("limit")) ? request.maxRows() : request.limit();
        JsonObject with = Json.of("filter", request.filter(), "limit", offset + limit + 1);
        return queries.gather(LIST, with).thenApply(nodes -> {
            List<JsonObject> rows = nodes.rows("items")
                    .sorted(NodeAnswers.by(DUE)
                            .thenComparing(row -> row.get(TOPIC).getAsString()))
                    .skip(offset)
                    .toList();
            return nodes.reply("items", rows.stream().limit(limit).toList(), "has_more", rows.size() > limit);
        });
    }

    private JsonObject list(List<DelayedView> views, JsonObject with) {
        String filter = with.get("filter").getAsString();
        return Json.of(
                "items",
                views.stream()
                        .filter(view -> filter.equals("#")
                                || Topics.matches(filter, view.message().topic()))
                        .sorted(Comparator.comparingLong(RmqttDelayedEndpoints::dueMillis)
                                .thenComparing(view -> view.message().topic()))
                        .limit(with.get("limit").getAsLong())
                        .map(this::row)
                        .toList());
    }

    private CompletionStage<Reply> detail(Request request) {
        JsonObject with = Json.of(TOPIC, request.asked(TOPIC), DUE, required(request, DUE));
        if (request.text(CLIENT) != null) {
            with.addProperty(CLIENT, request.text(CLIENT));
        }
        return Endpoints.json(queries.ask(required(request, "node_id"), DETAIL, with));
    }

    private static long required(Request request, String name) {
        request.asked(name);
        return request.number(name, 0, 1, Long.MAX_VALUE);
    }

    private JsonObject detail(List<DelayedView> views, JsonObject with) {
        String topic = with.get(TOPIC).getAsString();
        long due = with.get(DUE).getAsLong();
        DelayedView found = views.stream()
                .filter(view -> dueMillis(view) == due && view.message().topic().equals(topic))
                .filter(view -> !with.has(CLIENT)
                        || with.get(CLIENT)
                                .getAsString()
                                .equals(view.message().origin().clientId()))
                .findFirst()
                .orElseThrow(() -> ApiException.missing("no such delayed message; it may have been published"));
        JsonObject row = row(found);
        row.addProperty("payload", Json.base64(found.message().payload(), Integer.MAX_VALUE));
        return row;
    }

    private static long delaySeconds(DelayedView view) {
        return Math.round((view.dueMillis() - view.message().createdMillis()) / 1000.0);
    }

    /** It identifies a message, so it must not vary by a millisecond between requests, as that of the view does. */
    private static long dueMillis(DelayedView view) {
        return BrokerTime.toSystem(view.message().createdMillis()) + 1000 * delaySeconds(view);
    }

    private JsonObject row(DelayedView view) {
        Message message = view.message();
        JsonObject row = Json.of("node_id", queries.self(), TOPIC, message.topic(), DUE, dueMillis(view));
        row.addProperty("delay_interval", delaySeconds(view));
        row.addProperty(CLIENT, message.origin().clientId());
        row.addProperty("username", message.origin().username());
        row.addProperty("qos", message.qos().value());
        row.addProperty("retain", message.retain());
        row.addProperty("payload_len", message.payload().length);
        return row;
    }
}
