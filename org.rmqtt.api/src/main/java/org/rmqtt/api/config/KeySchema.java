package org.rmqtt.api.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The keys that a settings interface declares, with methods and with {@link MoreKeys}. The broker checks files and edits against
 * it, and a plug-in reads its lists of tables with it. Immutable.
 *
 * <pre>{@code
 * for (Table rule : KeySchema.of(Config.class).read(properties).usable().tables("rules")) {
 *     add(rule.text("topic"), rule.number("qos"));
 * }
 * }</pre>
 */
public final class KeySchema {
    private static final String INDEX = ".#.";
    private static final Pattern IN_TABLE = Pattern.compile("(.+?)\\.(\\d{1,9})\\.(.+)");

    private final Map<String, DeclaredKey> keys = new LinkedHashMap<>();
    private final Map<Pattern, DeclaredKey> families = new LinkedHashMap<>();
    private final Map<String, String> aliases = new LinkedHashMap<>();
    private final Map<String, KeySchema> lists = new LinkedHashMap<>();
    private final List<MoreKeys.RuleList> ruleLists = new ArrayList<>();
    private final List<String> switchTables = new ArrayList<>();
    private final List<SettingsCheck> checks = new ArrayList<>();
    private final List<String> manual = new ArrayList<>();
    private boolean expandsVariables;

    /**
     * Settings with their problems.
     *
     * @param settings the valid values
     * @param findings the problems
     */
    public record Reading(Table settings, List<Finding> findings) {
        /**
         * The settings.
         *
         * @throws InvalidSettingException with the first finding that rejects them
         */
        public Table usable() {
            for (Finding finding : findings) {
                if (finding.kind() == Finding.Kind.INVALID) {
                    throw new InvalidSettingException(finding.path(), finding.text());
                }
            }
            return settings;
        }
    }

    /** A path that leads into a table of a list; {@code rest} is the path within that table. */
    record Step(String list, int index, String rest) {
        String prefix() {
            return list + "." + index + ".";
        }
    }

    private KeySchema() {}

    /**
     * Reads a declaration.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public static KeySchema of(Class<?> settings) {
        KeySchema schema = new KeySchema();
        schema.include(settings);
        return schema;
    }

    /** A schema of single keys, named as in {@link MoreKeys.Key#name}. */
    public static KeySchema of(List<DeclaredKey> keys) {
        KeySchema schema = new KeySchema();
        keys.forEach(schema::add);
        return schema;
    }

    private void include(Class<?> settings) {
        MoreKeys more = settings.getAnnotation(MoreKeys.class);
        if (more != null) {
            Stream.of(more.include()).forEach(this::include);
        }
        DeclaredKey.of(settings).forEach(this::add);
        if (more != null) {
            add(more);
        }
    }

    private void add(MoreKeys more) {
        for (MoreKeys.Key key : more.keys()) {
            add(DeclaredKey.of(key).named(more.prefix() + key.name()));
        }
        for (MoreKeys.Key family : more.families()) {
            families.put(Pattern.compile(family.name()), DeclaredKey.of(family));
        }
        for (MoreKeys.NoEffect ignored : more.withoutEffect()) {
            for (String name : ignored.names()) {
                add(DeclaredKey.ignored(more.prefix() + name, ignored.why()));
            }
            for (String family : ignored.families()) {
                families.put(Pattern.compile(family), DeclaredKey.ignored(family, ignored.why()));
            }
        }
        for (MoreKeys.Alias alias : more.aliases()) {
            aliases.put(alias.name(), alias.of());
        }
        switchTables.addAll(List.of(more.switchTables()));
        for (MoreKeys.RuleList rules : more.ruleLists()) {
            ruleLists.add(rules);
            keys.putIfAbsent(rules.name(), new DeclaredKey(rules.name(), new ValueType.Texts(), null, ""));
        }
        for (Class<? extends SettingsCheck> check : more.checks()) {
            checks.add(DeclaredKey.create(check));
        }
        manual.addAll(List.of(more.manual()));
        expandsVariables |= more.expandsVariables();
    }

    private void add(DeclaredKey key) {
        String name = key.name();
        int index = name.indexOf(INDEX);
        if (index > 0) {
            lists.computeIfAbsent(name.substring(0, index), list -> new KeySchema())
                    .add(key.named(name.substring(index + INDEX.length())));
        } else if (name.endsWith(".*")) {
            families.put(Pattern.compile(Pattern.quote(name.substring(0, name.length() - 1)) + ".+"), key);
        } else {
            keys.put(name, key);
        }
    }

