package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.MessagePage;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Failures;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.LargeReplies;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeQueries;

/** The endpoints that page through the messages of a session, a work queue or a bridge. The node that owns the session builds the page. */
public record BrowseEndpoints(NodeQueries queries, BrokerRuntime runtime) {

    private static final String QUERY = "session.messages";
    private static final List<String> PAGING = List.of("cursor", "limit", "max_payload");
    private static final int DEFAULT_ROWS = 100;
    private static final int DEFAULT_PAYLOAD_BYTES = 4096;
    private static final int MAX_PAYLOAD_BYTES = 1 << 20;

    /** The node in the client id of one of the feed's sessions, and the cursor in that session. */
    private static final Pattern FEED_CURSOR = Pattern.compile("(\\d{1,10})\\.(.*)");

    /** Adds the endpoints, and answers the queries of other nodes. */
    public void addTo(List<Endpoint> all) {
        queries.offer(QUERY, this::browseLocal);
        all.add(new Endpoint(
                "GET",
                "/sessions/messages",
                "get_session_messages",
                "Lists the in-flight and queued messages of a session, without consuming them",
                Stream.concat(Stream.of("clientid"), PAGING.stream()).toList(),
                this::browseClient));
        all.add(new Endpoint(
                "GET",
                "/queues/{name}/messages",
                "get_queue_messages",
                "Lists the messages of a work queue, without consuming them",
                PAGING,
                request -> browseFeed(request, "$queue/" + request.path("name"))));
        all.add(new Endpoint(
                "GET",
                "/bridges/{plugin}/{name}/queue",
                "get_bridge_queue",
                "Lists the queued messages of a bridge, without consuming them",
                PAGING,
                this::browseBridge));
    }

    /** The queue of an accepted link is a session, and that of any other bridge a feed. */
    private CompletionStage<Reply> browseBridge(Request request) {
        String plugin = request.path("plugin");
        String name = request.path("name");
        if (!plugin.equals(LinkIds.PLUGIN)) {
            return browseFeed(request, plugin + "/" + name);
        }
        return runtime.linkQueues()
                .status(name)
                .thenCompose(accepted -> accepted.isPresent()
                        ? browseClient(request, accepted.get().clientId())
                        : browseFeed(request, plugin + "/" + name));
    }

    private static String cursor(Request request) {
        return Objects.requireNonNullElse(request.text("cursor"), "");
    }

    private static JsonObject arguments(Request request) {
        long maxPayload = request.number("max_payload", DEFAULT_PAYLOAD_BYTES, 0, MAX_PAYLOAD_BYTES);
        return Json.of("limit", request.limit(DEFAULT_ROWS), "max_payload", maxPayload);
    }

    private CompletionStage<Reply> browseClient(Request request) {
        return browseClient(request, request.asked("clientid"));
    }

    private CompletionStage<Reply> browseClient(Request request, String clientId) {
        return browse(clientId, cursor(request), arguments(request))
                .thenApplyAsync(
                        page -> Reply.json(page.orElseThrow(
                                () -> ApiException.missing("no session found for client " + clientId))),
                        LargeReplies.THREAD);
    }

    /** A feed may have a session for each node, and a common one with the node 0. They are listed one after the other. */
    private CompletionStage<Reply> browseFeed(Request request, String feed) {
        Matcher cursor = FEED_CURSOR.matcher(cursor(request));
        boolean isFirst = cursor(request).isEmpty();
        if (!isFirst && !cursor.matches()) {
            throw ApiException.bad("the cursor is malformed");
        }
        long from = isFirst ? queries.nodes().get(0) : Long.parseLong(cursor.group(1));
        return browseFeed(feed, from, isFirst ? "" : cursor.group(2), arguments(request), !isFirst)
                .thenApplyAsync(Reply::json, LargeReplies.THREAD);
    }

    private CompletionStage<JsonObject> browseFeed(
            String feed, long node, String cursor, JsonObject arguments, boolean isKnown) {
        return browse(sessionOf(feed, node), cursor, arguments).thenCompose(found -> {
            JsonObject page = found.orElseGet(() -> Json.of("items", List.of(), "next", JsonNull.INSTANCE));
            if (!page.get("next").isJsonNull()) {
                page.addProperty("next", node + "." + page.get("next").getAsString());
                return CompletableFuture.completedFuture(page);
            }
            return nextSession(feed, node).thenCompose(next -> {
                if (next.isPresent() && page.getAsJsonArray("items").isEmpty()) {
                    return browseFeed(feed, next.get(), "", arguments, true);
                }
                if (next.isEmpty() && found.isEmpty() && !isKnown) {
                    throw ApiException.missing("no queue found for " + feed
                            + (feed.startsWith(LinkIds.PLUGIN + "/")
                                    ? "; a grant has one from the first connection of its link"
                                    : ""));
                }
                next.ifPresent(later -> page.addProperty("next", later + "."));
                return CompletableFuture.completedFuture(page);
            });
        });
    }

    private static String sessionOf(String feed, long node) {
        return Request.INNER_CLIENTS + "feed/" + node + "/" + feed;
    }

    /** The node of the feed's next session. The common one is the last. */
    private CompletionStage<Optional<Long>> nextSession(String feed, long after) {
        if (after == 0) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        long node =
                queries.nodes().stream().filter(id -> id > after).findFirst().orElse(0L);
        return runtime.owner(sessionOf(feed, node))
                .thenCompose(owner ->
                        owner == 0 ? nextSession(feed, node) : CompletableFuture.completedFuture(Optional.of(node)));
    }

    /** A page from the node that owns a session; empty if there is no session. */
    private CompletionStage<Optional<JsonObject>> browse(String clientId, String cursor, JsonObject arguments) {
        JsonObject query = arguments.deepCopy();
        query.addProperty("clientid", clientId);
        query.addProperty("cursor", cursor);
        return runtime.owner(clientId)
                .thenCompose(
                        owner -> owner == 0 ? CompletableFuture.completedFuture(Optional.empty()) : ask(owner, query));
    }

    private CompletionStage<Optional<JsonObject>> ask(long owner, JsonObject query) {
        if (!queries.nodes().contains(owner)) {
            throw new ApiException(409, "the session is on node " + owner + ", which is down; try again later");
        }
        return queries.ask(owner, QUERY, query).handle((page, failure) -> {
            if (failure == null) {
                return Optional.of(page.getAsJsonObject());
            }
            throw Failures.reason(failure).equals("unsupported request between nodes: " + QUERY)
                    ? new ApiException(
                            409,
                            "the session is on node " + owner
                                    + ", whose HTTP API is starting or stopping; try again later")
                    : new CompletionException(failure);
        });
    }

    private CompletionStage<JsonElement> browseLocal(JsonObject query) {
        return runtime.browse(
                        query.get("clientid").getAsString(),
                        query.get("cursor").getAsString(),
                        query.get("limit").getAsInt())
                .handleAsync(
                        (page, failure) -> {
                            if (failure != null) {
                                int status = failure instanceof IllegalArgumentException ? 400 : 409;
                                throw new ApiException(status, Failures.reason(failure));
                            }
                            return show(
                                    page.orElseThrow(
                                            () -> new ApiException(409, "the session is moving or ending; try again")),
                                    query.get("max_payload").getAsInt());
                        },
                        LargeReplies.THREAD);
    }

    private JsonObject show(MessagePage page, int maxPayload) {
        long now = BrokerTime.millis();
        List<JsonObject> rows = page.items().stream()
                .map(item -> MessageRows.row(item, queries.self(), maxPayload, now))
                .toList();
        return Json.of("items", Json.array(rows), "next", page.next().orElse(null));
    }
}
