package org.rmqtt.http.api.node;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.ClientView;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.broker.StreamView;
import org.rmqtt.api.connection.ListenerInfo;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.http.api.figures.History;
import org.rmqtt.http.api.figures.NodeFigures;
import org.rmqtt.http.api.figures.TaskFigures;
import org.rmqtt.http.api.figures.TenantFigures;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Failures;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.LargeReplies;
import org.rmqtt.http.api.http.Request;

/** What this node does when it, or another one on its behalf, is asked for something by name. Any thread; never blocks. */
public final class NodeActions {
    private final BrokerRuntime runtime;
    private final NodeFacts facts;
    private final NodeFigures figures;
    private final History history;
    private final PluginActions plugins;
    private final PluginFaults faults;
    private final AccessActions access;
    private final BridgeActions bridges;
    private final QueueActions queues;
    private final Health health;
    private final Supplier<List<ListenerInfo>> listeners;
    private final Supplier<JsonArray> alarmMeters;
    private final Drain drain;
    private final TaskFigures tasks;

    /**
     * What this node does.
     *
     * @param drain lets the node hand over what it has and end, but not before the answer is out
     */
    public NodeActions(
            BrokerRuntime runtime,
            NodeFacts facts,
            NodeFigures figures,
            History history,
            PluginActions plugins,
            PluginFaults faults,
            AccessActions access,
            BridgeActions bridges,
            QueueActions queues,
            Health health,
            Supplier<List<ListenerInfo>> listeners,
            Supplier<JsonArray> alarmMeters,
            Drain drain,
            TaskFigures tasks) {
        this.runtime = runtime;
        this.facts = facts;
        this.figures = figures;
        this.history = history;
        this.plugins = plugins;
        this.faults = faults;
        this.access = access;
        this.bridges = bridges;
        this.queues = queues;
        this.health = health;
        this.listeners = listeners;
        this.alarmMeters = alarmMeters;
        this.drain = drain;
        this.tasks = tasks;
    }

