package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonObject;
import java.util.List;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.TenantView;
import org.rmqtt.http.api.figures.TenantFigures;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.node.NodeQueries;

/** The endpoint that lists what each tenant uses on each node. */
public record TenantEndpoints(NodeQueries queries, BrokerRuntime runtime) {
    private static final int ROWS = 100;

    /** Adds the endpoint, and answers the queries of other nodes. */
    public void addTo(List<Endpoint> all) {
        queries.offerAtOnce(
                "tenants",
                with -> Json.of(
                        "items",
                        TenantFigures.largest(
                                        runtime.tenants(), with.get("limit").getAsInt())
                                .stream()
                                .map(this::show)
                                .toList()));
        all.add(new Endpoint(
                "GET",
                "/tenants",
                "get_tenants",
                "Lists the usage and byte quotas of tenants on each node, the largest first",
                List.of("limit"),
                request -> queries.gather("tenants", Json.of("limit", request.limit(ROWS)))
                        .thenApply(
                                nodes -> nodes.reply("items", nodes.highest("items", "bytes", request.limit(ROWS))))));
    }

    private JsonObject show(TenantView tenant) {
        JsonObject json =
                Json.of("tenant", tenant.name(), "node_id", queries.self(), "bytes", TenantFigures.bytes(tenant));
        TenantFigures.values(tenant).forEach(json::addProperty);
        return json;
    }
}
