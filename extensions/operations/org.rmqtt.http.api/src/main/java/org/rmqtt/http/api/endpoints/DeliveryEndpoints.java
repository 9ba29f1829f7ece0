package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.DelayedView;
import org.rmqtt.api.broker.Destination;
import org.rmqtt.api.broker.DropView;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Body;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.AccessActions;
import org.rmqtt.http.api.node.NodeAnswers;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.http.api.watch.ClientErrors;
import org.rmqtt.http.api.watch.TraceEvents;

/** What becomes of messages: who loses them, which ones wait for their time, and where one would go. */
public record DeliveryEndpoints(
        NodeQueries queries, BrokerRuntime runtime, AccessActions access, ClientErrors errors, Executor executor) {
    private static final int ROWS = 100;

    public void addTo(List<Endpoint> all) {
        queries.offer("drops", this::drops);
        queries.offerAtOnce(
                "client.errors",
                with -> Json.of(
                        "items", errors.of(queries.self(), with.get("clientid").getAsString())));
        queries.offer("delayed", with -> runtime.delayed().thenApplyAsync(waiting -> delayed(waiting, with), executor));
        queries.offer("destination", this::destination);
        all.add(new Endpoint(
                "GET",
                "/sessions/drops",
                "get_drops",
                "Lists the clients with the most dropped messages, or the drops of one client, also after its session has ended",
                List.of("clientid", "limit"),
                request -> queries.gather(
                                "drops", Json.of("clientid", request.text("clientid"), "limit", request.limit(ROWS)))
                        .thenApply(
                                nodes -> nodes.reply("items", nodes.highest("items", "total", request.limit(ROWS))))));
        all.add(new Endpoint(
                "GET",
                "/sessions/errors",
                "get_client_errors",
                "Lists recent reasons why a client was refused or disconnected",
                List.of("clientid"),
                request -> queries.gather("client.errors", Json.of("clientid", request.asked("clientid")))
                        .thenApply(nodes -> nodes.reply("items", nodes.highest("items", "ts", ROWS)))));
        all.add(new Endpoint(
                "GET",
                "/delayed",
                "get_delayed",
                "Lists delayed messages by due time",
                List.of("topic_filter", "limit"),
                this::delayed));
        all.add(new Endpoint(
                "GET",
                "/topics/explain",
                "explain_topic",
                "Explains how a client's message would be authorized and routed, without publishing it",
                List.of("topic", "clientid", "qos"),
                this::explain));
    }

    private CompletionStage<JsonObject> drops(JsonObject with) {
        String clientId = new Body("", with).text("clientid", null);
        CompletionStage<List<DropView>> found = clientId == null
                ? runtime.drops(0, with.get("limit").getAsInt())
                : runtime.drops(clientId).thenApply(one -> one.stream().toList());
        return found.thenApplyAsync(
                views -> Json.of("items", views.stream().map(this::show).toList()), executor);
    }

    private JsonObject show(DropView view) {
        Map<String, Long> reasons = new TreeMap<>();
        view.counts().forEach((reason, count) -> reasons.put(reason.text(), count));
        return Json.of(
                "clientid",
                view.clientId(),
                "node_id",
                queries.self(),
                "total",
                view.total(),
                "reasons",
                reasons,
                "causes",
                view.causes().stream().map(DeliveryEndpoints::show).toList(),
                "last_topic",
                view.lastTopic(),
                "ts",
                BrokerTime.toSystem(view.lastMillis()));
    }

    private static JsonObject show(DropView.Cause cause) {
        return Json.of(
                "reason",
                cause.reason(),
                "count",
                cause.count(),
                "key",
                cause.key(),
                "ts",
                BrokerTime.toSystem(cause.lastMillis()));
    }

    private CompletionStage<Reply> delayed(Request request) {
        int limit = request.limit(ROWS);
        return queries.gather("delayed", Json.of("filter", request.filter(), "limit", limit))
                .thenApply(nodes -> nodes.reply(
                        "total",
                        nodes.sum("total"),
                        "items",
                        nodes.rows("items")
                                .sorted(NodeAnswers.by("due"))
                                .limit(limit)
                                .toList()));
    }

    private JsonObject delayed(List<DelayedView> waiting, JsonObject with) {
        String filter = with.get("filter").getAsString();
        List<DelayedView> found = waiting.stream()
                .filter(each -> Topics.matches(filter, each.message().topic()))
                .toList();
        return Json.of(
                "total",
                found.size(),
                "items",
                found.stream()
                        .sorted(Comparator.comparingLong(DelayedView::dueMillis))
                        .limit(with.get("limit").getAsInt())
                        .map(each -> Json.of(
                                "node_id",
                                queries.self(),
                                "due",
                                BrokerTime.toSystem(each.dueMillis()),
                                "message",
                                TraceEvents.excerpt(each.message())))
                        .toList());
    }

    private CompletionStage<Reply> explain(Request request) {
        if (!Topics.isValidName(request.asked("topic"))) {
            throw ApiException.bad(
                    "query parameter topic is not a valid topic name: wildcards (+ and #) are not allowed");
        }
        JsonObject with = Json.of(
                "clientid",
                request.asked("clientid"),
                "topic",
                request.asked("topic"),
                "action",
                "publish",
                "qos",
                request.number("qos", 1, 0, 2));
        return Endpoints.json(runtime.owner(request.asked("clientid"))
                .thenCompose(owner -> queries.ask(owner == 0 ? queries.self() : owner, "destination", with)));
    }

    /** On the node of the publisher, whose rules would decide. */
    private CompletionStage<JsonObject> destination(JsonObject with) {
        return access.subject(with).thenCompose(subject -> destination(subject.client(), with));
    }

    private CompletionStage<JsonObject> destination(ClientInfo client, JsonObject with) {
        return runtime.destination(client, with.get("topic").getAsString())
                .thenCompose(to -> access.explain(with)
                        .thenCombine(
                                receivers(to, client.clientId(), with.get("qos").getAsInt()),
                                (verdict, receivers) -> Json.of(
                                        "topic",
                                        to.topic(),
                                        "access",
                                        verdict,
                                        "receivers",
                                        receivers.stream().limit(ROWS).toList(),
                                        "has_more",
                                        receivers.size() > ROWS)));
    }

    private CompletionStage<List<JsonObject>> receivers(Destination to, String publisher, int qos) {
        if (to.receiver() != null) {
            return runtime.owner(to.receiver())
                    .thenCompose(owner -> withSessions(
                            owner == 0
                                    ? List.of()
                                    : List.of(Json.of("clientid", to.receiver(), "node_id", owner, "qos", qos))));
        }
        return runtime.routes(
                        route -> Topics.matches(route.filter(), to.topic())
                                && !(route.options().noLocal()
                                        && route.clientId().equals(publisher)),
                        ROWS + 1)
                .thenCompose(routes -> withSessions(routes.stream()
                        .map(route -> Json.of(
                                "clientid",
                                route.clientId(),
                                "node_id",
                                route.nodeId(),
                                "qos",
                                Math.min(qos, route.options().qos().value()),
                                "filter",
                                route.filter(),
                                "share",
                                ClientEndpoints.group(route)))
                        .toList()));
    }

    /** A session stays out if its node does not answer in time for the node that has asked this one. */
    private CompletionStage<List<JsonObject>> withSessions(List<JsonObject> rows) {
        return CompletableFuture.allOf(rows.stream()
                        .map(row -> queries.ask(
                                        row.get("node_id").getAsLong(),
                                        "client",
                                        Json.of("clientid", row.get("clientid")))
                                .exceptionally(silent -> null)
                                .toCompletableFuture()
                                .completeOnTimeout(null, 2, TimeUnit.SECONDS)
                                .thenAccept(session -> {
                                    if (session instanceof JsonObject) {
                                        row.add("session", session);
                                    }
                                }))
                        .toArray(CompletableFuture[]::new))
                .thenApply(done -> rows);
    }
}
