package org.rmqtt.embedded.plugins;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.bridge.settings.Schema;
import org.rmqtt.bridge.settings.Schemas;
import org.rmqtt.config.toml.TomlFile;
import org.rmqtt.config.toml.TomlLiteral;

/** Converts a plug-in's TOML to component properties. An unknown key is an error, because nobody reads the log of a test. */
final class PluginSettings {
    private PluginSettings() {}

    /** Messages name the line and the key but not the value, which may be a secret. */
    static Map<String, Object> parse(ShippedPlugin plugin, String toml) {
        TomlFile file = TomlFile.parse(plugin.pluginName(), toml);
        Map<String, Object> values = new HashMap<>();
        file.values().forEach((path, value) -> values.put(path, propertyValue(value)));
        return plugin.isBridge() ? checkBridges(plugin, values) : convert(plugin.settingsInterface(), file, values);
    }

    /** A nested list, such as an access rule, remains in TOML syntax. */
    private static Object propertyValue(Object value) {
        return value instanceof List<?> list
                ? list.stream()
                        .map(item -> item instanceof List ? TomlLiteral.of(item) : String.valueOf(item))
                        .toArray(String[]::new)
                : value;
    }

    private static Map<String, Object> checkBridges(ShippedPlugin plugin, Map<String, Object> values) {
        for (Schema.Finding finding :
                Schemas.of(plugin.pluginName()).read(values).findings()) {
            if (finding.kind() != Schema.Kind.UNUSED) {
                throw new IllegalArgumentException(plugin.pluginName() + ": " + finding.text());
            }
        }
        return values;
    }

    private static Map<String, Object> convert(Class<?> settings, TomlFile file, Map<String, Object> values) {
        Optional<MoreKeys> more = Optional.ofNullable(settings.getAnnotation(MoreKeys.class));
        Map<String, Object> properties = new HashMap<>();
        values.forEach((path, value) -> {
            String name = more.map(keys -> resolveAlias(keys, path)).orElse(path);
            Optional<DeclaredKey> key = DeclaredKey.of(settings).stream()
                    .filter(declared -> declared.name().equals(name))
                    .findFirst()
                    .or(() -> more.flatMap(keys -> find(keys, name)));
            if (key.isPresent()) {
                try {
                    properties.put(name, key.get().type().convert(value));
                } catch (IllegalArgumentException e) {
                    throw new IllegalArgumentException(file.at(path) + ": " + path + ": " + e.getMessage(), e);
                }
            } else if (more.filter(keys -> hasNoEffect(keys, name)).isEmpty()) {
                throw new IllegalArgumentException(file.at(path) + ": unknown key " + path);
            }
        });
        return properties;
    }

    private static String resolveAlias(MoreKeys more, String path) {
        return Arrays.stream(more.aliases())
                .filter(alias -> alias.name().equals(path))
                .map(MoreKeys.Alias::of)
                .findFirst()
                .orElse(path);
    }

    private static Optional<DeclaredKey> find(MoreKeys more, String name) {
        return Stream.concat(
                        Arrays.stream(more.keys()).filter(key -> key.name().equals(name)),
                        Arrays.stream(more.families()).filter(family -> name.matches(family.name())))
                .findFirst()
                .map(DeclaredKey::of);
    }

    private static boolean hasNoEffect(MoreKeys more, String name) {
        return Arrays.stream(more.withoutEffect())
                .anyMatch(ignored -> List.of(ignored.names()).contains(name)
                        || Arrays.stream(ignored.families()).anyMatch(name::matches));
    }
}
