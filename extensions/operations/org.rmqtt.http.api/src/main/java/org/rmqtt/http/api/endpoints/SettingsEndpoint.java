package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.node.NodeQueries;

/** Lists the keys of a node, each with its value, its source and the values that it overrides. */
public record SettingsEndpoint(NodeQueries queries, NodeConfig config, Executor executor) {
    private static final String QUERY = "node.config";

    public void addTo(List<Endpoint> all) {
        queries.offer(
                QUERY,
                with -> CompletableFuture.supplyAsync(
                        () -> Json.array(config.settings().stream()
                                .map(SettingsEndpoint::show)
                                .toList()),
                        executor));
        all.add(new Endpoint(
                "GET",
                "/nodes/{id}/config",
                "get_node_config",
                "Lists each configuration key of a node with its value, its source and the values that it overrides",
                List.of(),
                request -> Endpoints.json(queries.ask(request.node(), QUERY, Json.of()))));
    }

    private static JsonObject show(NodeConfig.Setting setting) {
        JsonObject row = Json.of("plugin", setting.plugin(), "key", setting.key());
        show(setting.value()).asMap().forEach(row::add);
        row.add(
                "overrides",
                Json.array(
                        setting.overrides().stream().map(SettingsEndpoint::show).toList()));
        return row;
    }

    private static JsonObject show(NodeConfig.Value value) {
        return Json.of("value", value.text(), "source", value.source(), "location", value.location());
    }
}