    public CompletionStage<JsonElement> run(String what, JsonObject with) {
        try {
            return switch (what) {
                case "broker" -> done(facts.broker());
                case "node" -> done(node(figures.stats()));
                case "features" -> done(features());
                case "health" -> health.check().thenApply(json -> json);
                case "live" -> done(new JsonPrimitive(health.stuckLoops().isEmpty()));
                case "plugins", "plugin" -> plugins.run(what, with).thenApply(faults::addTo);
                case "cluster" -> runtime.cluster().thenCombine(runtime.streams(), NodeActions::cluster);
                case "listeners" -> done(listeners());
                case "stats" -> done(Json.figures(figures.stats()));
                case "stats.sys" -> done(tasks.show());
                case "prometheus" -> done(all());
                case "metrics" -> done(metrics());
                case "history" -> done(history(with));
                case "clients" -> clients(with, ClientQuery.of(with));
                case "offlines" -> clients(with, view -> !view.connected());
                case "offlines.purge", "offlines.purge.matching" -> purge(with);
                case "client" -> client(with);
                case "subscribe" -> subscribe(with);
                case "unsubscribe" -> unsubscribe(with);
                case "user.set" -> access.setUser(with);
                case "users.set" -> access.setUsers(with);
                case "acl.check" -> access.explain(with);
                case "bridges",
                        "bridge.pause",
                        "bridge.pause.key",
                        "bridge.resume",
                        "bridge.drop",
                        "bridge.skip",
                        "bridge.test",
                        "bridge.letters",
                        "bridge.letters.retry",
                        "bridge.letters.purge" -> bridges.run(what, with);
                case "queues",
                        "queue.purge",
                        "queue.skip",
                        "queue.delete",
                        "queue.letters",
                        "queue.letters.retry",
                        "queue.letters.purge" -> queues.run(what, with);
                case "nodes.give.up" -> giveUp(with);
                case "drain" -> drain.start().thenApply(started -> new JsonPrimitive("ok"));
                default -> plugins.run(what, with);
            };
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private JsonObject node(Map<String, Long> stats) throws IOException {
        return facts.node(stats.get("connections.count"));
    }

    private JsonObject all() throws IOException {
        Map<String, Long> stats = figures.stats();
        JsonObject json = new JsonObject();
        json.add("metrics", Json.figures(figures.metrics()));
        json.add("stats", Json.figures(stats));
        json.add("histograms", Json.GSON.toJsonTree(runtime.histograms()));
        json.add("node", node(stats));
        json.add("jvm", figures.jvm());
        json.add("bridges", bridges.meters());
        json.add("queues", queues.meters());
        json.add("tenants", TenantFigures.meters(runtime.tenants()));
        json.add("plugins", faults.meters());
        json.add("alarms", alarmMeters.get());
        return json;
    }

    private static CompletionStage<JsonElement> done(JsonElement json) {
        return CompletableFuture.completedFuture(json);
    }

    private static JsonObject cluster(ClusterView view, List<StreamView> streams) {
        JsonObject json = new JsonObject();
        json.addProperty("node_id", view.nodeId());
        json.addProperty("member", view.member());
        json.add("nodes", Json.GSON.toJsonTree(view.nodes()));
        json.addProperty("leader_id", view.leaderId());
        json.addProperty("cluster_id", view.clusterId());
        json.addProperty("log_state", view.logState());
        json.addProperty("log_reason", view.logReason());

        json.addProperty("applied", view.member() ? view.applied() : 0);
        json.addProperty("digest", Long.toHexString(view.digest()));
        json.addProperty("level", view.level());
        json.add("figures", Json.figures(new TreeMap<>(view.figures())));
        json.add("streams", Json.array(streams.stream().map(NodeActions::stream).toList()));
        return json;
    }

    private static JsonObject stream(StreamView view) {
        JsonObject to = new JsonObject();
        to.addProperty("lanes", view.to().lanes());
        to.addProperty("blocked", view.to().blocked());
        to.addProperty("frames", view.to().frames());
        to.addProperty("messages", view.to().messages());
        to.addProperty("waiting", view.to().waiting());
        to.addProperty("bytes", view.to().bytes());
        to.addProperty("silent_ms", view.to().silentMillis());
        JsonObject json = new JsonObject();
        json.addProperty("node_id", view.nodeId());
        json.add("to", to);
        json.add("from", Json.GSON.toJsonTree(view.from()));
        return json;
    }

    private JsonObject listeners() {
        JsonArray rows = new JsonArray();
        for (ListenerInfo listener : listeners.get()) {
            JsonObject row = new JsonObject();
            row.addProperty("name", listener.name());
            row.addProperty("kind", listener.kind());
            row.addProperty("address", listener.address().isEmpty() ? null : listener.address());
            row.addProperty("connections", listener.connections());
            row.addProperty("accepted", listener.accepted());
            row.addProperty("refused", listener.refused());
            row.addProperty("refused_total", listener.refusedTotal());
            row.addProperty("trouble", listener.trouble());
            row.addProperty("warning", access.warning(listener));
            row.addProperty(
                    "certificate_until",
                    listener.certificateEnd().map(Instant::toEpochMilli).orElse(null));
            rows.add(row);
        }
        JsonObject json = new JsonObject();
        json.addProperty("node_id", runtime.nodeId());
        json.add("listeners", rows);
        return json;
    }

    private JsonObject features() {
        JsonObject features = new JsonObject();
        features.addProperty("retain", plugins.isOn("rmqtt-retainer"));
        features.addProperty("message_storage", plugins.isOn("rmqtt-message-storage"));
        features.addProperty("session_storage", plugins.isOn("rmqtt-session-storage"));
        features.addProperty("delayed", true);
        features.addProperty("shared_subscription", plugins.isOn("rmqtt-shared-subscription"));
        features.addProperty("auto_subscription", plugins.isOn("rmqtt-auto-subscription"));
        features.addProperty("flapping", plugins.isOn("rmqtt-flapping"));
        return features;
    }

    // ---- clients of this node

    private JsonObject history(JsonObject with) {
        JsonObject json = history.read(with).getAsJsonObject();
        json.addProperty("node", runtime.nodeId());
        return json;
    }

    /** RMQTT has only the sum of the drops. */
    private JsonObject metrics() {
        Map<String, Long> metrics = figures.metrics();
        JsonObject json = Json.figures(metrics);
        json.addProperty(
                "messages.dropped",
                metrics.entrySet().stream()
                        .filter(each -> each.getKey().startsWith("messages.dropped."))
                        .mapToLong(Map.Entry::getValue)
                        .sum());
        return json;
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

    private CompletionStage<JsonElement> giveUp(JsonObject with) {
        List<Long> nodes = with.getAsJsonArray("nodes").asList().stream()
                .map(JsonElement::getAsLong)
                .toList();
        return runtime.giveUp(nodes).handle((sessions, failure) -> {
            if (failure != null) {
                throw new ApiException(409, Failures.reason(failure));
            }
            JsonObject json = new JsonObject();
            json.addProperty("sessions", sessions);
            return json;
        });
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
