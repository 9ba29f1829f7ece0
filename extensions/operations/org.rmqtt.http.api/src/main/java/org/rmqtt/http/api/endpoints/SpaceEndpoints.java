package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.SpaceOwner;
import org.rmqtt.api.broker.SpaceView;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Failures;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeAnswers;
import org.rmqtt.http.api.node.NodeQueries;

/** The endpoints that list the largest owners of the shared stores, and delete what one of them has. */
public record SpaceEndpoints(NodeQueries queries, BrokerRuntime runtime) {
    private static final String LIST = "space";
    private static final String DELETE = "space.delete";
    private static final int OWNERS = 10;

    /** Within the time that a node may take to answer. A longer deletion continues in the background. */
    private static final long REPLY_SECONDS = 3;

    /** Adds the endpoints, and answers the queries of other nodes. */
    public void addTo(List<Endpoint> all) {
        queries.offer(LIST, this::listLocal);
        queries.offer(DELETE, this::deleteLocal);
        all.add(new Endpoint(
                "GET",
                "/space",
                "get_space",
                "Lists the shared stores of each node with their largest owners",
                List.of("limit"),
                request -> queries.gather(LIST, Json.of("limit", request.limit(OWNERS)))
                        .thenApply(nodes ->
                                nodes.reply("items", nodes.rows("items").toList()))));
        all.add(new Endpoint(
                "DELETE",
                "/space",
                "delete_owned",
                "Deletes the sessions, retained messages or delayed messages of an owner",
                List.of("data", "owner_type", "owner", "offline_only"),
                this::delete));
    }

    private CompletionStage<JsonObject> listLocal(JsonObject arguments) {
        int limit = arguments.get("limit").getAsInt();
        return runtime.space()
                .thenApply(stores -> Json.of(
                        "items", stores.stream().map(store -> row(store, limit)).toList()));
    }

    private JsonObject row(SpaceView store, int limit) {
        JsonObject row = Json.of("node_id", queries.self(), "store", word(store.store()));
        row.addProperty("used", store.used());
        row.addProperty("limit", store.limit());
        row.add(
                "owners",
                Json.array(store.owners().stream()
                        .limit(limit)
                        .map(SpaceEndpoints::row)
                        .toList()));
        return row;
    }

    private static JsonObject row(SpaceView.Share share) {
        JsonObject row = encode(share.owner());
        row.addProperty("bytes", share.bytes());
        row.addProperty("count", share.count());
        row.addProperty("large", share.isLarge());
        return row;
    }

    private CompletionStage<Reply> delete(Request request) {
        SpaceOwner owner = decode(request::asked);
        if (owner.data() == SpaceOwner.Data.SESSIONS
                && owner.type() == SpaceOwner.Type.CLIENT
                && owner.name().startsWith(Request.INNER_CLIENTS)) {
            throw ApiException.bad("this session is internal: purge its work queue or bridge instead");
        }
        JsonObject arguments = encode(owner);
        arguments.addProperty("offline_only", Boolean.TRUE.equals(request.flag("offline_only")));
        // every node has the retained messages, and replicates their deletion
        CompletionStage<NodeAnswers> answers = owner.data() == SpaceOwner.Data.RETAINED
                ? deleteLocal(arguments)
                        .handle((answer, failure) -> new NodeAnswers(
                                Map.of(queries.self(), failure == null ? answer : Failures.reason(failure))))
                : queries.gather(DELETE, arguments);
        return answers.thenApply(
                nodes -> nodes.reply("count", nodes.sum("count"), "running", nodes.sum("running") > 0));
    }

    private CompletionStage<JsonObject> deleteLocal(JsonObject arguments) {
        AtomicLong count = new AtomicLong();
        return runtime.deleteOwned(
                        decode(name -> arguments.get(name).getAsString()),
                        arguments.get("offline_only").getAsBoolean(),
                        count::addAndGet)
                .thenApply(done -> 0)
                .toCompletableFuture()
                .completeOnTimeout(1, REPLY_SECONDS, TimeUnit.SECONDS)
                .thenApply(running -> Json.of("count", count.get(), "running", running));
    }

    private static JsonObject encode(SpaceOwner owner) {
        return Json.of("data", word(owner.data()), "owner_type", word(owner.type()), "owner", owner.name());
    }

    private static SpaceOwner decode(Function<String, String> fields) {
        return new SpaceOwner(
                parse(fields, "data", SpaceOwner.Data.values()),
                parse(fields, "owner_type", SpaceOwner.Type.values()),
                fields.apply("owner"));
    }

    private static <E extends Enum<E>> E parse(Function<String, String> fields, String name, E[] values) {
        List<String> words = Arrays.stream(values).map(SpaceEndpoints::word).toList();
        int index = words.indexOf(fields.apply(name));
        if (index < 0) {
            throw ApiException.bad("query parameter " + name + " must be one of " + String.join(", ", words));
        }
        return values[index];
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
