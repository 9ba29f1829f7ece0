package org.rmqtt.config.key;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A path into a list of tables, such as {@code bridges.0.entries.1.qos}, split at its first index. */
public record TablePath(String list, int index, String rest) {
    /** The key that identifies a table. */
    public static final String NAME = "name";

    private static final Pattern PATH = Pattern.compile("(.+?)\\.(\\d{1,9})\\.(.+)");

    /** Empty if the path leads into no table. */
    public static Optional<TablePath> of(String path) {
        Matcher parts = PATH.matcher(path);
        return parts.matches()
                ? Optional.of(new TablePath(parts.group(1), Integer.parseInt(parts.group(2)), parts.group(3)))
                : Optional.empty();
    }

    /** The tables of one list by index, each with the paths within it. */
    public static <V> SortedMap<Integer, Map<String, V>> tables(Map<String, V> values, String list) {
        SortedMap<Integer, Map<String, V>> tables = new TreeMap<>();
        values.forEach((key, value) -> of(key).filter(path -> path.list.equals(list))
                .ifPresent(path -> tables.computeIfAbsent(path.index, index -> new TreeMap<>())
                        .put(path.rest, value)));
        return tables;
    }

    /** The values with the tables of each list numbered consecutively. A table that is deleted at run time leaves a gap. */
    public static <V> Map<String, V> withoutGaps(Map<String, V> values) {
        Map<String, SortedMap<Integer, Map<String, V>>> lists = new HashMap<>();
        Map<String, V> result = new HashMap<>();
        values.forEach((key, value) -> of(key).ifPresentOrElse(
                        path -> lists.computeIfAbsent(path.list, list -> tables(values, list)),
                        () -> result.put(key, value)));
        lists.forEach((list, tables) -> {
            int index = 0;
            for (Map<String, V> table : tables.values()) {
                String prefix = list + "." + index++ + ".";
                table.forEach((key, value) -> result.put(prefix + key, value));
            }
        });
        return result;
    }

    /** A path as the configuration reference names it, with {@code <n>} for each index. */
    public static String withPlaceholders(String path) {
        return of(path).map(table -> table.list + ".<n>." + withPlaceholders(table.rest))
                .orElse(path);
    }

    /** The path of the same key in the table at another index. */
    public String at(int other) {
        return list + "." + other + "." + rest;
    }

    /** The path of another key in the same table. */
    public String sibling(String key) {
        return list + "." + index + "." + key;
    }
}
