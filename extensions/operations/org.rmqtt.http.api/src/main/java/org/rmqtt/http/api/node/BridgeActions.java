package org.rmqtt.http.api.node;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.http.api.figures.LabelledMeters;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Failures;
import org.rmqtt.http.api.http.Json;

/** What this node says of its bridges, and does to them. */
public record BridgeActions(
        long node, Supplier<List<BridgeControl>> bridges, PluginActions plugins, RemovedBridges removed) {
    /** The query that deletes the backlog of a bridge that is not configured. */
    public static final String DELETE_BACKLOG = "bridge.backlog.delete";

    /** The query that gives a grant the queue of a removed one. */
    public static final String RELEASE = "link.release";

    /** The running bridges are listed even while an event loop is stuck. */
    private static final long REMOVED_TIMEOUT_SECONDS = 2;

    private static final Set<String> DEAD_LETTER_CHANGES =
            Set.of("bridge.skip", "bridge.letters.retry", "bridge.letters.purge");

    private Stream<BridgeControl.View> views() {
        return bridges.get().stream().map(BridgeControl::view);
    }

    public void offerTo(NodeQueries queries) {
        queries.offer("bridges", with -> rows().thenApply(Json::array));
        queries.offer(
                DELETE_BACKLOG,
                with -> removed.delete(
                                with.get("plugin").getAsString(),
                                with.get("name").getAsString())
                        .thenApply(JsonPrimitive::new));
        queries.offer(
                RELEASE,
                with -> removed.runtime()
                        .linkQueues()
                        .release(with.get("name").getAsString())
                        .thenApply(done -> Json.of()));
        queries.offerEach(this::run, "bridge.pause", "bridge.pause.key", "bridge.resume", "bridge.drop", "bridge.skip");
        queries.offerEach(this::run, "bridge.test", "bridge.letters", "bridge.letters.retry", "bridge.letters.purge");
    }

    private CompletionStage<List<JsonObject>> rows() {
        List<JsonObject> running = views().map(this::show).toList();
        return removed.rows()
                .toCompletableFuture()
                .completeOnTimeout(List.of(), REMOVED_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApply(rows -> Stream.concat(
                                running.stream(),
                                rows.stream()
                                        .filter(row -> running.stream()
                                                .noneMatch(other -> describes(
                                                        other,
                                                        row.get("plugin").getAsString(),
                                                        row.get("name").getAsString()))))
                        .toList());
    }

    /** Whether a row is that of a bridge. */
    public static boolean describes(JsonObject row, String plugin, String name) {
        return row.get("plugin").getAsString().equals(plugin)
                && row.get("name").getAsString().equals(name);
    }

    private CompletionStage<JsonElement> run(String what, JsonObject with) {
        String plugin = with.get("plugin").getAsString();
        String name = with.get("name").getAsString();
        BridgeControl bridge = bridges.get().stream()
                .filter(each -> each.view().plugin().equals(plugin)
                        && each.view().name().equals(name))
                .findFirst()
                .orElse(null);
        if (bridge == null) {
            boolean isForOneLetter =
                    with.has("letter") && !with.get("letter").getAsString().isEmpty();
            return removed.run(what, plugin, name, isForOneLetter).thenApply(JsonPrimitive::new);
        }
        if (what.matches("bridge\\.(pause|resume).*")
                && bridge.view().pauseKey().isEmpty()) {
            throw new ApiException(409, plugin + " has no key that pauses " + name);
        }
        if (DEAD_LETTER_CHANGES.contains(what) && !bridge.withoutDeadLetters().isEmpty()) {
            throw new ApiException(409, bridge.withoutDeadLetters());
        }
        return switch (what) {
            case "bridge.pause.key" ->
                CompletableFuture.completedFuture(
                        new JsonPrimitive(bridge.view().pauseKey()));
            case "bridge.pause", "bridge.resume" -> setPaused(bridge, what.equals("bridge.pause"), with);
            default -> bridge.restarted().thenCompose(done -> runStarted(bridge, what, with));
        };
    }

    private CompletionStage<JsonElement> setPaused(BridgeControl bridge, boolean isPaused, JsonObject with) {
        JsonObject config = new JsonObject();
        config.addProperty(bridge.view().pauseKey(), isPaused);
        JsonObject change = with.deepCopy();
        change.add("config", config);
        return plugins.run("plugin.set", change);
    }

    private CompletionStage<JsonElement> runStarted(BridgeControl bridge, String what, JsonObject with) {
        return switch (what) {
            case "bridge.drop" -> bridge.dropQueue().thenApply(JsonPrimitive::new);
            case "bridge.skip" -> CompletableFuture.completedFuture(new JsonPrimitive(bridge.skip() ? 1 : 0));
            case "bridge.letters" ->
                CompletableFuture.completedFuture(
                        DeadLetterRows.of(node, bridge.deadLetters(DeadLetterRows.limit(with)), with));
            case "bridge.letters.retry" ->
                CompletableFuture.completedFuture(new JsonPrimitive(
                        bridge.retryDeadLetters(with.get("letter").getAsString())));
            case "bridge.letters.purge" ->
                bridge.purgeDeadLetters(with.get("letter").getAsString()).thenApply(JsonPrimitive::new);
            case "bridge.test" ->
                bridge.test()
                        .handle((done, failure) -> new JsonPrimitive(failure == null ? "" : Failures.reason(failure)));
            default -> throw new IllegalArgumentException("unknown query " + what);
        };
    }

    public static ApiException missing(String plugin, String name) {
        return ApiException.missing("unknown bridge " + name + " in " + plugin + ", or it is disabled");
    }

    private JsonObject show(BridgeControl.View view) {
        JsonObject json = new JsonObject();
        json.addProperty("plugin", view.plugin());
        json.addProperty("name", view.name());
        json.addProperty("node_id", node);
        json.addProperty("server", view.server());
        json.addProperty("state", view.state().name().toLowerCase(Locale.ROOT));
        json.addProperty("last_error", view.lastError());
        json.addProperty("last_error_at", Json.brokerTime(view.lastErrorMillis()));
        view.gauges().forEach(json::addProperty);
        view.counters().forEach(json::addProperty);
        return json;
    }

    /** The figures of each bridge, as {@link Prometheus#meter} takes them. */
    public JsonArray meters() {
        JsonArray meters = new JsonArray();
        views().filter(view -> view.state() != BridgeControl.State.DISABLED)
                .forEach(view -> new LabelledMeters(
                                "bridge", Map.of("plugin", view.plugin(), "bridge", view.name()), meters)
                        .gauges(Map.of("up", view.state() == BridgeControl.State.CONNECTED ? 1L : 0L))
                        .gauges(view.gauges())
                        .counters(view.counters()));
        return meters;
    }
}
