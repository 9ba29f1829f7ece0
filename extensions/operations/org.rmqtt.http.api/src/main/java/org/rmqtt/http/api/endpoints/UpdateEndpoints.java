package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.UpdateView;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.ApiSettings;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Failures;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.node.NodeQueries;

/** The endpoints that show and finalize an update to this release. */
public record UpdateEndpoints(NodeQueries queries, BrokerRuntime runtime, NodeConfig config, Executor executor) {
    /** Names the previous release, which therefore does not answer it: it would list what its own predecessor lacks. */
    private static final String QUERY = "config.since.c0602b3b";

    private static final List<String> ASKED_BY_PREVIOUS_RELEASE = List.of("config.new", "config.since.3fb64fec");

    /** Adds the endpoints, and answers the queries of other nodes. */
    public void addTo(List<Endpoint> all) {
        Stream.concat(Stream.of(QUERY), ASKED_BY_PREVIOUS_RELEASE.stream())
                .forEach(query -> queries.offer(query, with -> CompletableFuture.supplyAsync(this::newKeys, executor)));
        all.add(new Endpoint(
                "GET",
                "/cluster/update",
                "get_update",
                "Shows whether the last update can be rolled back, and the keys that the previous release does not have",
                List.of(),
                request -> runtime.update().thenCompose(this::reply)));
        all.add(new Endpoint(
                "PUT",
                "/cluster/update/finalize",
                "finalize_update",
                "Finalizes the last update; it cannot be rolled back afterwards",
                List.of(),
                request -> runtime.finalizeUpdate()
                        .exceptionally(failure -> {
                            throw new ApiException(409, Failures.reason(failure));
                        })
                        .thenCompose(this::reply)));
    }

    private CompletionStage<Reply> reply(UpdateView view) {
        JsonObject json = Json.of("level", view.level(), "release_level", view.releaseLevel());
        json.addProperty("finalized", view.isFinalized());
        json.addProperty(
                "finalizes_at",
                view.finalizesInMillis() < 0 ? null : System.currentTimeMillis() + view.finalizesInMillis());
        json.addProperty("obstacle", view.obstacle());
        // the previous release answers an unknown query with a readable error only if it names a plug-in
        return queries.gather(QUERY, Json.of("plugin", ApiSettings.PLUGIN)).thenApply(nodes -> {
            json.add("new_keys", Json.array(nodes.rows("items").toList()));
            json.add("warnings", Json.array(nodes.rows("warnings").toList()));
            // a node that is rolled back already does not know the query
            json.add(
                    "errors",
                    Json.array(nodes.errors().asList().stream()
                            .filter(error -> !error.toString().contains(QUERY))
                            .toList()));
            return Reply.json(json);
        });
    }

    private JsonObject newKeys() {
        return Json.of(
                "items",
                config.rollbackSteps().stream().map(this::row).toList(),
                "warnings",
                config.rollbackRisks().stream()
                        .map(risk -> Json.of("node_id", queries.self(), "text", risk))
                        .toList());
    }

    private JsonObject row(NodeConfig.RollbackStep step) {
        NodeConfig.Setting setting = step.setting();
        JsonObject row = Json.of("node_id", queries.self(), "plugin", setting.plugin(), "key", setting.key());
        row.addProperty("source", setting.value().source());
        row.addProperty("location", setting.value().location());
        if (!step.values().isEmpty()) {
            row.addProperty("advice", "remove only " + String.join(", ", step.values()) + " from the list");
        }
        return row;
    }
}
