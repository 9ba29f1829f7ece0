package org.rmqtt.config.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.api.config.SettingsLog.Entry;
import org.rmqtt.api.config.SettingsLog.Revision;
import org.rmqtt.config.load.TablePath;
import org.rmqtt.config.toml.Canonical;

/**
 * Addresses the tables in the cluster configuration by name. Its keys have an index, as in {@code bridges.0.password}, but a node's
 * file may have another bridge there. So each such key is committed with a companion that lists the table's names, the newest first.
 *
 * @param entries the cluster configuration
 * @param local this node's plug-in settings
 */
record TableNames(Map<String, Entry> entries, Map<String, String> local) {
    /** Keys that end in {@code path} are node-local, so earlier releases ignore a companion. */
    private static final String SUFFIX = ".table_path";

    /** Ends the names of a table that the cluster has added. A node that lacks such a table appends it. */
    private static final String ADDED = "+";

    private static final String SCOPE = ClusterConfig.SETTINGS + "/";

    /** A table whose name the cluster has set. */
    private record Named(String list, List<String> names, long version, int index) {
        boolean wasNamed(String inList, String name) {
            return list.equals(inList) && names.contains(name);
        }
    }

    static boolean isCompanion(String key) {
        return key.startsWith(SCOPE) && key.endsWith(SUFFIX);
    }

    private static Optional<TablePath> table(String key) {
        return key.startsWith(SCOPE) && !isCompanion(key)
                ? TablePath.of(key.substring(SCOPE.length()))
                : Optional.empty();
    }

    /** The changes, whose keys have this node's indexes, with their companions. */
    List<Change> withCompanions(List<Change> changes) {
        Map<String, Change> byKey = new HashMap<>();
        changes.forEach(change -> byKey.put(change.key(), change));
        Map<String, List<String>> namesByTable = new HashMap<>();
        List<Change> all = new ArrayList<>(changes);
        for (Change change : changes) {
            table(change.key()).ifPresent(path -> {
                String nameKey = path.sibling(TablePath.NAME);
                List<String> names = namesByTable.computeIfAbsent(
                        nameKey,
                        key -> namesAfter(
                                path, byKey.getOrDefault(SCOPE + key, new Change(key, local.get(key), null))));
                if (!names.isEmpty()) {
                    all.add(new Change(change.key() + SUFFIX, null, Canonical.of(names)));
                }
            });
        }
        return all;
    }

    private List<String> namesAfter(TablePath path, Change rename) {
        if (rename.before() == null) {
            return rename.after() == null || isOccupied(SCOPE + path.at(path.index()))
                    ? List.of()
                    : List.of(rename.after(), ADDED);
        }
        Stream<String> former = named().stream()
                .filter(table ->
                        table.list.equals(path.list()) && table.names.get(0).equals(rename.before()))
                .flatMap(table -> table.names.stream());
        return Stream.concat(Stream.of(rename.after(), rename.before()).filter(Objects::nonNull), former)
                .distinct()
                .toList();
    }

    /** The latest name that the cluster has given each table, with the index at which it did so; the oldest first. */
    private List<Named> named() {
        List<Named> all = new ArrayList<>();
        entries.forEach((key, entry) -> {
            if (key.endsWith("." + TablePath.NAME)
                    && entry.value() != null
                    && !names(key, entry).isEmpty()) {
                table(key)
                        .filter(path -> path.rest().equals(TablePath.NAME))
                        .ifPresent(path ->
                                all.add(new Named(path.list(), names(key, entry), entry.version(), path.index())));
            }
        });
        return all.stream()
                .filter(table -> all.stream()
                        .noneMatch(later ->
                                later.version > table.version && later.wasNamed(table.list, table.names.get(0))))
                .sorted(Comparator.comparingLong(Named::version).thenComparingInt(Named::index))
                .toList();
    }

