package org.rmqtt.http.api.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.http.api.http.Failures;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;

/**
 * Delays the response to an edit of bridges or links until their queues and routes have changed. This is a second round of requests,
 * because a node may depend on the one that owns a queue, which has to get the edit first. Any thread.
 */
public final class BridgeEditBarrier {
    private static final String QUERY = "plugin.applied";
    private static final String ON_ALL_NODES = "on_all_nodes";
    private static final String NOT_APPLIED_KEY = "not_applied";

    /** Shorter than the timeout of a request between nodes. */
    private static final long TIMEOUT_SECONDS = Failures.PATIENCE_SECONDS - 1;

    private static final String NOT_APPLIED = "the edit is saved, but has not taken effect within the timeout of "
            + TIMEOUT_SECONDS + " s; check that the cluster has a quorum, and that its nodes have the same settings";

    private final NodeQueries queries;
    private final Supplier<ClusterConfig> config;
    private final List<Readiness> plugins;

    /** The supplier gives null while there is no cluster configuration. */
    public BridgeEditBarrier(NodeQueries queries, Supplier<ClusterConfig> config, List<Readiness> plugins) {
        this.queries = queries;
        this.config = config;
        this.plugins = plugins;
        queries.offer(
                QUERY,
                with -> awaitHere(
                                with.get("plugin").getAsString(),
                                with.get(ON_ALL_NODES).getAsBoolean())
                        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .handle((done, failure) ->
                                failure == null ? Json.of() : Json.of(NOT_APPLIED_KEY, whyNotApplied(failure))));
    }

    private static String whyNotApplied(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof TimeoutException
                ? NOT_APPLIED
                : "the edit is saved, but this node cannot confirm that it has taken effect: "
                        + Failures.reason(failure);
    }

    private static boolean hasBridges(String plugin) {
        return plugin.startsWith("rmqtt-bridge-") || plugin.equals(LinkIds.PLUGIN) || plugin.equals("rmqtt-republish");
    }

    private CompletableFuture<Void> awaitHere(String plugin, boolean isOnAllNodes) {
        ClusterConfig now = config.get();
        CompletionStage<Void> delivered = now == null ? CompletableFuture.completedFuture(null) : now.whenDelivered();
        return delivered
                .thenCompose(done -> CompletableFuture.allOf(plugins.stream()
                        .filter(each -> each.plugin().equals(plugin))
                        .map(each -> each.whenApplied(isOnAllNodes).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new)))
                .toCompletableFuture();
    }

    /** Waits for an edit of one node; completes with why it is not in effect. */
    public CompletionStage<Optional<String>> await(long node, String plugin) {
        return await(node, plugin, false);
    }

    private CompletionStage<Optional<String>> await(long node, String plugin, boolean isOnAllNodes) {
        if (!hasBridges(plugin)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return queries.ask(node, QUERY, Json.of("plugin", plugin, ON_ALL_NODES, isOnAllNodes))
                .handle((answer, failure) -> failure == null
                        ? Optional.ofNullable(answer.getAsJsonObject().get(NOT_APPLIED_KEY))
                                .map(JsonElement::getAsString)
                        // a node whose HTTP API is starting cannot tell
                        : Optional.of(Failures.reason(failure))
                                .filter(reason -> !reason.equals(
                                        NodeQueries.unsupported(QUERY).getMessage())));
    }

    /**
     * Waits for the nodes that a reply lists as changed. One that times out gets an error in its row.
     *
     * @param isSameOnAll whether each node has changed the same bridges. An index may mean different ones outside the log
     */
    public CompletionStage<Reply> await(CompletionStage<Reply> edit, String plugin, boolean isSameOnAll) {
        return !hasBridges(plugin)
                ? edit
                : edit.thenCompose(reply -> {
                    JsonObject body = Json.parse(reply.text().getBytes(UTF_8)).getAsJsonObject();
                    return CompletableFuture.allOf(Json.rows(body.get("nodes"))
                                    .filter(row -> row.has("result"))
                                    .map(row -> await(row, plugin, isSameOnAll))
                                    .toArray(CompletableFuture<?>[]::new))
                            .thenApply(done -> Reply.json(reply.status(), body).withNotice(reply.notice()));
                });
    }

    private CompletableFuture<Void> await(JsonObject row, String plugin, boolean isOnAllNodes) {
        return await(row.get("node_id").getAsLong(), plugin, isOnAllNodes)
                .thenAccept(failure -> failure.ifPresent(reason -> {
                    row.remove("result");
                    row.addProperty("error", reason);
                }))
                .toCompletableFuture();
    }
}
