package org.rmqtt.embedded.plugins;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.support.toml.TomlFile;
import org.rmqtt.support.toml.TomlLiteral;
import org.slf4j.LoggerFactory;

/** Converts a plug-in's TOML to component properties. An unknown key is an error, because nobody reads the log of a test. */
final class PluginSettings {
    private PluginSettings() {}

    /** Messages name the line and the key but not the value, which may be a secret. */
    static Map<String, Object> parse(ShippedPlugin plugin, String toml) {
        TomlFile file = TomlFile.parse(plugin.pluginName(), toml);
        Map<String, Object> values = new HashMap<>();
        file.values().forEach((path, value) -> values.put(path, propertyValue(value)));
        KeySchema schema = KeySchema.of(plugin.settingsInterface());
        return schema.expandsVariables() ? check(plugin, schema, values) : convert(schema, file, values);
    }

    /** A nested list, such as an access rule, remains in TOML syntax. */
    private static Object propertyValue(Object value) {
        return value instanceof List<?> list
                ? list.stream()
                        .map(item -> item instanceof List ? TomlLiteral.of(item) : String.valueOf(item))
                        .toArray(String[]::new)
                : value;
    }

    private static Map<String, Object> check(ShippedPlugin plugin, KeySchema schema, Map<String, Object> values) {
        for (Finding finding : schema.read(values).findings()) {
            if (finding.kind() == Finding.Kind.WARNING) {
                LoggerFactory.getLogger(PluginSettings.class).warn("{}: {}", plugin.pluginName(), finding.text());
            } else if (finding.kind() != Finding.Kind.IGNORED) {
                throw new IllegalArgumentException(plugin.pluginName() + ": " + finding.text());
            }
        }
        return values;
    }

    private static Map<String, Object> convert(KeySchema schema, TomlFile file, Map<String, Object> values) {
        Map<String, Object> properties = new HashMap<>();
        values.forEach((path, value) -> {
            DeclaredKey key = schema.key(path);
            if (key == null) {
                throw new IllegalArgumentException(file.at(path) + ": unknown key " + path);
            }
            try {
                if (key.acts()) {
                    properties.put(key.name(), key.convert(value));
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(file.at(path) + ": " + path + ": " + e.getMessage(), e);
            }
        });
        return properties;
    }
}
