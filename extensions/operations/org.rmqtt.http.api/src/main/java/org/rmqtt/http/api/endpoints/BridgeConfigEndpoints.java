package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.ClusterChanges;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.http.api.node.PluginActions;

/** Changes or deletes a bridge on all nodes, by its name. */
public record BridgeConfigEndpoints(
        NodeQueries queries, ClusterChanges changes, PluginActions plugins, Executor executor) {
    private static final String PATH = "/bridges/{plugin}/{name}";
    private static final String SET = "bridge.set";
    private static final String DELETE = "bridge.delete";

    public void addTo(List<Endpoint> all) {
        offer(SET, (bridge, keys) -> keys);
        offer(DELETE, (bridge, keys) -> bridge.removal(key -> true));
        all.add(new Endpoint("PUT", PATH, "set_bridge", "Changes keys of a bridge on all nodes", List.of(), this::set));
        all.add(new Endpoint(
                "DELETE",
                PATH,
                "delete_bridge",
                "Deletes a bridge from the configuration of all nodes",
                List.of(),
                this::delete));
    }

    private void offer(String query, BiFunction<SavedBridge, JsonObject, JsonObject> edit) {
        queries.offer(query, with -> {
            String plugin = with.get("plugin").getAsString();
            String name = with.get("name").getAsString();
            boolean revokes = plugin.equals(LinkIds.PLUGIN)
                    && (query.equals(DELETE) || onlyDisables(with.getAsJsonObject("keys")));
            return CompletableFuture.supplyAsync(() -> find(plugin, name), executor)
                    .thenApply(bridge -> bridge.withPrefix(edit.apply(bridge, with.getAsJsonObject("keys"))))
                    .thenCompose(keys -> revokes
                            ? changes.revokeTableHere(plugin, name, keys)
                            : queries.ask(queries.self(), "plugin.set", Json.of("plugin", plugin, "config", keys)));
        });
    }

    private static boolean onlyDisables(JsonObject keys) {
        return keys.equals(Json.of("enable", false));
    }

    private SavedBridge find(String plugin, String name) {
        return SavedBridge.find(plugins.values(plugin), name)
                .orElseThrow(() -> ApiException.missing(plugin + " has no bridge " + name));
    }

    private Predicate<String> isShared(String plugin, SavedBridge bridge) {
        return key -> changes.isShared(ClusterConfig.SETTINGS, plugin + "/" + bridge.prefix() + key);
    }

    /** A link or a grant gives another site access, so removing or disabling it needs no quorum. */
    private boolean isReplicatedLink(String plugin, SavedBridge bridge) {
        return plugin.equals(LinkIds.PLUGIN)
                && requiresLog(plugin, bridge, "name")
                && requiresLog(plugin, bridge, "enable");
    }

    private boolean requiresLog(String plugin, SavedBridge bridge, String key) {
        return changes.requiresLog(ClusterConfig.SETTINGS, plugin + "/" + bridge.prefix() + key);
    }

    private CompletionStage<Reply> onEachNode(String query, Request request, JsonObject keys) {
        String plugin = request.path("plugin");
        JsonObject with = Json.of("plugin", plugin, "name", request.path("name"), "keys", keys);
        return changes.barrier().await(changes.onEachNode(query, with), plugin, true);
    }

    private CompletionStage<Reply> set(Request request) {
        String plugin = request.path("plugin");
        SavedBridge bridge = find(plugin, request.path("name"));
        JsonObject keys = request.object().json();
        if (onlyDisables(keys) && isReplicatedLink(plugin, bridge)) {
            return changes.revokeTable(request.caller(), plugin, request.path("name"), bridge.withPrefix(keys));
        }
        return keys.keySet().stream().allMatch(isShared(plugin, bridge))
                ? changes.configure(request.caller(), plugin, bridge.withPrefix(keys))
                : onEachNode(SET, request, keys);
    }

    /** A node that applies the removal of the replicated keys also removes its node-local ones, even if it is down now. */
    private CompletionStage<Reply> delete(Request request) {
        String plugin = request.path("plugin");
        SavedBridge bridge = find(plugin, request.path("name"));
        if (isReplicatedLink(plugin, bridge)) {
            JsonObject keys = bridge.withPrefix(bridge.removal(key -> requiresLog(plugin, bridge, key)));
            return changes.revokeTable(request.caller(), plugin, request.path("name"), keys);
        }
        JsonObject shared = bridge.removal(isShared(plugin, bridge));
        return shared.has("name")
                ? changes.configure(request.caller(), plugin, bridge.withPrefix(shared))
                : onEachNode(DELETE, request, new JsonObject());
    }
}