    /** Null if the path leads into no declared list. */
    Step step(String path) {
        Matcher parts = lists.isEmpty() ? null : IN_TABLE.matcher(path);
        return parts != null && parts.matches() && lists.containsKey(parts.group(1))
                ? new Step(parts.group(1), Integer.parseInt(parts.group(2)), parts.group(3))
                : null;
    }

    /** The schema of the tables in each list. */
    Map<String, KeySchema> lists() {
        return lists;
    }

    /** The key of a path such as {@code rules.0.action}, or of an alias; null if there is none. */
    public DeclaredKey key(String path) {
        DeclaredKey key = keys.get(aliases.getOrDefault(path, path));
        if (key != null) {
            return key;
        }
        if (lists.containsKey(path)) {
            // a list without tables is a key of its own
            return new DeclaredKey(path, new ValueType.Texts(), null, "");
        }
        Step step = step(path);
        DeclaredKey inTable = step == null ? null : lists.get(step.list()).key(step.rest());
        if (inTable != null) {
            return inTable.named(step.prefix() + inTable.name());
        }
        return families.entrySet().stream()
                .filter(family -> family.getKey().matcher(path).matches())
                .map(family -> family.getValue().named(path))
                .findFirst()
                .orElse(null);
    }

    /** The keys outside of lists and families. */
    public Collection<DeclaredKey> keys() {
        return Collections.unmodifiableCollection(keys.values());
    }

    /** All keys, families and keys of tables, named as they are declared. */
    public List<DeclaredKey> declared() {
        List<DeclaredKey> all = new ArrayList<>(keys.values());
        all.addAll(families.values());
        lists.forEach((list, table) -> table.declared().forEach(key -> all.add(key.named(list + INDEX + key.name()))));
        return all;
    }

    /** The paths of the keys in the same table as a path, which itself may be unknown. */
    public List<String> beside(String path) {
        Step step = step(path);
        return step == null
                ? List.copyOf(keys.keySet())
                : lists.get(step.list()).beside(step.rest()).stream()
                        .map(step.prefix()::concat)
                        .toList();
    }

    /**
     * The keys of tables that a form shows: those of the first table of each list, and of the tables that have values. A list that
     * is neither nested nor has nested lists also gets one new table.
     *
     * @param present the paths that have values
     */
    public List<DeclaredKey> tableKeys(Set<String> present) {
        List<DeclaredKey> found = new ArrayList<>();
        addTableKeys("", present, found);
        return found;
    }

    private void addTableKeys(String prefix, Set<String> present, List<DeclaredKey> found) {
        lists.forEach((list, table) -> {
            SortedSet<Integer> indexes = new TreeSet<>();
            for (String path : present) {
                Step step = path.startsWith(prefix) ? step(path.substring(prefix.length())) : null;
                if (step != null && step.list().equals(list)) {
                    indexes.add(step.index());
                }
            }
            if (!indexes.isEmpty() && prefix.isEmpty() && table.lists.isEmpty()) {
                indexes.add(indexes.last() + 1);
            }
            indexes.add(0);
            for (int index : indexes) {
                String path = prefix + list + "." + index + ".";
                table.keys().stream().filter(DeclaredKey::acts).forEach(key -> found.add(key.named(path + key.name())));
                table.addTableKeys(path, present, found);
            }
        });
    }

    /** The key that each alias stands for. */
    public Map<String, String> aliases() {
        return Collections.unmodifiableMap(aliases);
    }

    /** See {@link MoreKeys#ruleLists}. */
    public List<MoreKeys.RuleList> ruleLists() {
        return List.copyOf(ruleLists);
    }

    /** See {@link MoreKeys#switchTables}. */
    public List<String> switchTables() {
        return List.copyOf(switchTables);
    }

    /** See {@link MoreKeys#checks}. */
    public List<SettingsCheck> checks() {
        return List.copyOf(checks);
    }

    /** See {@link MoreKeys#manual}. */
    public List<String> manual() {
        return List.copyOf(manual);
    }

    /** See {@link MoreKeys#expandsVariables}. */
    public boolean expandsVariables() {
        return expandsVariables;
    }

    /** Whether {@link #read} can find more than {@link DeclaredKey#convert} finds in each value. */
    public boolean needsReading() {
        return expandsVariables || !lists.isEmpty() || !checks.isEmpty();
    }

    /** Reads properties such as {@code bridges.0.entries.1.local.topic}, and checks them one by one and as a whole. */
    public Reading read(Map<String, ?> properties) {
        return new TableReader(this).read(properties);
    }

    /** Checks one property alone. */
    public Optional<Finding> check(String path, Object value) {
        return new TableReader(this).check(path, value);
    }
}
