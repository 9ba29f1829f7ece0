package org.rmqtt.bridge.settings;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.rmqtt.api.config.ConfigValues;

/**
 * The values of one bridge or of one entry, checked, with defaults for the rest. Immutable.
 *
 * @param path where it is in the file, such as {@code bridges.0.entries.1.}
 * @param schema the keys of its plug-in
 * @param values what is set, by key
 * @param entries those of a bridge
 */
public record Table(String path, Schema schema, Map<String, Object> values, List<Table> entries) {

    /** Whether a key is set. */
    public boolean has(String key) {
        return values.containsKey(key);
    }

    private Object value(String key) {
        Object set = values.get(key);
        return set != null
                ? set
                : schema.key(path.contains(Schema.ENTRIES) ? Schema.ENTRIES + key : key)
                        .absent();
    }

    /** A text; the parts of a list with commas between them. */
    public String text(String key) {
        return value(key) instanceof String text ? text : String.join(",", texts(key));
    }

    /** A list of texts. */
    public List<String> texts(String key) {
        return ((List<?>) value(key)).stream().map(String::valueOf).toList();
    }

    /** A flag; null if it is not set and has no default. */
    public Boolean flag(String key) {
        return (Boolean) value(key);
    }

    /** A number; null if it is not set and has no default. */
    public Integer number(String key) {
        return (Integer) value(key);
    }

    /** A duration. */
    public Duration duration(String key) {
        return ConfigValues.parseDuration(text(key));
    }

    /** A size in bytes. */
    public long size(String key) {
        return ConfigValues.parseSize(text(key));
    }

    /** What is set below a key, by the rest of its name. */
    public Map<String, String> below(String key) {
        Map<String, String> found = new TreeMap<>();
        values.forEach((name, value) -> {
            if (name.startsWith(key + ".")) {
                found.put(name.substring(key.length() + 1), value.toString());
            }
        });
        return found;
    }

    /** Whether another one says the same, wherever it stands, but for some keys. */
    public boolean equalsBut(Table other, Set<String> keys) {
        return Stream.concat(values.keySet().stream(), other.values.keySet().stream())
                        .allMatch(key -> keys.contains(key) || Objects.equals(values.get(key), other.values.get(key)))
                && entries.stream()
                        .map(Table::values)
                        .toList()
                        .equals(other.entries.stream().map(Table::values).toList());
    }

    /** Without values, since some are secrets. */
    @Override
    public String toString() {
        return path;
    }
}
