package org.rmqtt.config.sync;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.Paths;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.ShownValues;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Value;

/** Shows each key with its value, its source and the values that it overrides. Secrets are masked. */
final class SettingsView {
    private SettingsView() {}

    /** A setting with the PID and the property that it configures. */
    record Entry(String pid, String property, NodeConfig.Setting setting) {
        boolean isOfListener() {
            return pid.startsWith(Catalog.LISTENER_PID + "~");
        }
    }

    static List<NodeConfig.Setting> of(Loaded loaded, PluginCatalog catalog) {
        return entries(loaded, catalog, loaded.values().keySet()).stream()
                .map(Entry::setting)
                .toList();
    }

    /** Those of the main sections and of some further PIDs, sorted by plug-in and key. */
    static List<Entry> entries(Loaded loaded, PluginCatalog catalog, Set<String> furtherPids) {
        Set<String> pids = new TreeSet<>(furtherPids);
        catalog.main().values().forEach(section -> pids.add(section.pid()));
        pids.remove("");
        List<Entry> entries = new ArrayList<>();
        for (String pid : pids) {
            Map<String, Value> values = loaded.values().getOrDefault(pid, Map.of());
            Map<String, Value> configured = loaded.configured().getOrDefault(pid, Map.of());
            Set<String> properties = new TreeSet<>(values.keySet());
            properties.addAll(configured.keySet());
            Paths.of(pid, "", catalog)
                    .map(Paths.Place::section)
                    .ifPresent(section -> section.keys().stream()
                            .filter(DeclaredKey::acts)
                            .forEach(key -> properties.add(key.name())));
            properties.removeIf(property -> Catalog.isDerived(pid, property) || property.startsWith("org."));
            Map<String, Object> changed = loaded.overridden(pid);
            for (String property : properties) {
                boolean isRemoved = changed.containsKey(property) && changed.get(property) == null;
                Value top =
                        isRemoved || !values.containsKey(property) ? configured.get(property) : values.get(property);
                List<Value> chain =
                        Stream.iterate(top, Objects::nonNull, Value::overridden).toList();
                Paths.of(pid, property, catalog)
                        .flatMap(place -> setting(place, isRemoved, chain))
                        .ifPresent(setting -> entries.add(new Entry(pid, property, setting)));
            }
        }
        entries.sort(Comparator.comparing(Entry::setting, ShownValues.BY_PLUGIN_AND_KEY));
        return entries;
    }

    private static Optional<NodeConfig.Setting> setting(Paths.Place place, boolean isRemoved, List<Value> chain) {
        List<NodeConfig.Value> shown = new ArrayList<>();
        if (isRemoved) {
            shown.add(new NodeConfig.Value("", Value.Source.RUN_TIME.toString(), ""));
        }
        for (Value value : chain) {
            boolean hasLocation = value.source() == Value.Source.FILE || value.source() == Value.Source.ENVIRONMENT;
            shown.add(new NodeConfig.Value(
                    ShownValues.literal(place.path(), value.value()),
                    value.source().toString(),
                    hasLocation ? value.location().replaceFirst("^environment variable ", "") : ""));
        }
        Object absent = place.key() == null ? null : place.key().absent();
        if (absent != null && chain.stream().noneMatch(value -> value.source() == Value.Source.DEFAULT)) {
            shown.add(new NodeConfig.Value(
                    ShownValues.literal(place.path(), absent), Value.Source.DEFAULT.toString(), ""));
        }
        if (shown.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new NodeConfig.Setting(
                Objects.requireNonNullElse(place.plugin(), ""),
                place.path(),
                shown.get(0),
                List.copyOf(shown.subList(1, shown.size()))));
    }
}
