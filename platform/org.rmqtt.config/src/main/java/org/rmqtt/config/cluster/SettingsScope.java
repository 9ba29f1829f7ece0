package org.rmqtt.config.cluster;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.config.load.Paths;
import org.rmqtt.config.sync.NodeProperties;
import org.rmqtt.config.toml.Canonical;

/** The settings of all plug-ins, as {@code plug-in/key}. Thread-safe. */
final class SettingsScope implements ConfigScope {
    private final NodeProperties node;
    private final KeyCatalog keys;
    private Map<String, Map<String, Object>> source;
    private Map<String, String> values;

    SettingsScope(NodeProperties node, KeyCatalog keys) {
        this.node = node;
        this.keys = keys;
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
        decode(changes).forEach((plugin, changed) -> {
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
        Map<String, String> differing = new TreeMap<>(changes);
        differing.entrySet().removeIf(change -> Objects.equals(change.getValue(), values().get(change.getKey())));
        for (Map.Entry<String, Map<String, Object>> plugin : decode(differing).entrySet()) {
            node.change(KeyCatalog.pid(plugin.getKey()), plugin.getValue());
        }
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
