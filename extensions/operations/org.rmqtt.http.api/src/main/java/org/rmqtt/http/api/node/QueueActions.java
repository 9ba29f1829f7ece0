package org.rmqtt.http.api.node;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.rmqtt.api.queue.QueueControl;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.figures.LabelledMeters;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Json;

/**
 * Reports the work queues of this node, and applies requests to them.
 *
 * @param control empty while the plug-in is not running
 */
public record QueueActions(long node, Supplier<Optional<QueueControl>> control) {

    private List<QueueControl.View> views() {
        return control.get().map(QueueControl::queues).orElse(List.of());
    }

    public void offerTo(NodeQueries queries) {
        queries.offerAtOnce(
                "queues", with -> Json.array(views().stream().map(this::row).toList()));
        queries.offerEach(this::run, "queue.purge", "queue.skip", "queue.delete");
        queries.offerEach(this::run, "queue.letters", "queue.letters.retry", "queue.letters.purge");
    }

    private CompletionStage<JsonElement> run(String what, JsonObject with) {
        String name = with.get("name").getAsString();
        QueueControl queues = control.get().orElseThrow(() -> missing(name));
        return switch (what) {
            case "queue.purge" -> queues.purge(name).thenApply(JsonPrimitive::new);
            case "queue.skip" -> queues.skip(name).thenApply(isSkipped -> new JsonPrimitive(isSkipped ? 1 : 0));
            case "queue.delete" -> delete(queues, name);
            case "queue.letters" ->
                queues.deadLetters(name, DeadLetterRows.limit(with))
                        .thenApply(letters -> DeadLetterRows.of(node, letters, with));
            case "queue.letters.retry" ->
                queues.retryDeadLetters(name, with.get("letter").getAsString()).thenApply(JsonPrimitive::new);
            case "queue.letters.purge" ->
                queues.purgeDeadLetters(name, with.get("letter").getAsString()).thenApply(JsonPrimitive::new);
            default -> throw new IllegalArgumentException("unknown request " + what);
        };
    }

    private static CompletionStage<JsonElement> delete(QueueControl queues, String name) {
        return queues.delete(name).handle((existed, failure) -> {
            if (failure != null) {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                throw cause instanceof IllegalStateException refusal
                        ? new ApiException(409, String.valueOf(refusal.getMessage()))
                        : new CompletionException(cause);
            }
            if (!existed) {
                throw missing(name);
            }
            return Json.of("deleted", name);
        });
    }

    public static ApiException missing(String name) {
        return ApiException.missing("unknown queue " + name);
    }

    private JsonObject row(QueueControl.View view) {
        JsonObject row = new JsonObject();
        row.addProperty("name", view.name());
        row.addProperty("node_id", node);
        row.addProperty("topic_filter", view.topicFilter());
        row.addProperty("configured", view.isConfigured());
        row.addProperty("dispatching_node", view.isHere() ? Long.valueOf(node) : null);
        row.addProperty("full", view.isFull());
        if (view.isConfigured()) {
            gauges(view).forEach(row::addProperty);
            new TreeMap<>(view.counters()).forEach(row::addProperty);
        }
        return row;
    }

    private static Map<String, Long> gauges(QueueControl.View view) {
        Map<String, Long> gauges = new TreeMap<>(view.gauges());
        // the publisher's node has set the time, and its clock may be ahead
        long ageMillis = view.oldestMillis() == 0 ? 0 : Math.max(0, BrokerTime.millis() - view.oldestMillis());
        gauges.put("age_seconds", ageMillis / 1000);
        return gauges;
    }

    public JsonArray meters() {
        JsonArray meters = new JsonArray();
        views().stream()
                .filter(QueueControl.View::isConfigured)
                .forEach(view -> new LabelledMeters("queue", Map.of("queue", view.name()), meters)
                        .gauges(Map.of("dispatching", view.isHere() ? 1L : 0L, "full", view.isFull() ? 1L : 0L))
                        .gauges(gauges(view))
                        .counters(view.counters()));
        return meters;
    }
}
