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
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.api.config.SettingsLog.Entry;
import org.rmqtt.api.config.SettingsLog.Revision;
import org.rmqtt.config.key.TablePath;

/**
 * Addresses the tables in the cluster configuration by name. Its keys have an index, as in {@code bridges.0.password}, but a node's
 * file may have another bridge there. So each such key is committed with a {@link Companion}.
 */
final class TableNames {
    /** Ends the names of a table that the cluster has added. A node that lacks such a table appends it. */
    private static final String ADDED = "+";

    private static final String SCOPE = ClusterConfig.SETTINGS + "/";

    private final Map<String, String> local;

    /** By key in the log. The entry of a companion has the value of its key. */
    private final Map<String, Entry> entries;

    /** By the companion's key in the log, and by the key with the index until a later version changes that. */
    private final Map<String, Companion> companions = new HashMap<>();

    /** A table whose name the cluster has set or removed. */
    private record Named(String list, List<String> names, Entry entry, int index) {
        long version() {
            return entry.version();
        }

        boolean wasNamed(String inList, String name) {
            return list.equals(inList) && names.contains(name);
        }
    }

    /** Takes the cluster configuration, and this node's plug-in settings. */
    TableNames(Map<String, Entry> log, Map<String, String> local) {
        this.local = local;
        entries = new HashMap<>(log);
        log.forEach((logKey, entry) -> {
            if (Companion.isCompanion(logKey)) {
                Companion companion = Companion.decode(logKey, entry.value());
                entries.put(logKey, new Entry(companion.value(), entry.version(), entry.timeMillis()));
                companions.put(logKey, companion);
                if (log.getOrDefault(companion.key(), entry).version() == entry.version()) {
                    companions.put(companion.key(), companion);
                }
            }
        });
    }

    @Nullable
    Entry entry(String logKey) {
        return entries.get(logKey);
    }

    static Optional<TablePath> table(String key) {
        return key.startsWith(SCOPE) ? TablePath.of(key.substring(SCOPE.length())) : Optional.empty();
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
                    all.add(new Companion(change.key(), change.after(), names).encode());
                }
            });
        }
        return all;
    }

    /** The values that the result of {@link #withCompanions} sets among a node's plug-in settings; none if it lacks the table. */
    static Map<String, String> onNode(List<Change> changes, Map<String, String> local) {
        Map<String, Entry> log = new HashMap<>();
        changes.forEach(change -> log.put(change.key(), new Entry(change.after(), 0, 0)));
        TableNames tables = new TableNames(log, local);
        Map<String, String> values = new HashMap<>();
        tables.latest(tables.locate(any -> true))
                .forEach((key, entry) -> values.put(key.substring(SCOPE.length()), entry.value()));
        return values;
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
        companions.values().stream()
                .distinct()
                .forEach(companion -> table(companion.key())
                        .filter(path -> path.rest().equals(TablePath.NAME))
                        .ifPresent(path -> all.add(new Named(
                                path.list(),
                                companion.names(),
                                Objects.requireNonNull(entry(companion.logKey())),
                                path.index()))));
        return all.stream()
                .filter(table -> table.entry.value() != null
                        && all.stream()
                                .noneMatch(later -> later.version() > table.version()
                                        && later.wasNamed(table.list, table.names.get(0))))
                .sorted(Comparator.comparingLong(Named::version).thenComparingInt(Named::index))
                .toList();
    }

    /** False for a key of a named table that no longer exists, unless the revision removed it and its index is free. */
    boolean canRestore(String logKey, Map<String, String> located, Revision revision) {
        Companion companion = companions.get(logKey);
        if (companion == null || !Companion.isCompanion(logKey)) {
            // a later version may have used the same index for a named table
            return companion == null;
        } else if (isOccupied(located.getOrDefault(logKey, ""))) {
            return true;
        }
        String nameKey = SCOPE + table(companion.key()).orElseThrow().sibling(TablePath.NAME);
        return !isOccupied(companion.key())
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

    /**
     * The key on this node for each key in the log. A key is left out if this node does not have its table.
     *
     * @param isApplied whether this node has applied an entry; an added table that it has deleted since must not take an index
     */
    Map<String, String> locate(Predicate<Entry> isApplied) {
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
                .sorted(Comparator.comparing((Named table) -> isApplied.test(table.entry))
                        .thenComparingInt(Named::index))
                .forEach(table -> here.put(table, sizes.merge(table.list, 1, Integer::sum) - 1));
        Map<String, String> located = new HashMap<>();
        entries.forEach((key, entry) -> {
            Companion companion = companions.get(key);
            if (companion == null) {
                located.put(key, key);
                return;
            }
            List<String> names = companion.names();
            TablePath path = table(companion.key()).orElseThrow();
            named.stream()
                    .filter(table -> table.wasNamed(path.list(), names.get(0))
                            && (table.version() >= entry.version()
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
