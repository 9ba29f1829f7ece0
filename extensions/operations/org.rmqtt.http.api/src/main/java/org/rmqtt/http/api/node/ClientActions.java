package org.rmqtt.http.api.node;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.ClientView;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.http.api.http.LargeReplies;
import org.rmqtt.http.api.http.Request;

/** Answers the queries about this node's clients and their access. Any thread; never blocks. */
public record ClientActions(BrokerRuntime runtime, AccessActions access) {

    /** Lets this node answer them. */
    public void offerTo(NodeQueries queries) {
        queries.offer("clients", with -> clients(with, ClientQuery.of(with)));
        queries.offer("offlines", with -> clients(with, view -> !view.connected()));
        // the previous release sends this name for a request without filters
        queries.offer("offlines.purge", this::purge);
        queries.offer("offlines.purge.matching", this::purge);
        queries.offer("client", this::client);
        queries.offer("subscribe", this::subscribe);
        queries.offer("unsubscribe", this::unsubscribe);
        queries.offer("user.set", access::setUser);
        queries.offer("users.set", access::setUsers);
        queries.offer("acl.check", access::explain);
    }

    private CompletionStage<JsonElement> clients(JsonObject with, Predicate<ClientView> wanted) {
        CompletionStage<List<ClientView>> found = with.has("clientid")
                ? runtime.client(with.get("clientid").getAsString())
                        .thenApply(view -> view.filter(wanted).stream().toList())
                : runtime.clients(wanted, with.get("_limit").getAsInt());
        return found.thenCompose(this::show);
    }

    private CompletionStage<JsonElement> show(List<ClientView> views) {
        List<String> ids = views.stream().map(view -> view.client().clientId()).toList();
        return runtime.wills(ids)
                .thenApplyAsync(
                        wills -> {
                            JsonArray rows = new JsonArray();
                            views.forEach(view -> rows.add(ClientQuery.show(
                                    runtime.nodeId(),
                                    view,
                                    wills.get(view.client().clientId()))));
                            return rows;
                        },
                        LargeReplies.forRows(views.size()));
    }

    private CompletionStage<JsonElement> client(JsonObject with) {
        return clients(with, view -> true).thenApply(rows -> {
            JsonArray found = rows.getAsJsonArray();
            return found.isEmpty() ? JsonNull.INSTANCE : found.get(0);
        });
    }

    private CompletionStage<JsonElement> purge(JsonObject with) {
        Predicate<ClientView> matches = ClientQuery.of(with);
        return runtime.clients(
                        view -> !view.connected()
                                && matches.test(view)
                                && !view.client().clientId().startsWith(Request.INNER_CLIENTS)
                                && !LinkIds.isLink(view.client().clientId()),
                        with.get("_limit").getAsInt())
                .thenCompose(views -> new Purge(
                                runtime,
                                views.stream()
                                        .map(view -> view.client().clientId())
                                        .toList())
                        .start())
                .thenApply(json -> json);
    }

    private CompletionStage<JsonElement> subscribe(JsonObject with) {
        String filter = with.get("topic").getAsString();
        return runtime.subscribe(
                        with.get("clientid").getAsString(),
                        filter,
                        QoS.of(with.get("qos").getAsInt()))
                .thenApply(reason -> reason.value() <= QoS.EXACTLY_ONCE.value()
                        ? new JsonPrimitive(true)
                        : new JsonPrimitive(
                                reason == ReasonCode.NO_SUBSCRIPTION_EXISTED ? "no such session" : reason.text()));
    }

    private CompletionStage<JsonElement> unsubscribe(JsonObject with) {
        return runtime.unsubscribe(
                        with.get("clientid").getAsString(), with.get("topic").getAsString())
                .thenApply(JsonPrimitive::new);
    }
}
