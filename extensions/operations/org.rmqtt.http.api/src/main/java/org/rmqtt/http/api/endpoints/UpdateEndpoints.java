package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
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
    private static final String QUERY = "config.new";

    /** The same, under a name that the previous release does not answer, because it would list what its own predecessor lacks. */
    private static final String SINCE_RELEASE = "config.since.3fb64fec";

    private static final String ASKED_BY_PREVIOUS_RELEASE = "config.since.4673d78a";

    /** Adds the endpoints, and answers the queries of other nodes. */
    public void addTo(List<Endpoint> all) {
        for (String query : List.of(QUERY, SINCE_RELEASE, ASKED_BY_PREVIOUS_RELEASE)) {
            queries.offer(query, with -> CompletableFuture.supplyAsync(this::newKeys, executor));
        }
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
        String query = view.isFinalized() ? SINCE_RELEASE : QUERY;
        // earlier releases answer an unknown query with a readable error only if it names a plug-in
        return queries.gather(query, Json.of("plugin", ApiSettings.PLUGIN)).thenApply(nodes -> {
            json.add("new_keys", Json.array(nodes.rows("items").toList()));
            json.add("warnings", Json.array(nodes.rows("warnings").toList()));
            // a node that is rolled back already does not know the query
            json.add(
                    "errors",
                    Json.array(nodes.errors().asList().stream()
                            .filter(error -> !error.toString().contains(query))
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
        List<String> advice = new ArrayList<>();
        if (step.isInherited()) {
            advice.add("set it on the listener itself, and not only in listener.defaults");
        } else if (!step.values().isEmpty()) {
            advice.add("remove only " + String.join(", ", step.values()) + " from the list");
        }
        if (!step.onlyFor().isEmpty()) {
            advice.add("only for " + step.onlyFor() + " or earlier");
        }
        if (!advice.isEmpty()) {
            row.addProperty("advice", String.join("; ", advice));
        }
        return row;
    }
}
