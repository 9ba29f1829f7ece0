package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.http.api.node.PluginActions;

/** Reads, changes and deletes a listener. Listeners are node-local, so each request names a node. */
public record ListenerEndpoints(
        NodeQueries queries, PluginForms forms, ConfigurationAdmin admin, NodeConfig config, Executor executor) {
    private static final String FACTORY_PID = "org.rmqtt.transport.listener";
    private static final String PATH = "/nodes/{id}/listeners/{listener}";
    private static final String GET = "listener.config";
    private static final String SET = "listener.set";
    private static final String DELETE = "listener.delete";

    /** Properties that follow from the listener's name, or that Config Admin adds. */
    private static final Predicate<String> IS_DERIVED =
            Pattern.compile("kind|name|(service|felix)\\..*").asMatchPredicate();

    public void addTo(List<Endpoint> all) {
        queries.offer(
                GET,
                with -> CompletableFuture.supplyAsync(
                        () -> values(with.get("listener").getAsString()), executor));
        queries.offer(
                SET,
                with -> CompletableFuture.supplyAsync(
                        () -> set(with.get("listener").getAsString(), with.getAsJsonObject("keys")), executor));
        queries.offer(
                DELETE,
                with -> CompletableFuture.supplyAsync(
                        () -> delete(with.get("listener").getAsString()), executor));
        all.add(new Endpoint(
                "GET",
                "/listeners/settings",
                "get_listener_settings",
                "Describes the configuration keys of a listener",
                List.of(),
                request -> Endpoints.done(Json.array(Json.rows(forms.settings(FACTORY_PID))
                        .filter(row -> !IS_DERIVED.test(row.get("key").getAsString()))
                        .map(this::withInheritedDefault)
                        .toList()))));
        all.add(new Endpoint(
                "GET",
                PATH,
                "get_listener_config",
                "Returns the configuration of a listener, with secrets masked",
                List.of(),
                request -> ask(request, GET, new JsonObject())));
        all.add(new Endpoint(
                "PUT",
                PATH,
                "set_listener_config",
                "Adds a listener or changes its keys, and persists them",
                List.of(),
                request -> ask(request, SET, request.object().json())));
        all.add(new Endpoint(
                "DELETE",
                PATH,
                "delete_listener",
                "Closes a listener, and removes it from the configuration",
                List.of(),
                request -> ask(request, DELETE, new JsonObject())));
    }

    /** A value from {@code listener.defaults} replaces the built-in default of a key. */
    private JsonObject withInheritedDefault(JsonObject setting) {
        String key = setting.get("key").getAsString();
        Object value = config.listenerDefaults().get(key);
        if (value != null) {
            Stream<?> items = value instanceof Object[] list ? Stream.of(list) : Stream.of(value);
            List<String> texts = KeyCatalog.isSecret(key, value)
                    ? List.of(PluginActions.HIDDEN.getAsString())
                    : items.map(String::valueOf).toList();
            setting.add("defaults", Json.GSON.toJsonTree(texts));
            setting.addProperty("inherited", true);
        }
        return setting;
    }

    private CompletionStage<Reply> ask(Request request, String query, JsonObject keys) {
        return Endpoints.json(
                queries.ask(request.node(), query, Json.of("listener", request.path("listener"), "keys", keys)));
    }

    private JsonObject values(String listener) {
        JsonObject values = new JsonObject();
        Map<String, Object> stored = FrameworkUtil.asMap(find(listener).getProperties());
        new TreeMap<>(config.effective(FACTORY_PID + "~" + listener, stored)).forEach((key, value) -> {
            if (!IS_DERIVED.test(key)) {
                values.add(key, KeyCatalog.isSecret(key, value) ? PluginActions.HIDDEN : Json.GSON.toJsonTree(value));
            }
        });
        return values;
    }

    private Configuration find(String listener) {
        try {
            return Stream.ofNullable(admin.listConfigurations("(service.factoryPid=" + FACTORY_PID + ")"))
                    .flatMap(Stream::of)
                    .filter(each -> each.getPid().equals(FACTORY_PID + "~" + listener))
                    .findFirst()
                    .orElseThrow(() -> ApiException.missing("unknown listener " + listener));
        } catch (IOException | InvalidSyntaxException e) {
            throw new ApiException(500, e.getMessage());
        }
    }

    private JsonPrimitive set(String listener, JsonObject keys) {
        Map<String, Object> changes = new LinkedHashMap<>();
        keys.asMap().forEach((key, value) -> {
            if (!PluginActions.HIDDEN.equals(value)) {
                changes.put(key, value.isJsonNull() ? null : PluginActions.plainOrList(key, value));
            }
        });
        return apply(() -> config.configureListener(listener, changes));
    }

    private JsonPrimitive delete(String listener) {
        find(listener);
        return apply(() -> config.deleteListener(listener));
    }

    private interface Change {
        void run() throws IOException;
    }

    private static JsonPrimitive apply(Change change) {
        try {
            change.run();
            return new JsonPrimitive("ok");
        } catch (IllegalArgumentException e) {
            throw ApiException.bad(e.getMessage());
        } catch (IOException e) {
            throw new ApiException(500, e.getMessage());
        }
    }
}
