package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Failures;
import org.rmqtt.http.api.http.LargeReplies;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.ClientQuery;
import org.rmqtt.http.api.node.NodeAnswers;
import org.rmqtt.http.api.node.NodeQueries;

/** The endpoints for clients, subscriptions and routes. */
public final class ClientEndpoints {
    private final NodeQueries queries;
    private final BrokerRuntime runtime;

    public ClientEndpoints(NodeQueries queries, BrokerRuntime runtime) {
        this.queries = queries;
        this.runtime = runtime;
    }

    void addTo(List<Endpoint> all) {
        all.add(new Endpoint(
                "GET",
                "/clients",
                "search_clients",
                "Searches the sessions of all nodes",
                ClientQuery.PARAMETERS,
                request -> rows("clients", ClientQuery.check(request), request.limit())));
        all.add(new Endpoint(
                "GET",
                "/clients/offlines",
                "get_offline_clients",
                "Lists offline sessions",
                ClientQuery.PARAMETERS,
                request -> rows("clients", offline(request), request.limit())));
        all.add(new Endpoint(
                "DELETE",
                "/clients/offlines",
                "purge_offline_clients",
                "Deletes offline sessions",
                ClientQuery.PARAMETERS,
                this::purge));
        all.add(new Endpoint(
                "GET",
                "/clients/{*clientid}",
                "get_client",
                "Returns the session of a client",
                List.of(),
                this::client));
        all.add(new Endpoint(
                "DELETE",
                "/clients/{*clientid}",
                "kick_client",
                "Disconnects a client and deletes its session",
                List.of(),
                request -> kick(request.path("clientid"))));
        all.add(new Endpoint(
                "DELETE",
                "/clients",
                "kick_client_by_query",
                "Disconnects a client and deletes its session; accepts client IDs that cannot be part of a path",
                List.of("clientid"),
                request -> kick(request.asked("clientid"))));
        all.add(new Endpoint(
                "GET",
                "/clients/{*clientid}/online",
                "is_client_online",
                "Returns whether a client is connected",
                List.of(),
                request -> find(request.path("clientid"))
                        .thenApply(view -> Reply.bool(view != null
                                && view.getAsJsonObject().get("connected").getAsBoolean()))));
        all.add(new Endpoint(
                "GET",
                "/subscriptions",
                "search_subscriptions",
                "Searches the subscriptions of all nodes",
                List.of("_limit", "clientid", "topic", "qos", "share", "_match_topic", "_like"),
                this::subscriptions));
        all.add(new Endpoint(
                "GET",
                "/subscriptions/{*clientid}",
                "get_client_subscriptions",
                "Lists the subscriptions of a client",
                List.of(),
                request -> runtime.subscriptions(request.path("clientid"))
                        .thenApplyAsync(ClientEndpoints::shown, LargeReplies.THREAD)));
        all.add(new Endpoint(
                "GET",
                "/routes",
                "get_routes",
                "Lists the topic filters of each node, optionally only those that match a topic",
                List.of("_limit", "topic", "topic_filter", "_like"),
                request -> routes(request, request.text("topic"))));
        all.add(new Endpoint(
                "GET",
                "/routes/{*topic}",
                "get_route",
                "Lists the routes that match a topic",
                List.of(),
                request -> routes(request, request.path("topic"))));
    }

    // ---- clients

    private static JsonObject offline(Request request) {
        JsonObject with = ClientQuery.check(request);
        with.addProperty("connected", false);
        return with;
    }

    /** The rows of all nodes; one that does not answer has a row that says why. */
    private CompletionStage<Reply> rows(String what, JsonObject with, int limit) {
        return queries.askAll(what, with)
                .thenApplyAsync(
                        answers -> {
                            JsonArray rows = new JsonArray();
                            answers.forEach((node, answer) -> {
                                if (answer instanceof JsonArray own) {
                                    for (JsonElement row : own) {
                                        if (rows.size() < limit) {
                                            rows.add(row);
                                        }
                                    }
                                } else {
                                    rows.add(NodeAnswers.trouble(node, answer));
                                }
                            });
                            return Reply.json(rows);
                        },
                        LargeReplies.THREAD);
    }

    /** How many have ended on all nodes; and where, and why, not all have. */
    private CompletionStage<Reply> purge(Request request) {
        return queries.askAll("offlines.purge.matching", offline(request)).thenApply(answers -> {
            long count = 0;
            JsonArray troubles = new JsonArray();
            for (Map.Entry<Long, Object> answer : answers.entrySet()) {
                JsonObject own = answer.getValue() instanceof JsonObject json ? json : null;
                count += own == null ? 0 : own.get("count").getAsLong();
                if (own == null || own.has("error")) {
                    troubles.add(NodeAnswers.trouble(
                            answer.getKey(),
                            own == null ? answer.getValue() : own.get("error").getAsString()));
                }
            }
            JsonObject json = new JsonObject();
            json.addProperty("count", count);
            if (!troubles.isEmpty()) {
                json.add("errors", troubles);
            }
            return Reply.json(json);
        });
    }

