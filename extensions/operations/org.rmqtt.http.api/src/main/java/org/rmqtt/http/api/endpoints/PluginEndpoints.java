package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.ClusterChanges;
import org.rmqtt.http.api.node.EachNode;
import org.rmqtt.http.api.node.NodeAnswers;
import org.rmqtt.http.api.node.NodeQueries;

/** The plug-ins of single nodes, by RMQTT's paths. */
public record PluginEndpoints(NodeQueries queries, ClusterChanges changes) {
    private static final String LEFT_CLUSTER =
            "The publishers of the node wait until the plug-in is started again. After stop_grace_period, the node leaves its cluster";

    private static void add(
            List<Endpoint> all, String method, String path, String name, String description, Endpoint.Handler handler) {
        all.add(new Endpoint(method, path, name, description, List.of(), handler));
    }

    /** Adds the endpoints. */
    public void addTo(List<Endpoint> all) {
        add(
                all,
                "GET",
                "/plugins",
                "get_plugins",
                "Lists the plug-ins of all nodes",
                request -> queries.askAll("plugins").thenApply(answers -> {
                    JsonArray rows = new JsonArray();
                    answers.forEach((node, answer) -> {
                        JsonObject row = new JsonObject();
                        row.addProperty("node", node);
                        row.add("plugins", Endpoints.element(answer));
                        rows.add(row);
                    });
                    return Reply.json(rows);
                }));
        add(
                all,
                "GET",
                "/plugins/{id}",
                "get_node_plugins",
                "Lists the plug-ins of a node",
                request -> Endpoints.json(queries.ask(request.node(), "plugins")));
        add(
                all,
                "GET",
                "/plugins/{id}/{plugin}",
                "get_plugin",
                "Returns the status of a plug-in on a node",
                request -> plugin(request, "plugin"));
        add(
                all,
                "GET",
                "/plugins/{id}/{plugin}/config",
                "get_plugin_config",
                "Returns the configuration of a plug-in, with secrets masked",
                request -> plugin(request, "plugin.config"));
        add(
                all,
                "PUT",
                "/plugins/{id}/{plugin}/config",
                "set_plugin_config",
                "Changes keys of a plug-in's configuration immediately, and writes them to its file",
                request -> plugin(request, "plugin.set"));
        add(
                all,
                "PUT",
                "/plugins/{id}/{plugin}/config/reload",
                "reload_plugin_config",
                "Does nothing: configuration files are reloaded automatically",
                request -> plugin(request, "plugin.reload"));
        add(
                all,
                "PUT",
                "/plugins/{id}/{plugin}/load",
                "load_plugin",
                "Starts a plug-in",
                request -> plugin(request, "plugin.load"));
        add(
                all,
                "PUT",
                "/plugins/{id}/{plugin}/unload",
                "unload_plugin",
                "Stops a plug-in",
                request -> plugin(request, "plugin.unload"));
    }

    private CompletionStage<Reply> plugin(Request request, String what) {
        JsonObject with = new JsonObject();
        String plugin = request.path("plugin");
        with.addProperty("plugin", plugin);
        if (what.equals("plugin.set")) {
            with.add("config", request.object().json());
        }
        boolean leavesCluster = what.equals("plugin.unload") && plugin.equals(NodeQueries.RAFT);
        long node = request.node();
        return Endpoints.json(queries.ask(node, what, with)
                        .thenCompose(answer -> whyNotApplied(node, plugin, what)
                                .thenApply(late -> EachNode.unpersistedReason(answer)
                                        .or(() -> late)
                                        .<JsonElement>map(reason ->
                                                Json.of("errors", new NodeAnswers(Map.of(node, reason)).errors()))
                                        .orElse(answer))))
                .thenApply(reply -> leavesCluster ? reply.withNotice(LEFT_CLUSTER) : reply);
    }

    private CompletionStage<Optional<String>> whyNotApplied(long node, String plugin, String what) {
        return what.equals("plugin.set") || what.equals("plugin.load")
                ? changes.barrier().await(node, plugin)
                : CompletableFuture.completedFuture(Optional.empty());
    }
}
