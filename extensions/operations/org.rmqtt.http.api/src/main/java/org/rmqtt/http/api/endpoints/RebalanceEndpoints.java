package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Body;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeQueries;

/** Moves a share of the connections to one node: the other nodes tell their clients to use another server, at a limited rate. */
public final class RebalanceEndpoints {
    private static final String PATH = "/cluster/rebalance";
    private static final int MAX_REFERENCE_LENGTH = 255;

    private final NodeQueries queries;
    private final AccessControl access;
    private final Executor eachSecond;
    private final AtomicReference<Rebalancing> latest = new AtomicReference<>();

    /** A rebalancing ends when the executor shuts down. */
    public RebalanceEndpoints(NodeQueries queries, AccessControl access, ScheduledExecutorService executor) {
        this.queries = queries;
        this.access = access;
        eachSecond = step -> executor.schedule(step, 1, TimeUnit.SECONDS);
    }

    /** Adds the endpoints, and lets this node respond to the others. */
    public void addTo(List<Endpoint> all) {
        queries.offer("rebalance.start", this::startHere);
        queries.offerAtOnce("rebalance", with -> progress());
        queries.offerAtOnce("rebalance.cancel", with -> {
            Optional.ofNullable(latest.get()).ifPresent(Rebalancing::cancel);
            return progress();
        });
        all.add(new Endpoint(
                "PUT",
                PATH,
                "start_rebalancing",
                "Moves a share of the connections of all other nodes to one node",
                List.of(),
                this::start));
        all.add(new Endpoint(
                "GET",
                PATH,
                "get_rebalancing",
                "Returns the progress of the latest rebalancing",
                List.of(),
                request -> gather("rebalance", new JsonObject())));
        all.add(new Endpoint(
                "DELETE",
                PATH,
                "cancel_rebalancing",
                "Cancels the rebalancing",
                List.of(),
                request -> gather("rebalance.cancel", new JsonObject())));
    }

    private CompletionStage<Reply> start(Request request) {
        Body body = request.object();
        body.only(List.of("node_id", "percent", "rate", "server_reference"));
        int nodes = queries.nodes().size();
        long target = body.number("node_id", 0, 1, Integer.MAX_VALUE);
        long percent = body.number("percent", Math.max(1, 100 / nodes), 1, 100);
        double rate = body.number("rate", 100, 1, 100_000);
        String reference = body.word("server_reference", "");
        if (target == 0) {
            throw ApiException.bad("field node_id is missing");
        }
        if (reference.length() > MAX_REFERENCE_LENGTH) {
            throw ApiException.bad("field server_reference has more than " + MAX_REFERENCE_LENGTH + " characters");
        }
        return queries.ask(target, "health").thenCompose(health -> {
            if (!health.getAsJsonObject().get("running").getAsBoolean()) {
                throw new ApiException(409, "node " + target + " is not ready");
            }
            return gather(
                    "rebalance.start",
                    Json.of(
                            "target",
                            target,
                            "percent",
                            percent,
                            "rate",
                            rate / Math.max(1, nodes - 1),
                            "reference",
                            reference));
        });
    }

    private CompletionStage<Reply> gather(String action, JsonObject with) {
        return queries.gather(action, with)
                .thenApply(
                        answers -> answers.reply("nodes", answers.rows("nodes").toList()));
    }

    private CompletionStage<JsonElement> startHere(JsonObject with) {
        long percent = with.get("target").getAsLong() == queries.self()
                ? 0
                : with.get("percent").getAsLong();
        String reference = with.get("reference").getAsString();
        return queries.ask(queries.self(), "stats").thenApply(stats -> {
            long connections = stats.getAsJsonObject().get("connections.count").getAsLong();
            Rebalancing started = new Rebalancing(
                    ids -> access.redirect(client -> ids.test(client.clientId()), reference),
                    Math.round(connections * percent / 100.0),
                    with.get("rate").getAsDouble());
            Optional.ofNullable(latest.getAndSet(started)).ifPresent(Rebalancing::cancel);
            started.run(eachSecond);
            return progress();
        });
    }

    private JsonElement progress() {
        return Json.of(
                "nodes",
                Stream.ofNullable(latest.get())
                        .map(each -> each.progress(queries.self()))
                        .toList());
    }
}
