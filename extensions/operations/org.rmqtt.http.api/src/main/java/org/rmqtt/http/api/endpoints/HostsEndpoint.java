package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.node.Hosts;
import org.rmqtt.http.api.node.NodeQueries;

/** Lists the host name and the address of each node. It remembers the last name of a node that is down. Thread-safe. */
final class HostsEndpoint {
    private static final String QUERY = "host.name";
    private static final long WAIT_MILLIS = 500;

    private final NodeQueries queries;
    private final Map<Long, JsonElement> names = new ConcurrentHashMap<>();

    HostsEndpoint(NodeQueries queries) {
        this.queries = queries;
    }

    void addTo(List<Endpoint> all) {
        queries.offerAtOnce(QUERY, with -> new JsonPrimitive(Hosts.OWN_NAME));
        all.add(new Endpoint(
                "GET",
                "/hosts",
                "get_hosts",
                "Lists the host name and the cluster address of each node",
                List.of(),
                request -> list()));
    }

    private CompletionStage<Reply> list() {
        List<Long> nodes = queries.nodes();
        names.keySet().retainAll(nodes);
        return CompletableFuture.allOf(nodes.stream()
                        .map(node -> queries.ask(node, QUERY)
                                .thenAccept(name -> names.put(node, name))
                                .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .orTimeout(WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .handle((done, failure) -> Reply.json(Json.array(nodes.stream()
                        .map(node -> Json.of(
                                "node_id",
                                node,
                                "host_name",
                                names.get(node),
                                "address",
                                queries.address(node).orElse(null)))
                        .toList())));
    }
}
