package org.rmqtt.config.load;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.rmqtt.config.key.TablePath;
import org.rmqtt.support.toml.Canonical;

/**
 * Run-time changes of one PID, and the configured values that they were made on. Immutable.
 *
 * @param base the digest of each configured value
 * @param changes TOML literals; {@link #REMOVED} removes a key
 */
record Patch(Map<String, Long> base, Map<String, String> changes) {
    static final String REMOVED = "";

    /**
     * A three-way merge in which the later change wins: a change is dropped if the configured value of its key has been edited
     * since, or if its table has been deleted. A change follows its table to another index.
     */
    Patch rebase(Map<String, Long> configured) {
        if (configured.equals(base)) {
            return this;
        }
        Map<String, String> kept = new TreeMap<>();
        Set<String> lists = new HashSet<>();
        changes.forEach((key, value) -> TablePath.of(key).ifPresentOrElse(path -> lists.add(path.list()), () -> {
            if (Objects.equals(base.get(key), configured.get(key))) {
                kept.put(key, value);
            }
        }));
        lists.forEach(list -> rebaseTables(list, TablePath.tables(configured, list), kept));
        return new Patch(configured, kept);
    }

    private void rebaseTables(String list, SortedMap<Integer, Map<String, Long>> now, Map<String, String> kept) {
        SortedMap<Integer, Map<String, Long>> before = TablePath.tables(base, list);
        Map<Integer, Integer> moves = match(before, now);
        Set<Integer> taken = new HashSet<>(now.keySet());
        TablePath.tables(changes, list).forEach((index, changed) -> {
            Integer target = moves.get(index);
            if (!before.containsKey(index) && !isNameTaken(changed, now)) {
                // a table that was added at run time stays behind the configured ones
                int free = index < size(before) ? index : index - size(before) + size(now);
                while (!taken.add(free)) {
                    free++;
                }
                target = free;
            }
            if (target != null) {
                String prefix = list + "." + target + ".";
                new Patch(before.getOrDefault(index, Map.of()), changed)
                        .rebase(now.getOrDefault(target, Map.of()))
                        .changes
                        .forEach((key, value) -> kept.put(prefix + key, value));
            }
        });
    }

    private static int size(SortedMap<Integer, Map<String, Long>> tables) {
        return tables.isEmpty() ? 0 : tables.lastKey() + 1;
    }

    private static boolean isNameTaken(Map<String, String> added, Map<Integer, Map<String, Long>> tables) {
        String name = added.getOrDefault(TablePath.NAME, REMOVED);
        Long digest = name.equals(REMOVED) ? null : Canonical.digest(Canonical.of(Canonical.parse(name)));
        return digest != null && tables.values().stream().anyMatch(table -> digest.equals(table.get(TablePath.NAME)));
    }

    /** The new index of each table that still exists. */
    private static Map<Integer, Integer> match(
            SortedMap<Integer, Map<String, Long>> before, SortedMap<Integer, Map<String, Long>> now) {
        Map<Integer, Integer> moves = new HashMap<>();
        Map<Integer, Map<String, Long>> unmatched = new TreeMap<>(now);
        List<BiPredicate<Table, Table>> rules = List.of(
                (old, table) -> old.index == table.index && old.values.equals(table.values),
                (old, table) -> old.isNamed()
                        && Objects.equals(old.values.get(TablePath.NAME), table.values.get(TablePath.NAME)),
                // renamed, or moved without a name
                (old, table) -> old.withoutName().equals(table.withoutName()),
                // edited in place
                (old, table) ->
                        !old.isNamed() && !table.isNamed() && old.index == table.index && before.size() == now.size());
        for (BiPredicate<Table, Table> rule : rules) {
            before.forEach((index, values) -> unmatched.entrySet().stream()
                    .filter(each -> !moves.containsKey(index)
                            && rule.test(new Table(index, values), new Table(each.getKey(), each.getValue())))
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .ifPresent(target -> {
                        moves.put(index, target);
                        unmatched.remove(target);
                    }));
        }
        return moves;
    }

    private record Table(int index, Map<String, Long> values) {
        boolean isNamed() {
            return values.containsKey(TablePath.NAME);
        }

        Map<String, Long> withoutName() {
            Map<String, Long> others = new HashMap<>(values);
            others.remove(TablePath.NAME);
            return others;
        }
    }
}
