package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Body;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.EachNode;
import org.rmqtt.http.api.node.NodeQueries;

/**
 * The endpoints that change the cluster: who leads, who belongs to it, and who leaves. They change the keys of {@code
 * rmqtt-cluster-raft} on all nodes that answer, as an administrator would in their files. What nodes have lost for good is
 * given up by a command to the cluster.
 */
final class ClusterEndpoints {

    private static final String GRPC = "node_grpc_addrs";
    private static final String RAFT = "raft_peer_addrs";
    private static final Pattern ADDRESS = Pattern.compile("[^@\\s:]+:\\d{1,5}|\\[[0-9a-fA-F:]+]:\\d{1,5}");
    private static final int MAX_PORT = 65_535;

    private final NodeQueries queries;

    ClusterEndpoints(NodeQueries queries) {
        this.queries = queries;
    }

    void addTo(List<Endpoint> all) {
        all.add(new Endpoint(
                "PUT",
                "/cluster/leader",
                "set_leader",
                "Sets the preferred Raft leader; 0 means any node",
                List.of(),
                this::lead));
        all.add(new Endpoint(
                "PUT",
                "/cluster/nodes/{id}",
                "set_cluster_node",
                "Adds a node to the configuration of all nodes so that it can join, or changes its addresses",
                List.of(),
                this::list));
        all.add(new Endpoint(
                "DELETE",
                "/cluster/nodes/{id}",
                "remove_cluster_node",
                "Removes a stopped node from the cluster",
                List.of(),
                this::remove));
        all.add(new Endpoint(
                "PUT",
                "/cluster/lost",
                "give_up_nodes",
                "Declares nodes permanently lost, and deletes the sessions that have no other replica",
                List.of(),
                this::giveUp));
        all.add(new Endpoint(
                "PUT",
                "/nodes/{id}/drain",
                "drain_node",
                "Hands over the sessions of a node and shuts it down",
                List.of(),
                request -> Endpoints.json(queries.ask(request.node(), "drain"))));
    }

    private CompletionStage<Reply> lead(Request request) {
        Body body = request.object();
        body.only(List.of("node_id"));
        long leader = body.number("node_id", -1, 0, Integer.MAX_VALUE);
        if (leader < 0) {
            throw ApiException.bad("field node_id is missing");
        }
        if (leader > 0 && !queries.nodes().contains(leader)) {
            throw ApiException.missing("unknown node " + leader);
        }
        JsonObject change = new JsonObject();
        change.addProperty("leader_id", leader);
        return new EachNode(queries)
                .change(
                        queries.nodes(),
                        node -> lists(node).thenCompose(config -> {
                            if (!discovers(config)) {
                                list(config, RAFT);
                            }
                            return set(node, change);
                        }));
    }

    private CompletionStage<Reply> giveUp(Request request) {
        Body body = request.object();
        body.only(List.of("nodes"));
        JsonObject with = new JsonObject();
        with.add("nodes", Json.GSON.toJsonTree(body.numbers("nodes", 1)));
        return Endpoints.json(queries.ask(queries.self(), "nodes.give.up", with));
    }

    private CompletionStage<Reply> list(Request request) {
        Body body = request.object();
        body.only(List.of("grpc_addr", "raft_addr"));
        long id = request.node();
        String grpc = address(body, "grpc_addr");
        String raft = address(body, "raft_addr");
        return new EachNode(queries)
                .change(
                        queries.nodes(),
                        node -> lists(node).thenCompose(config -> {
                            JsonObject change = new JsonObject();
                            change.add(GRPC, with(config, GRPC, id, grpc));
                            change.add(RAFT, with(config, RAFT, id, raft));
                            return set(node, change);
                        }));
    }

    private static String address(Body body, String field) {
        String address = body.required(field);
        if (!ADDRESS.matcher(address).matches()
                || Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)) > MAX_PORT) {
            throw ApiException.bad("field " + field + " = '" + address + "': expected host:port");
        }
        return address;
    }

    private CompletionStage<Reply> remove(Request request) {
        long id = request.node();
        if (!queries.nodes().contains(id)) {
            throw ApiException.missing("unknown node " + id);
        }
        return queries.ask(id, "broker")
                .handle((answer, silent) -> silent != null)
                .thenCompose(gone -> {
                    if (!gone) {
                        throw new ApiException(409, "node " + id + " is still running: drain it first");
                    }
                    List<Long> others =
                            queries.nodes().stream().filter(node -> node != id).toList();
                    return new EachNode(queries)
                            .change(
                                    others,
                                    node -> lists(node).thenCompose(config -> {
                                        JsonObject change = new JsonObject();
                                        change.add(GRPC, with(config, GRPC, id, null));
                                        change.add(RAFT, with(config, RAFT, id, null));
                                        return set(node, change);
                                    }));
                });
    }

    // ---- the keys of each node

    private static JsonObject ofPlugin() {
        JsonObject with = new JsonObject();
        with.addProperty("plugin", NodeQueries.RAFT);
        return with;
    }

    private CompletionStage<JsonElement> set(long node, JsonObject change) {
        JsonObject with = ofPlugin();
        with.add("config", change);
        return queries.ask(node, "plugin.set", with);
    }

    private CompletionStage<JsonObject> lists(long node) {
        return queries.ask(node, "plugin.config", ofPlugin()).thenApply(JsonElement::getAsJsonObject);
    }

    private static boolean discovers(JsonObject config) {
        return config.get("discovery.seeds") instanceof JsonArray seeds && !seeds.isEmpty();
    }

    private static JsonArray list(JsonObject config, String key) {
        if (discovers(config)) {
            throw new ApiException(
                    409,
                    "this cluster uses discovery: a node joins when it starts, and is removed discovery.remove_after after it stops");
        }
        if (!config.has(key) || config.getAsJsonArray(key).isEmpty()) {
            throw new ApiException(409, key + " is not set: the node is not configured for a cluster");
        }
        return config.getAsJsonArray(key);
    }

    /** The list of a key with another address of a node, or without it for null; the others stay as they are. */
    private static JsonArray with(JsonObject config, String key, long id, String address) {
        JsonArray after = new JsonArray();
        boolean written = address == null;
        for (JsonElement entry : list(config, key)) {
            if (!entry.getAsString().startsWith(id + "@")) {
                after.add(entry);
            } else if (!written) {
                after.add(id + "@" + address);
                written = true;
            }
        }
        if (!written) {
            after.add(id + "@" + address);
        }
        return after;
    }
}