    /** Empty for a table without a name, and for a change by an earlier release. */
    private List<String> names(String key, Entry entry) {
        Entry companion = entries.get(key + SUFFIX);
        return companion != null && companion.version() == entry.version() ? parse(companion.value()) : List.of();
    }

    private static List<String> parse(String names) {
        return ((List<?>) Canonical.parse(names)).stream().map(String::valueOf).toList();
    }

    /** False for a key of a named table that no longer exists, unless the revision removed it and its index is free. */
    boolean canRestore(String key, Map<String, String> located, Revision revision) {
        Entry entry = entries.get(key);
        List<String> names = entry == null ? List.of() : names(key, entry);
        Optional<String> name = revision.changes().stream()
                .filter(change -> change.key().equals(key + SUFFIX))
                .map(change -> parse(change.after()).get(0))
                .findAny();
        if (name.isEmpty() || !names.contains(name.get())) {
            // a later version may have used the same index for another table
            return name.isEmpty() && names.isEmpty();
        } else if (isOccupied(located.getOrDefault(key, ""))) {
            return true;
        }
        String nameKey = SCOPE + table(key).orElseThrow().sibling(TablePath.NAME);
        return !isOccupied(key)
                && revision.changes().stream()
                        .anyMatch(change -> change.key().equals(nameKey) && change.after() == null);
    }

    private boolean isOccupied(String key) {
        return table(key)
                .filter(path -> TablePath.tables(local, path.list()).containsKey(path.index()))
                .isPresent();
    }

    /** The latest entry for each key on this node, given the result of {@link #locate}. */
    Map<String, Entry> latest(Map<String, String> located) {
        Map<String, Entry> latest = new HashMap<>();
        entries.forEach((key, entry) -> {
            if (located.containsKey(key)) {
                latest.merge(located.get(key), entry, (a, b) -> a.version() > b.version() ? a : b);
            }
        });
        return latest;
    }

    /** The key on this node for each key of the cluster. A key is left out if this node does not have its table. */
    Map<String, String> locate() {
        Map<String, Map<String, Integer>> indexes = new HashMap<>();
        Map<String, Integer> sizes = new HashMap<>();
        local.forEach((key, value) -> TablePath.of(key).ifPresent(path -> {
            sizes.merge(path.list(), path.index() + 1, Math::max);
            if (path.rest().equals(TablePath.NAME)) {
                indexes.computeIfAbsent(path.list(), list -> new HashMap<>()).put(value, path.index());
            }
        }));
        List<Named> named = named();
        Map<Named, Integer> here = new HashMap<>();
        Set<String> claimed = new HashSet<>();
        for (Named table : named) {
            table.names.stream()
                    .map(indexes.getOrDefault(table.list, Map.of())::get)
                    .filter(index -> index != null && claimed.add(table.list + "." + index))
                    .findFirst()
                    .ifPresent(index -> here.put(table, index));
        }
        named.stream()
                .filter(table -> !here.containsKey(table) && table.names.contains(ADDED))
                .sorted(Comparator.comparingInt(Named::index))
                .forEach(table -> here.put(table, sizes.merge(table.list, 1, Integer::sum) - 1));
        Map<String, String> located = new HashMap<>();
        entries.forEach((key, entry) -> {
            List<String> names = names(key, entry);
            if (names.isEmpty()) {
                located.put(key, key);
                return;
            }
            TablePath path = table(key).orElseThrow();
            named.stream()
                    .filter(table -> table.wasNamed(path.list(), names.get(0))
                            && (table.version >= entry.version()
                                    || table.names.get(0).equals(names.get(0))))
                    .findFirst()
                    .map(here::get)
                    .or(() -> names.stream()
                            .map(indexes.getOrDefault(path.list(), Map.of())::get)
                            .filter(Objects::nonNull)
                            .findFirst())
                    .ifPresent(index -> located.put(key, SCOPE + path.at(index)));
        });
        return located;
    }
}
