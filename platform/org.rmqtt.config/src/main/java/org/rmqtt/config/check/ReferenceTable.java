package org.rmqtt.config.check;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.config.ValueType;

/** The Markdown tables for the keys of one file, as in the configuration reference. Not thread-safe. */
public final class ReferenceTable {
    private static final List<String> COLUMNS = List.of("default", "allowed values", "description", "change", "RMQTT");

    /** The page's terms for the values of {@link Takes#change}. */
    private static final Map<String, String> CHANGES = Map.of(
            "anew", "rebind",
            "start", "node restart",
            "plug-in", "plug-in restart",
            "Raft restarts", "Raft restart",
            "rebuilds both", "transport restart");

    private record Row(DeclaredKey key, Map<String, String> cells, List<String> aliases) {}

    private final Map<String, Row> rows = new LinkedHashMap<>();

    /** Adds a row with what a key declares, unless there is one of that name. */
    public void add(String name, DeclaredKey key) {
        if (!rows.containsKey(name)) {
            rows.put(
                    name,
                    new Row(
                            key,
                            new HashMap<>(Map.of(
                                    "default",
                                    key.isRequired() ? "required" : "none",
                                    "allowed values",
                                    allowed(key.type()),
                                    "description",
                                    key.description(),
                                    "change",
                                    "live")),
                            new ArrayList<>()));
            declare(name, key);
        }
    }

    /** Fills the default of a row, and when a change takes effect. */
    public void declare(String name, DeclaredKey key) {
        List<String> defaults = key.absent() instanceof String[] list
                ? List.of(list)
                : Stream.ofNullable(key.absent()).map(Object::toString).toList();
        if (!String.join("", defaults).isEmpty()) {
            set(name, "default", codes(defaults));
        }
        if (!key.change().isEmpty()) {
            set(name, "change", CHANGES.getOrDefault(key.change(), key.change()));
        }
    }

    /** Fills a cell; false if there is no such row or column. */
    public boolean set(String name, String column, String text) {
        boolean exists = rows.containsKey(name) && COLUMNS.contains(column);
        if (exists) {
            rows.get(name).cells.put(column, text);
        }
        return exists;
    }

    /** Shows an alias beside the name of a row, if there is that row. */
    public void alias(String alias, String name) {
        if (rows.containsKey(name)) {
            rows.get(name).aliases.add(alias);
        }
    }

    /** The names of the rows. */
    public Set<String> names() {
        return rows.keySet();
    }

    /** Whether a key has an effect but no description. */
    public boolean lacksDescription(String name) {
        return rows.get(name).key.acts()
                && rows.get(name).cells.getOrDefault("description", "").isBlank();
    }

    /** The keys that have an effect, then those that are ignored; each name is preceded by a prefix. */
    public String render(String prefix) {
        StringBuilder page = new StringBuilder();
        boolean compares = rows.values().stream().anyMatch(row -> row.cells.containsKey("RMQTT"));
        List<String> columns = compares ? COLUMNS : COLUMNS.subList(0, COLUMNS.indexOf("RMQTT"));
        StringBuilder effective = new StringBuilder();
        Map<String, List<String>> ignoredByReason = new LinkedHashMap<>();
        rows.forEach((key, row) -> {
            String name = code(prefix + key);
            if (row.key.acts()) {
                String aliases = row.aliases.stream()
                        .map(alias -> ", also " + code(alias))
                        .collect(joining());
                effective.append(
                        line(name + aliases, columns.stream().map(column -> row.cells.getOrDefault(column, ""))));
            } else {
                ignoredByReason
                        .computeIfAbsent(row.key.whyIgnored(), reason -> new ArrayList<>())
                        .add(name);
            }
        });
        if (!effective.isEmpty()) {
            page.append(line("key", columns.stream()));
            page.append("|---".repeat(columns.size() + 1)).append("|\n").append(effective);
        }
        if (!ignoredByReason.isEmpty()) {
            page.append(effective.isEmpty() ? "" : "\n").append("| ignored key | reason |\n|---|---|\n");
            ignoredByReason.forEach((reason, names) -> page.append(line(String.join(", ", names), Stream.of(reason))));
        }
        return page.toString();
    }

    private static String line(String first, Stream<String> cells) {
        return Stream.concat(Stream.of(first), cells)
                .map(cell -> cell.replace("|", "\\|").replaceAll("\\p{Cc}", " "))
                .collect(joining(" | ", "| ", " |\n"));
    }

    private static String code(Object text) {
        return "`" + text + "`";
    }

    private static String codes(List<String> texts) {
        return texts.stream().map(ReferenceTable::code).collect(joining(", "));
    }

    private static String allowed(ValueType type) {
        return switch (type) {
            case ValueType.Whole whole -> whole.min() + " to " + whole.max();
            case ValueType.Limit limit -> limit.min() + " or more";
            case ValueType.Duration duration -> "duration, " + duration.min() + " to " + duration.max();
            case ValueType.Size size -> "size, " + size.min() + " to " + size.max() + (size.orZero() ? ", or 0" : "");
            case ValueType.OneOf choice -> codes(choice.words());
            case ValueType.Rate _ -> "rate";
            case ValueType.Address _ -> "`host:port`";
            case ValueType.SocketAddress _ -> "`host:port` or `unix:path`";
            case ValueType.Text _,
                    ValueType.Flag _,
                    ValueType.Decimal _,
                    ValueType.Url _,
                    ValueType.Texts _,
                    ValueType.Choices _ -> type.allowed().replaceFirst("^an? ", "");
        };
    }
}
