package org.rmqtt.config.key;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** What the tables of the manual say that keys do, so that it stands in one place. */
public final class Manual {
    private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");

    private record Row(String heading, String key, String text) {}

    private final List<Row> rows = new ArrayList<>();

    /** One Markdown page. */
    public Manual(byte[] page) {
        String heading = "";
        boolean isCode = false;
        List<String> columns = List.of();
        for (String line : new String(page, UTF_8).lines().toList()) {
            List<String> cells = Arrays.stream(line.split("(?<!\\\\)\\|", -1))
                    .map(String::strip)
                    .toList();
            isCode ^= line.startsWith("```");
            if (line.startsWith("#") && !isCode) {
                heading = line;
            } else if (line.startsWith("| key")) {
                columns = cells;
            } else if (line.isEmpty()) {
                columns = List.of();
            } else if (line.startsWith("| `") && !columns.isEmpty() && cells.size() >= columns.size()) {
                add(heading, columns, cells);
            }
        }
    }

    private void add(String heading, List<String> columns, List<String> cells) {
        int column = Math.max(
                columns.indexOf("effect"), Math.max(columns.indexOf("meaning"), columns.indexOf("description")));
        if (column < 0) {
            return;
        }
        String text = cells.get(column);
        String there = columns.contains("RMQTT") ? cells.get(columns.indexOf("RMQTT")) : "";
        if (!there.matches("|-|ours|(the )?same")) {
            text += " (RMQTT: " + there + ")";
        }
        String plain =
                text.replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1").replace("`", "").replace("**", "");
        QUOTED.matcher(cells.get(1))
                .results()
                .forEach(key -> rows.add(new Row(heading, key.group(1).replaceFirst("\\.[<*].*", ""), plain)));
    }

    /** The text for a key, or for the table that it is in, below some headings; null if there is none. */
    public String of(Predicate<String> headings, String key) {
        return rows.stream()
                .filter(row -> headings.test(row.heading) && (key + ".").startsWith(row.key + "."))
                .max(Comparator.comparingInt(row -> row.key.length()))
                .map(Row::text)
                .orElse(null);
    }
}
