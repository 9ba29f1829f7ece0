package org.rmqtt.config.cluster;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.config.key.NodeProperties;
import org.rmqtt.config.key.Paths;
import org.rmqtt.config.key.TablePath;
import org.rmqtt.support.toml.Canonical;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The settings of all plug-ins, as {@code plug-in/key}. Thread-safe. */
final class SettingsScope implements ConfigScope {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsScope.class);
    private static final String API_TOKEN = "/http_bearer_token";

    private final NodeProperties node;
    private final KeyCatalog keys;
    private final Supplier<LocalKeys> localKeys;
    private final Consumer<String> suspender;
    private Map<String, Map<String, Object>> source;
    private Map<String, String> values;

    SettingsScope(NodeProperties node, KeyCatalog keys, Supplier<LocalKeys> localKeys, Consumer<String> suspender) {
        this.suspender = suspender;
        this.node = node;
        this.keys = keys;
        this.localKeys = localKeys;
    }

    @Override
    public String name() {
        return ClusterConfig.SETTINGS;
    }

    @Override
    public synchronized Map<String, String> values() {
        Map<String, Map<String, Object>> now = node.properties();
        if (now != source) {
            Map<String, String> all = new HashMap<>();
            now.forEach((pid, properties) -> {
                if (isOfPlugin(pid)) {
                    String plugin = pid.substring("org.".length()).replace('.', '-');
                    properties.forEach((key, value) -> all.put(plugin + "/" + key, Canonical.of(value)));
                }
            });
            values = Map.copyOf(all);
            source = now;
        }
        return values;
    }

    private boolean isOfPlugin(String pid) {
        return !pid.contains("~")
                && Paths.of(pid, "", node.catalog()).map(Paths.Place::plugin).isPresent();
    }

    @Override
    public void check(Map<String, String> changes) {
        decode(withOrphansRemoved(changes)).forEach((plugin, changed) -> {
            Map<String, Object> all = new HashMap<>(node.properties().getOrDefault(KeyCatalog.pid(plugin), Map.of()));
            all.putAll(changed);
            all.values().removeIf(Objects::isNull);
            keys.check(plugin, all);
            try {
                node.check(KeyCatalog.pid(plugin), changed);
            } catch (IOException e) {
                throw new IllegalStateException(e.getMessage(), e);
            }
        });
    }

    @Override
    public void apply(Map<String, String> changes) throws IOException {
        Map<String, String> differing = withOrphansRemoved(changes);
        differing.entrySet().removeIf(change -> Objects.equals(change.getValue(), values().get(change.getKey())));
        differing.entrySet().removeIf(this::isWeakToken);
        for (Map.Entry<String, Map<String, Object>> plugin : decode(differing).entrySet()) {
            node.change(KeyCatalog.pid(plugin.getKey()), plugin.getValue());
        }
    }

    /** An earlier release may have committed an API token that this one rejects. It must not hold up the other settings. */
    private boolean isWeakToken(Map.Entry<String, String> change) {
        if (!change.getKey().endsWith(API_TOKEN) || change.getValue() == null) {
            return false;
        }
        try {
            decode(Map.of(change.getKey(), change.getValue()));
            return false;
        } catch (IllegalArgumentException e) {
            LOG.warn("Ignoring the API token of the cluster configuration; set a new one: {}", e.getMessage());
            return true;
        }
    }

    /** The key is a plug-in and the name of one of its tables. */
    @Override
    public void suspend(String key) {
        suspender.accept(key);
    }

    /** A named table that loses all its replicated keys is deleted, so its node-local keys are removed too. */
    private Map<String, String> withOrphansRemoved(Map<String, String> changes) {
        Map<String, String> before = values();
        Map<String, String> after = new HashMap<>(before);
        after.putAll(changes);
        after.values().removeIf(Objects::isNull);
        LocalKeys local = localKeys.get();
        Map<String, String> all = new TreeMap<>(changes);
        changes.keySet().stream()
                .filter(key -> before.containsKey(key) && !after.containsKey(key))
                .flatMap(key -> TablePath.of(key).stream())
                .filter(path -> path.rest().equals(TablePath.NAME))
                .map(path -> path.sibling(""))
                .map(table -> after.keySet().stream()
                        .filter(key -> key.startsWith(table))
                        .toList())
                .filter(remaining -> remaining.stream().allMatch(key -> local.contains(name() + "/" + key)))
                .flatMap(List::stream)
                .forEach(orphan -> all.put(orphan, null));
        return all;
    }

    private Map<String, Map<String, Object>> decode(Map<String, String> changes) {
        Map<String, Map<String, Object>> byPlugin = new TreeMap<>();
        changes.forEach((path, value) -> {
            String[] parts = path.split("/", 2);
            if (parts.length < 2 || !parts[0].matches("[\\w-]+") || !isOfPlugin(KeyCatalog.pid(parts[0]))) {
                throw new IllegalArgumentException(path + " is not a plug-in setting");
            }
            byPlugin.computeIfAbsent(parts[0], plugin -> new TreeMap<>())
                    .put(parts[1], value == null ? null : decode(parts[0], parts[1], value));
        });
        return byPlugin;
    }

    private Object decode(String plugin, String key, String canonical) {
        Object value = Canonical.parse(canonical);
        try {
            return keys.convert(plugin, key, value);
        } catch (IllegalArgumentException e) {
            // the canonical form does not tell a number from a string of digits
            return keys.convert(plugin, key, value instanceof List<?> ? value : value.toString());
        }
    }

    @Override
    public String shown(String path, String canonical) {
        Object value = Canonical.parse(canonical);
        if (KeyCatalog.isSecret(path.substring(path.indexOf('/') + 1), value)) {
            return "***";
        }
        Stream<?> items = value instanceof List<?> list ? list.stream() : Stream.of(value);
        return items.map(item -> KeyCatalog.withoutUrlSecrets(KeyCatalog.masked(item.toString())))
                .collect(Collectors.joining("\n"));
    }
}
