package org.rmqtt.config.load;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.support.toml.Canonical;
import org.rmqtt.support.toml.TomlLiteral;

/**
 * The run-time changes that no configuration file holds: secrets, keys that the environment or the command line sets, and keys of
 * read-only files. Each stays in force until the configured value of its key is edited. Immutable.
 *
 * <p>In the lists of plug-ins, each name is a key of its own, so that an edit of the list does not undo the start of another plug-in.
 */
public final class Overrides {
    public static final Overrides NONE = new Overrides(Map.of());

    private static final Set<String> PLUGIN_LISTS = Set.of("default_startups", "disabled_default_startups");
    private static final String BASE = "base";
    private static final String CHANGE = "change";

    private final Map<String, Patch> patches;

    private Overrides(Map<String, Patch> patches) {
        this.patches = new TreeMap<>(patches);
        this.patches.values().removeIf(patch -> patch.changes().isEmpty());
    }

    /** Reads what {@link #encode} has written; throws an {@link IllegalArgumentException} for anything else. */
    public static Overrides decode(Map<String, String> entries) {
        Map<String, Patch> patches = new HashMap<>();
        entries.forEach((name, written) -> {
            String value = written.strip();
            String[] parts = name.split("\t", 3);
            if (parts.length < 3 || !Set.of(BASE, CHANGE).contains(parts[0])) {
                throw new IllegalArgumentException("unknown entry");
            }
            Patch patch = patches.computeIfAbsent(parts[1], pid -> new Patch(new HashMap<>(), new TreeMap<>()));
            if (parts[0].equals(BASE)) {
                patch.base().put(parts[2], Long.valueOf(value));
            } else if (value.equals(Patch.REMOVED) || Canonical.parse(value) != null) {
                patch.changes().put(parts[2], value);
            }
        });
        return new Overrides(patches);
    }

    /** The stored form. */
    public Map<String, String> encode() {
        Map<String, String> entries = new HashMap<>();
        patches.forEach((pid, patch) -> {
            patch.base().forEach((key, digest) -> entries.put(BASE + "\t" + pid + "\t" + key, digest.toString()));
            patch.changes().forEach((key, value) -> entries.put(CHANGE + "\t" + pid + "\t" + key, value));
        });
        return entries;
    }

    /** Those that remain after the edits that have led to these configured values. */
    Overrides rebase(Map<String, Map<String, Object>> configured) {
        Map<String, Patch> rebased = new HashMap<>();
        patches.forEach((pid, patch) -> {
            boolean isOfDeletedListener = pid.contains("~") && !patch.base().isEmpty() && !configured.containsKey(pid);
            if (!isOfDeletedListener) {
                rebased.put(pid, patch.rebase(digests(pid, configured.getOrDefault(pid, Map.of()))));
            }
        });
        return new Overrides(rebased);
    }

    /**
     * The overrides after a run-time change; a null value removes its key.
     *
     * @param configured the values of the PID, with as much of the change as its file has accepted
     */
    public Overrides with(String pid, Map<String, ?> changes, Map<String, Object> configured) {
        Map<String, Long> base = digests(pid, configured);
        Patch old = patches.get(pid);
        Map<String, String> next = new TreeMap<>(old == null ? Map.of() : old.changes());
        changes.forEach((key, value) -> {
            next.keySet().removeIf(each -> each.equals(key) || (isPluginList(pid, key) && each.startsWith(key + "/")));
            Map<String, Object> wanted = value == null ? Map.of() : split(pid, Map.of(key, value));
            wanted.forEach((each, literal) -> {
                if (!Long.valueOf(digest(literal)).equals(base.get(each))) {
                    next.put(each, TomlLiteral.of(literal));
                }
            });
            Object replaced = configured.get(key);
            if (replaced != null) {
                split(pid, Map.of(key, replaced)).keySet().stream()
                        .filter(each -> !wanted.containsKey(each))
                        .forEach(each -> next.put(each, Patch.REMOVED));
            }
        });
        Map<String, Patch> all = new HashMap<>(patches);
        all.put(pid, new Patch(base, next));
        return new Overrides(all);
    }

    /** The overriding values by PID and property, as a file would have them; null removes a property. */
    public Map<String, Map<String, Object>> values(Map<String, Map<String, Object>> configured) {
        Map<String, Map<String, Object>> all = new LinkedHashMap<>();
        patches.forEach((pid, patch) -> {
            Map<String, Object> values = new LinkedHashMap<>();
            Map<String, Set<String>> lists = new HashMap<>();
            patch.changes().forEach((key, literal) -> {
                String[] parts = key.split("/", 2);
                if (parts.length < 2 || !isPluginList(pid, parts[0])) {
                    values.put(key, literal.equals(Patch.REMOVED) ? null : Canonical.parse(literal));
                    return;
                }
                Set<String> names = lists.computeIfAbsent(
                        parts[0],
                        list -> new LinkedHashSet<>(List.of((String[])
                                configured.getOrDefault(pid, Map.of()).getOrDefault(list, new String[0]))));
                if (literal.equals(Patch.REMOVED)) {
                    names.remove(parts[1]);
                } else {
                    names.add(parts[1]);
                }
            });
            lists.forEach((list, names) -> values.put(list, new ArrayList<>(names)));
            all.put(pid, values);
        });
        return all;
    }

    private static boolean isPluginList(String pid, String key) {
        return pid.equals(Catalog.PLUGINS_PID) && PLUGIN_LISTS.contains(key);
    }

    /** The properties with a key for each name in a list of plug-ins. */
    private static Map<String, Object> split(String pid, Map<String, ?> properties) {
        Map<String, Object> keys = new HashMap<>();
        properties.forEach((key, value) -> {
            if (isPluginList(pid, key) && value instanceof String[] names) {
                List.of(names).forEach(name -> keys.put(key + "/" + name, true));
            } else {
                keys.put(key, value);
            }
        });
        return keys;
    }

    private static Map<String, Long> digests(String pid, Map<String, Object> properties) {
        Map<String, Long> digests = new HashMap<>();
        split(pid, properties).forEach((key, value) -> digests.put(key, digest(value)));
        return digests;
    }

    private static long digest(Object value) {
        return Canonical.digest(Canonical.of(value));
    }
}
