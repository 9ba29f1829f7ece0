package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.BridgeActions;
import org.rmqtt.http.api.node.ClusterChanges;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.http.api.node.PluginActions;
import org.rmqtt.http.api.node.RemovedBridges;

/** Changes or deletes a bridge on all nodes, by its name. */
public record BridgeConfigEndpoints(
        NodeQueries queries, ClusterChanges changes, PluginActions plugins, Executor executor) {
    private static final String PATH = "/bridges/{plugin}/{name}";
    private static final String SET = "bridge.set";
    private static final String DELETE = "bridge.delete";

    /** A revocation responds without a quorum, which the deletion of a queue needs. */
    private static final long BACKLOG_TIMEOUT_SECONDS = 2;

    public void addTo(List<Endpoint> all) {
        offer(SET, (bridge, keys) -> keys);
        offer(DELETE, (bridge, keys) -> bridge.removal(key -> true));
        all.add(new Endpoint("PUT", PATH, "set_bridge", "Changes keys of a bridge on all nodes", List.of(), this::set));
        all.add(new Endpoint(
                "DELETE",
                PATH,
                "delete_bridge",
                "Deletes a bridge on all nodes, with its queue and dead letters",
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

    /** A backlog that cannot be deleted now stays listed as that of a removed bridge. */
    private CompletionStage<Reply> delete(Request request) {
        String plugin = request.path("plugin");
        String name = request.path("name");
        JsonObject with = Json.of("plugin", plugin, "name", name);
        Optional<SavedBridge> saved = SavedBridge.find(plugins.values(plugin), name);
        if (saved.isEmpty()) {
            return deleteRemoved(plugin, name, with);
        }
        return deleteTable(request, plugin, saved.get())
                .thenCompose(reply -> queries.askAll(BridgeActions.DELETE_BACKLOG, with)
                        .handle((answers, failure) -> reply)
                        .toCompletableFuture()
                        .completeOnTimeout(reply, BACKLOG_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    private CompletionStage<Reply> deleteRemoved(String plugin, String name, JsonObject with) {
        return queries.askAll("bridges").thenCompose(answers -> {
            List<String> states = answers.values().stream()
                    .flatMap(answer -> answer instanceof JsonArray rows ? Json.rows(rows) : Stream.empty())
                    .filter(row -> BridgeActions.describes(row, plugin, name))
                    .map(row -> row.get("state").getAsString())
                    .distinct()
                    .toList();
            if (!states.equals(List.of(RemovedBridges.STATE))) {
                throw ApiException.missing(plugin + " has no bridge " + name);
            }
            return changes.onEachNode(BridgeActions.DELETE_BACKLOG, with);
        });
    }

    /** A node that applies the removal of the replicated keys also removes its node-local ones, even if it is down now. */
    private CompletionStage<Reply> deleteTable(Request request, String plugin, SavedBridge bridge) {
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
