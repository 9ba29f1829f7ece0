package org.rmqtt.api.config;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The validated values of a plug-in's file, or of one table in a list, with defaults for the keys that are not set. Keys are
 * relative to the table. Reading an undeclared key throws an {@link IllegalArgumentException}. Immutable.
 *
 * @see KeySchema#read
 */
public final class Table {
    private final String path;
    private final KeySchema schema;
    private final Map<String, Object> values;
    private final Map<String, List<Table>> lists;

    Table(String path, KeySchema schema, Map<String, Object> values, Map<String, List<Table>> lists) {
        this.path = path;
        this.schema = schema;
        this.values = Map.copyOf(values);
        this.lists = lists;
    }

    KeySchema schema() {
        return schema;
    }

    /** What precedes its keys in the file, such as {@code bridges.0.entries.1.}; empty for the file itself. */
    public String path() {
        return path;
    }

    /** Whether a key is declared. */
    public boolean declares(String key) {
        return schema.key(key) != null;
    }

    /** Whether a key is set. */
    public boolean has(String key) {
        return values.containsKey(key);
    }

    private DeclaredKey declared(String name) {
        DeclaredKey key = schema.key(name);
        if (key == null) {
            throw new IllegalArgumentException(path + name + " is not a known key");
        }
        return key;
    }

    private Object value(String key) {
        Object value = has(key) ? values.get(key) : declared(key).absent();
        return value instanceof String[] list ? List.of(list) : value;
    }

    /** A string, or the items of a list with commas between them; empty if the key is not set and has no default. */
    public String text(String key) {
        Object value = value(key);
        return value instanceof List<?> ? String.join(",", texts(key)) : Objects.toString(value, "");
    }

    /** A list of strings; empty if the key is not set and has no default. */
    public List<String> texts(String key) {
        List<?> list = (List<?>) value(key);
        return list == null ? List.of() : list.stream().map(String::valueOf).toList();
    }

    /** A boolean; null if the key is not set and has no default. */
    public Boolean flag(String key) {
        return (Boolean) value(key);
    }

    /** An integer; null if the key is not set and has no default. */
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

    /** The values that are set below a key, by the rest of their names. */
    public Map<String, String> below(String key) {
        Map<String, String> found = new TreeMap<>();
        values.forEach((name, value) -> {
            if (name.startsWith(key + ".")) {
                found.put(name.substring(key.length() + 1), value.toString());
            }
        });
        return found;
    }

    /** The values that are set, as a component gets them, without those of nested tables. */
    public Map<String, Object> properties() {
        Map<String, Object> properties = new HashMap<>(values);
        properties.replaceAll(
                (key, value) -> value instanceof List<?> ? texts(key).toArray(String[]::new) : value);
        return properties;
    }

    /** The tables of a list, in the order of the file. */
    public List<Table> tables(String list) {
        declared(list);
        return lists.getOrDefault(list, List.of());
    }

    /**
     * Parses the {@linkplain #text text} of a key.
     *
     * @throws InvalidSettingException if the key has neither a value nor a default, or the parser throws an {@link
     *     IllegalArgumentException}
     */
    public <T> T read(String key, Function<String, T> parser) {
        if (value(key) == null) {
            throw new InvalidSettingException(name(), label() + " has no " + key);
        }
        try {
            return parser.apply(text(key));
        } catch (IllegalArgumentException e) {
            throw invalid(key, e.getMessage());
        }
    }

    /** The exception to throw for a value that cannot be used. */
    public InvalidSettingException invalid(String key, String why) {
        return new InvalidSettingException(
                path + key, path + key + " = " + TableReader.shown(path + key, value(key)) + ": " + why);
    }

    /** A finding unless at least one of some keys is set. */
    public Optional<Finding> require(String... oneOf) {
        return Stream.of(oneOf).anyMatch(this::has)
                ? Optional.empty()
                : Optional.of(Finding.invalid(name(), label() + " requires " + String.join(" or ", oneOf)));
    }

    private String name() {
        return path.isEmpty() ? "" : path.substring(0, path.length() - 1);
    }

    private String label() {
        return path.isEmpty() ? "the file" : name();
    }

    /**
     * A copy with another value for one key.
     *
     * @throws IllegalArgumentException if the value is invalid
     */
    public Table with(String key, Object value) {
        Map<String, Object> changed = new HashMap<>(values);
        Object converted = declared(key).convert(value);
        changed.put(key, converted instanceof String[] list ? List.of(list) : converted);
        return new Table(path, schema, changed, lists);
    }

    /** Whether another table of the same list has the same values and nested tables, except for some of its own keys. */
    public boolean equalsBut(Table other, Set<String> keys) {
        return Stream.concat(values.keySet().stream(), other.values.keySet().stream())
                        .allMatch(key -> keys.contains(key) || Objects.equals(values.get(key), other.values.get(key)))
                && lists.keySet().stream().allMatch(list -> areEqual(tables(list), other.tables(list)));
    }

    private static boolean areEqual(List<Table> some, List<Table> others) {
        return some.size() == others.size()
                && IntStream.range(0, some.size()).allMatch(i -> some.get(i).equalsBut(others.get(i), Set.of()));
    }

    /** Without values, since some are secrets. */
    @Override
    public String toString() {
        return path;
    }
}
