package org.rmqtt.http.api.node;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.cm.ConfigurationAdmin;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.broker.PluginRegistry.PluginException;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.ApiSettings;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.TokenScope;
import org.rmqtt.http.api.http.Tokens;

/** Looks at plug-ins of this node, starts, stops and reconfigures them. What takes time is done by a thread of its own. */
public final class PluginActions {
    /** Stands for a secret in a response. In a request, it leaves the saved secret as it is. */
    public static final JsonPrimitive HIDDEN = new JsonPrimitive("***");

    private static final String RULES = "rules";
    private static final double MAX_WHOLE = 1e15;

    private final PluginRegistry registry;
    private final ConfigurationAdmin configurations;
    private final NodeConfig config;
    private final KeyCatalog keys;
    private final Supplier<List<PluginFigures>> figures;
    private final Executor executor;
    private final Tokens tokens;

    public PluginActions(
            PluginRegistry registry,
            ConfigurationAdmin configurations,
            NodeConfig config,
            KeyCatalog keys,
            Supplier<List<PluginFigures>> figures,
            Executor executor,
            Tokens tokens) {
        this.tokens = tokens;
        this.registry = registry;
        this.configurations = configurations;
        this.config = config;
        this.keys = keys;
        this.figures = figures;
        this.executor = executor;
    }

    /** {@link ClusterChanges} offers the queries that start and stop a plug-in. */
    public void offerTo(NodeQueries queries, PluginFaults faults) {
        queries.offerAtOnce("features", with -> features());
        queries.offerEach((what, with) -> run(what, with).thenApply(faults::addTo), "plugins", "plugin");
        queries.offerEach(this::run, "plugin.config", "plugin.set", "plugin.reload");
    }

    private JsonObject features() {
        JsonObject features = new JsonObject();
        features.addProperty("retain", isOn("rmqtt-retainer"));
        features.addProperty("message_storage", isOn("rmqtt-message-storage"));
        features.addProperty("session_storage", isOn("rmqtt-session-storage"));
        features.addProperty("delayed", true);
        features.addProperty("shared_subscription", isOn("rmqtt-shared-subscription"));
        features.addProperty("auto_subscription", isOn("rmqtt-auto-subscription"));
        features.addProperty("flapping", isOn("rmqtt-flapping"));
        return features;
    }

    private boolean isOn(String name) {
        return registry.plugin(name)
                .filter(view -> view.state() == PluginView.State.ACTIVE)
                .isPresent();
    }

