package org.rmqtt.api.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Turns flat properties into tables, and collects what is wrong with them. For one use. */
final class TableReader {
    private static final int MAX_TABLES = 10_000;
    private static final String ENABLE = "enable";
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(?i:env):([^}]*)}");

    private final KeySchema root;
    private final List<Finding> findings = new ArrayList<>();

    TableReader(KeySchema root) {
        this.root = root;
    }

    KeySchema.Reading read(Map<String, ?> properties) {
        // a null value keeps its table in existence
        Map<String, Object> values = new HashMap<>();
        new TreeMap<>(properties).forEach((path, written) -> {
            DeclaredKey key = root.key(path);
            Object value = convert(path, key, written);
            if (key != null) {
                values.put(key.name(), value);
            }
        });
        Table settings = table("", root, values);
        if (root.expandsVariables()) {
            List<String> disabled = disabledTables(settings).toList();
            new TreeMap<>(properties).forEach((path, written) -> {
                if (written instanceof String text && disabled.stream().noneMatch(path::startsWith)) {
                    warnOfUnsetVariables(path, text);
                }
            });
        }
        if (isValid()) {
            requireKeys(settings);
        }
        if (isValid()) {
            root.checks().forEach(check -> run(check, settings));
        }
        return new KeySchema.Reading(settings, List.copyOf(findings));
    }

    Optional<Finding> check(String path, Object written) {
        convert(path, root.key(path), written);
        return findings.stream().findFirst();
    }

    private boolean isValid() {
        return findings.stream().noneMatch(finding -> finding.kind() == Finding.Kind.INVALID);
    }

    /** Null if the key counts as not set. */
    private Object convert(String path, DeclaredKey key, Object written) {
        if (key == null) {
            findings.add(new Finding(path, Finding.Kind.UNKNOWN, path + " is not a known key"));
        } else if (!key.acts()) {
            findings.add(new Finding(path, Finding.Kind.IGNORED, path + " has no effect: " + key.whyIgnored()));
        } else {
            try {
                Object value = root.expandsVariables() ? expand(key, written) : key.written(written);
                Object converted = value == null ? null : key.convert(value);
                return converted instanceof String[] texts
                        ? texts.length == 0 && root.expandsVariables() ? null : List.of(texts)
                        : converted;
            } catch (IllegalArgumentException e) {
                findings.add(Finding.invalid(path, path + " = " + shown(path, written) + ": " + e.getMessage()));
            }
        }
        return null;
    }

    private static Object expand(DeclaredKey key, Object written) {
        if (!key.isList() && (written instanceof Object[] || written instanceof Collection<?>)) {
            throw new IllegalArgumentException("it must be " + key.type().allowed());
        }
        if (!(written instanceof String text)) {
            return written instanceof Number && key.isList() ? written.toString() : written;
        }
        String expanded = VARIABLE.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(System.getenv().getOrDefault(found.group(1), "")));
        return expanded.isEmpty()
                ? null
                : key.isList() && ListText.isList(expanded) ? ListText.items(expanded) : expanded;
    }

    private void warnOfUnsetVariables(String path, String text) {
        VARIABLE.matcher(text)
                .results()
                .map(found -> found.group(1))
                .distinct()
                .filter(name -> System.getenv(name) == null)
                .forEach(name -> findings.add(new Finding(
                        path,
                        Finding.Kind.WARNING,
                        path + ": the environment variable " + name + " is not set, and expands to an empty string")));
    }

    /** The paths of the tables that are switched off. */
    private static Stream<String> disabledTables(Table parent) {
        return parent.schema().lists().keySet().stream()
                .flatMap(list -> parent.tables(list).stream())
                .flatMap(table -> isDisabled(table) ? Stream.of(table.path()) : disabledTables(table));
    }

    private static boolean isDisabled(Table table) {
        return table.declares(ENABLE) && table.text(ENABLE).equals("false");
    }

    static String shown(String path, Object value) {
        return KeyCatalog.isSecret(path, value)
                ? "..."
                : KeyCatalog.withoutUrlSecrets(String.valueOf(value instanceof Object[] list ? List.of(list) : value));
    }

    private Table table(String prefix, KeySchema schema, Map<String, Object> values) {
        Map<String, Object> own = new HashMap<>();
        Map<String, Map<Integer, Map<String, Object>>> nested = new HashMap<>();
        values.forEach((path, value) -> {
            KeySchema.Step step = schema.step(path);
            if (step != null) {
                nested.computeIfAbsent(step.list(), list -> new TreeMap<>())
                        .computeIfAbsent(step.index(), index -> new HashMap<>())
                        .put(step.rest(), value);
            } else if (value != null) {
                own.put(path, value);
            }
        });
        Map<String, List<Table>> lists = new LinkedHashMap<>();
        schema.lists().forEach((list, ofTables) -> {
            Map<Integer, Map<String, Object>> tables = nested.getOrDefault(list, Map.of());
            if (own.remove(list) instanceof List<?> items && !items.isEmpty() || tables.size() > MAX_TABLES) {
                findings.add(Finding.invalid(
                        prefix + list, prefix + list + " must be a list of at most " + MAX_TABLES + " tables"));
            }
            lists.put(
                    list,
                    tables.entrySet().stream()
                            .map(each -> table(prefix + list + "." + each.getKey() + ".", ofTables, each.getValue()))
                            .toList());
        });
        return new Table(prefix, schema, own, lists);
    }

    private void requireKeys(Table parent) {
        parent.schema().lists().forEach((list, schema) -> {
            for (Table table : parent.tables(list)) {
                if (!isDisabled(table)) {
                    schema.keys().stream().filter(DeclaredKey::isRequired).forEach(key -> require(table, key));
                    requireKeys(table);
                }
            }
        });
    }

    /** The check of a key skips the empty string, which stands for no value. A required key needs one. */
    private void require(Table table, DeclaredKey key) {
        table.require(key.name()).ifPresent(findings::add);
        if (table.has(key.name()) && !key.isList() && table.text(key.name()).isEmpty()) {
            try {
                key.check().accept("");
            } catch (IllegalArgumentException e) {
                String path = table.path() + key.name();
                findings.add(new Finding(path, Finding.Kind.UNUSABLE, path + " is empty: " + e.getMessage()));
            }
        }
    }

    private void run(SettingsCheck check, Table settings) {
        try {
            findings.addAll(check.check(settings));
        } catch (InvalidSettingException e) {
            findings.add(Finding.invalid(e.path(), e.getMessage()));
        } catch (RuntimeException | LinkageError e) {
            findings.add(Finding.invalid("", "the check " + check.getClass().getName() + " failed: " + e));
        }
    }
}