    /** The session of a client on the node that owns it, or null. */
    private CompletionStage<JsonElement> find(String clientId) {
        return runtime.owner(clientId).thenCompose(owner -> {
            if (owner == 0) {
                return CompletableFuture.completedFuture(null);
            }
            JsonObject with = new JsonObject();
            with.addProperty("clientid", clientId);
            return queries.ask(owner, "client", with).thenApply(view -> view.isJsonNull() ? null : view);
        });
    }

    private CompletionStage<Reply> client(Request request) {
        return find(request.path("clientid")).thenApply(view -> {
            if (view == null) {
                throw ApiException.missing("no session found for client " + request.path("clientid"));
            }
            return Reply.json(view);
        });
    }

    private CompletionStage<Reply> kick(String clientId) {
        return runtime.kick(clientId).handle((existed, failure) -> {
            if (failure != null) {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                throw cause instanceof UnsupportedOperationException
                        ? new ApiException(409, Failures.reason(cause))
                        : new CompletionException(cause);
            }
            if (!existed) {
                throw ApiException.missing("no session found for client " + clientId);
            }
            return Reply.text(clientId);
        });
    }

    // ---- subscriptions and routes, which every node knows

    private static Predicate<RouteView> wanted(Request request) {
        String clientId = request.text("clientid");
        String topic = request.text("topic");
        String share = request.text("share");
        String match = request.text("_match_topic");
        long qos = request.number("qos", -1, 0, 2);
        Predicate<String> like = like(request);
        return route -> (clientId == null || route.clientId().equals(clientId))
                && (topic == null
                        || route.filter().equals(topic)
                        || route.text().equals(topic))
                && (share == null || share.equals(group(route)))
                && (qos < 0 || route.options().qos().value() == qos)
                && (match == null || Topics.matches(route.filter(), match))
                && (like.test(route.text()) || like.test(route.clientId()));
    }

    private static Predicate<String> like(Request request) {
        String part = request.text("_like");
        String lowerCase = part == null ? "" : part.toLowerCase(Locale.ROOT);
        return text -> part == null || text.toLowerCase(Locale.ROOT).contains(lowerCase);
    }

    /** The group of a shared subscription, or null. */
    static String group(RouteView route) {
        String[] parts = route.text().split("/", 3);
        return parts.length == 3 && parts[0].equals("$share") ? parts[1] : null;
    }

    private CompletionStage<Reply> subscriptions(Request request) {
        Predicate<RouteView> wanted = wanted(request);
        int limit = request.limit();
        String clientId = request.text("clientid");
        return clientId == null
                ? runtime.routes(wanted, limit).thenApplyAsync(ClientEndpoints::shown, LargeReplies.THREAD)
                : runtime.subscriptions(clientId)
                        .thenApplyAsync(
                                routes -> shown(routes.stream()
                                        .filter(wanted)
                                        .limit(limit)
                                        .toList()),
                                LargeReplies.THREAD);
    }

    private static Reply shown(List<RouteView> routes) {
        JsonArray rows = new JsonArray();
        for (RouteView route : routes) {
            JsonObject row = new JsonObject();
            row.addProperty("node_id", route.nodeId());
            row.addProperty("clientid", route.clientId());
            row.addProperty("topic", route.filter());
            row.addProperty("qos", route.options().qos().value());
            row.addProperty("share", group(route));
            row.add("opts", options(route));
            row.addProperty("text", route.text());
            row.addProperty("online", route.online());
            rows.add(row);
        }
        return Reply.json(rows);
    }

    private static JsonObject options(RouteView route) {
        SubscriptionOptions options = route.options();
        JsonObject json = new JsonObject();
        json.addProperty("qos", options.qos().value());
        json.addProperty("no_local", options.noLocal());
        json.addProperty("retain_as_published", options.retainAsPublished());
        json.addProperty("retain_handling", options.retainHandling());
        if (options.subscriptionId() != 0) {
            json.addProperty("id", options.subscriptionId());
        }
        String group = group(route);
        if (group != null) {
            json.addProperty("group", group);
        }
        return json;
    }

    /** Each filter once for each node. */
    private CompletionStage<Reply> routes(Request request, String topic) {
        Set<String> seen = new HashSet<>();
        String within = request.text("topic_filter") == null ? null : request.filter();
        Predicate<String> like = like(request);
        Predicate<RouteView> wanted = route -> (topic == null || Topics.matches(route.filter(), topic))
                && (within == null || Topics.covers(within, route.filter()))
                && like.test(route.filter())
                && seen.add(route.nodeId() + " " + route.filter());
        return runtime.routes(wanted, request.limit())
                .thenApplyAsync(
                        routes -> {
                            JsonArray rows = new JsonArray();
                            for (RouteView route : routes) {
                                JsonObject row = new JsonObject();
                                row.addProperty("topic", route.filter());
                                row.addProperty("node_id", route.nodeId());
                                rows.add(row);
                            }
                            return Reply.json(rows);
                        },
                        LargeReplies.THREAD);
    }
}