    CompletionStage<JsonElement> run(String what, JsonObject with) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return act(what, with);
                    } catch (IOException | PluginException e) {
                        throw new ApiException(500, e.getMessage());
                    }
                },
                executor);
    }

    private JsonElement act(String what, JsonObject with) throws IOException, PluginException {
        if (what.equals("plugins")) {
            return Json.array(registry.plugins().stream().map(this::show).toList());
        }
        String name = with.get("plugin").getAsString();
        PluginView view = view(name);
        switch (what) {
            case "plugin":
                return show(view);
            case "plugin.config":
                return config(name);
            case "plugin.set":
                return set(name, with.getAsJsonObject("config"));
            case "plugin.reload":
                // files are read when they change; what Config Admin has is what acts
                return new JsonPrimitive("ok");
            case "plugin.load":
                try {
                    config.requireStartable(name);
                } catch (IllegalArgumentException e) {
                    throw ApiException.bad(e.getMessage());
                }
                registry.start(name);
                return new JsonPrimitive("ok");
            case "plugin.unload":
                requireStoppable(name);
                registry.stop(name);
                return new JsonPrimitive(true);
            default:
                throw NodeQueries.unsupported(what);
        }
    }

    PluginView view(String name) {
        return registry.plugin(name).orElseThrow(() -> ApiException.missing("unknown plug-in " + name));
    }

    static void requireStoppable(String name) {
        if (name.equals(ApiSettings.PLUGIN)) {
            throw ApiException.bad("the HTTP API cannot stop itself; use the web console or the shell");
        }
    }

    private JsonObject show(PluginView view) {
        boolean active = view.state() == PluginView.State.ACTIVE || view.state() == PluginView.State.BUILT_IN;
        JsonObject json = new JsonObject();
        json.addProperty("name", view.name());
        json.addProperty("version", view.version());
        json.addProperty("descr", view.detail());
        json.add("authors", new JsonArray());
        json.addProperty("homepage", "");
        json.addProperty("license", "");
        json.addProperty("repository", "");
        json.addProperty("inited", active);
        json.addProperty("active", active);
        json.addProperty("immutable", view.state() == PluginView.State.BUILT_IN);
        json.addProperty("state", view.state().name());
        JsonObject attributes = new JsonObject();
        figures.get().stream().filter(each -> each.plugin().equals(view.name())).forEach(each -> {
            each.counters().forEach(attributes::addProperty);
            each.gauges().forEach(attributes::addProperty);
        });
        json.add("attrs", attributes);
        return json;
    }

    /** The values of a plug-in's keys, with their secrets. Blocks. */
    public Map<String, Object> values(String plugin) {
        view(plugin);
        try {
            return FrameworkUtil.asMap(propertiesOf(KeyCatalog.pid(plugin)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private JsonObject config(String plugin) throws IOException {
        Dictionary<String, Object> properties = propertiesOf(KeyCatalog.pid(plugin));
        JsonObject json = new JsonObject();
        if (plugin.equals(ApiSettings.PLUGIN) && tokens.hasMain()) {
            json.add(Tokens.MAIN, HIDDEN);
        }
        Map<String, Object> sorted = new TreeMap<>();
        Collections.list(properties.keys()).forEach(key -> sorted.put(key, properties.get(key)));
        sorted.forEach((key, value) -> {
            if (!key.startsWith("service.") && !key.startsWith("felix.")) {
                json.add(
                        key,
                        KeyCatalog.isSecret(key, value)
                                ? HIDDEN
                                : Json.GSON.toJsonTree(
                                        value instanceof String[] entries && key.equals(RULES)
                                                ? Arrays.stream(entries)
                                                        .map(KeyCatalog::masked)
                                                        .toList()
                                                : key.equals(RULES) ? KeyCatalog.masked(value.toString()) : value));
            }
        });
        return json;
    }

    /** Gives a plug-in some other values; null removes a key. Those that are not named stay, and so do secrets that are as they are shown. */
    private JsonElement set(String plugin, JsonObject values) throws IOException {
        Map<String, Object> changes = changes(plugin, values);
        Object token = plugin.equals(ApiSettings.PLUGIN) ? changes.remove(Tokens.MAIN) : null;
        try {
            config.configure(plugin, changes);
        } catch (IllegalArgumentException e) {
            throw ApiException.bad(e.getMessage());
        }
        try {
            if (token != null) {
                tokens.replaceMain(token.toString());
            }
            return new JsonPrimitive("ok");
        } catch (ApiException notPersisted) {
            return EachNode.unpersisted(notPersisted.getMessage());
        }
    }

    /** The change of the cluster configuration that sets the main token. */
    Map<String, String> mainTokenChange(String secret) {
        return TokenScope.replaceMain(tokens, secret);
    }

    /** The properties that {@link #set} would change, validated against this node's configuration. Blocks. */
    Map<String, Object> changes(String plugin, JsonObject values) {
        view(plugin);
        try {
            return merge(plugin, values, propertiesOf(KeyCatalog.pid(plugin)));
        } catch (IOException e) {
            throw new ApiException(500, e.getMessage());
        }
    }

    private Dictionary<String, Object> propertiesOf(String pid) throws IOException {
        Dictionary<String, Object> stored =
                configurations.getConfiguration(pid, "?").getProperties();
        return new Hashtable<>(config.effective(pid, stored == null ? Map.of() : FrameworkUtil.asMap(stored)));
    }

    /** Validates values and puts them into the properties, except for the main token, which is stored as a hash. Gives the changes. */
    private Map<String, Object> merge(String plugin, JsonObject values, Dictionary<String, Object> properties) {
        Map<String, Object> changes = new TreeMap<>();
        values.entrySet().forEach(entry -> {
            String key = entry.getKey();
            if (entry.getValue().isJsonNull()) {
                // an empty main token stands for none
                changes.put(key, plugin.equals(ApiSettings.PLUGIN) && key.equals(Tokens.MAIN) ? "" : null);
            } else if (!KeyCatalog.isSecret(key, properties.get(key)) || !HIDDEN.equals(entry.getValue())) {
                changes.put(key, property(plugin, key, entry.getValue()));
            }
        });
        if (changes.get(RULES) instanceof String[] rules) {
            unmask(rules, properties.get(RULES) instanceof String[] old ? old : new String[0]);
        }
        changes.forEach((key, value) -> {
            if (value == null) {
                properties.remove(key);
            } else if (!plugin.equals(ApiSettings.PLUGIN) || !key.equals(Tokens.MAIN)) {
                properties.put(key, value);
            }
        });
        try {
            keys.check(plugin, FrameworkUtil.asMap(properties));
        } catch (IllegalArgumentException e) {
            throw ApiException.bad(e.getMessage());
        }
        return changes;
    }

    /** A rule that comes back as it was shown keeps its password. */
    private static void unmask(String[] rules, String[] before) {
        Map<String, List<String>> shown = Arrays.stream(before).collect(Collectors.groupingBy(KeyCatalog::masked));
        Map<String, Long> wanted =
                Arrays.stream(rules).collect(Collectors.groupingBy(rule -> rule, Collectors.counting()));
        // of rules that look alike nobody can say which one has been taken away
        shown.entrySet().removeIf(alike -> alike.getValue().size() != wanted.getOrDefault(alike.getKey(), 0L));
        for (int i = 0; i < rules.length; i++) {
            if (shown.containsKey(rules[i])) {
                rules[i] = shown.get(rules[i]).remove(0);
            } else if (rules[i].contains(HIDDEN.toString())) {
                throw ApiException.bad("rule " + (i + 1) + " has changed, so its password must be entered again");
            }
        }
    }

    /** Validates a JSON value and converts it for Config Admin. */
    public Object property(String plugin, String key, JsonElement value) {
        try {
            return keys.convert(plugin, key, plainOrList(key, value));
        } catch (IllegalArgumentException e) {
            throw ApiException.bad(e.getMessage());
        }
    }

    /** A JSON value as a file would have it. */
    public static Object plainOrList(String key, JsonElement value) {
        return value.isJsonArray()
                ? value.getAsJsonArray().asList().stream()
                        .map(each -> plain(key, each))
                        .toList()
                : plain(key, value);
    }

    private static Object plain(String key, JsonElement value) {
        if (!value.isJsonPrimitive()) {
            throw ApiException.bad(
                    key + " = " + value + ": it must be a string, a number, true, false or a list of these");
        }
        JsonPrimitive primitive = value.getAsJsonPrimitive();
        if (primitive.isBoolean()) {
            return primitive.getAsBoolean();
        }
        if (!primitive.isNumber()) {
            return primitive.getAsString();
        }
        double number = primitive.getAsDouble();
        return number == Math.rint(number) && Math.abs(number) < MAX_WHOLE
                ? (Object) primitive.getAsLong()
                : (Object) number;
    }
}
