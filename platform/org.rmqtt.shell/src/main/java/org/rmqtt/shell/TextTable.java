package org.rmqtt.shell;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.ToNumberPolicy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Rows whose columns stand below each other, or as JSON a list of objects. To pipes and other shells of Gogo it is its text. */
final class TextTable implements CharSequence {
    static final Gson GSON = new GsonBuilder()
            .disableHtmlEscaping()
            .serializeNulls()
            .setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE)
            .create();

    private final List<String> heads;
    private final List<List<Object>> rows = new ArrayList<>();
    private final List<String> troubles = new ArrayList<>();
    private transient String shown;

    /** Gson makes the tables of other nodes with this. */
    TextTable() {
        this(new String[0]);
    }

    TextTable(String... heads) {
        this.heads = List.of(heads);
    }

    boolean hasHeads() {
        return !heads.isEmpty();
    }

    void row(Object... cells) {
        rows.add(Arrays.asList(cells));
        shown = null;
    }

    /** Adds the rows of another node. */
    void add(TextTable other) {
        rows.addAll(other.rows);
        shown = null;
        troubles.addAll(other.troubles);
    }

    /** What makes the command fail although there are rows to show. */
    List<String> troubles() {
        return troubles;
    }

    /** A name that somebody else has chosen must not steer the terminal. */
    static String printable(Object cell) {
        return cell == null ? "-" : cell.toString().replaceAll("\\p{Cc}", "?");
    }

    String json() {
        List<Map<String, Object>> objects = new ArrayList<>();
        for (List<Object> row : rows) {
            Map<String, Object> object = new LinkedHashMap<>();
            for (int i = 0; i < heads.size(); i++) {
                object.put(heads.get(i).toLowerCase(Locale.ROOT).replace("-", ""), row.get(i));
            }
            objects.add(object);
        }
        return GSON.toJson(objects);
    }

    @Override
    public String toString() {
        if (shown == null) {
            shown = text();
        }
        return shown;
    }

    private String text() {
        List<List<String>> lines = Stream.concat(
                        Stream.of(heads),
                        rows.stream()
                                .map(row ->
                                        row.stream().map(TextTable::printable).toList()))
                .toList();
        int[] widths = new int[heads.size()];
        Arrays.setAll(
                widths,
                i -> lines.stream().mapToInt(line -> line.get(i).length()).max().orElse(0));
        StringBuilder text = new StringBuilder();
        for (List<String> cells : lines) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append(cells.get(i))
                        .append(" ".repeat(widths[i] - cells.get(i).length() + 2));
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.append(rows.size()).append(" rows").toString();
    }

    @Override
    public int length() {
        return toString().length();
    }

    @Override
    public char charAt(int index) {
        return toString().charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return toString().subSequence(start, end);
    }
}
