package org.rmqtt.support.toml;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where the values stand in the text of a TOML file. The library that reads the values does not tell; this finds their
 * lines for error messages and lets one value be exchanged while every other character stays as it is.
 */
public final class TomlText {
    /**
     * One key with its value.
     *
     * @param path the full path with dots; elements of an array of tables have their number as a part
     * @param table what of the path is the table around the key, with a dot at its end; empty at the top level
     * @param inline whether that table is written in braces
     * @param line the line of the key, from 1
     * @param lineStart the offset of the first character of that line
     * @param valueStart the offset of the first character of the value
     * @param valueEnd the offset behind the last
     */
    public record Entry(
            String path, String table, boolean inline, int line, int lineStart, int valueStart, int valueEnd) {}

    /**
     * A line such as {@code [table]} or {@code [[list]]}.
     *
     * @param table the path of the table, with a dot at its end
     * @param end the offset behind the closing bracket
     */
    record Header(String table, boolean isInList, int line, int lineStart, int end) {
        /** What the paths of this table begin with, and those of the other tables in its list. */
        String family() {
            return isInList ? table.replaceFirst("\\d+\\.$", "") : table;
        }
    }

    private final String text;
    private final String plain;
    private final List<Entry> entries;
    private final List<Header> headers;
    private final int unclosed;
    private final Map<String, Integer> innerLists;

    private TomlText(String text, TomlScan scan) {
        this.text = text;
        plain = scan.plain();
        entries = scan.entries();
        headers = scan.headers();
        unclosed = scan.unclosed();
        innerLists = scan.innerLists();
    }

    /** Finds all values of a text. It must be valid TOML; what is found in an invalid one is a guess. */
    public static TomlText of(String text) {
        return new TomlText(text, new TomlScan(text));
    }

    /** The same text, each character where it was, for a reader that knows TOML 1.0 only. */
    String plain() {
        return plain;
    }

    String text() {
        return text;
    }

    List<Header> headers() {
        return headers;
    }

    /** The line of a list or a table in braces that has no end, or 0. */
    int unclosed() {
        return unclosed;
    }

    /** All values in the order of the text. */
    public List<Entry> entries() {
        return entries;
    }

    /** Whether a table has a header, but no value. */
    public boolean isEmptyTable(String path) {
        return lineOf(path) == 0
                && headers.stream().anyMatch(header -> header.table().equals(path + "."));
    }

    /** The value of a path. */
    public Optional<Entry> find(String path) {
        return entries.stream().filter(entry -> entry.path().equals(path)).findFirst();
    }

    /** The line of a path or of the first key below it; 0 if there is none. */
    public int lineOf(String path) {
        if (innerLists.containsKey(path)) {
            return innerLists.get(path);
        }
        return entries.stream()
                .filter(entry -> entry.path().equals(path) || entry.path().startsWith(path + "."))
                .mapToInt(Entry::line)
                .findFirst()
                .orElse(0);
    }

    /**
     * The text with another value for a path. If the path is new, it is added behind its nearest relative, or at the end of the
     * top level.
     *
     * @param literal the value in TOML
     */
    public String with(String path, String literal) {
        Optional<Entry> known = find(path);
        if (known.isPresent()) {
            return text.substring(0, known.get().valueStart())
                    + literal.replace("\n", lineEnd())
                    + text.substring(known.get().valueEnd());
        }
        Optional<Header> header = headers.stream()
                .filter(each -> path.startsWith(each.table()))
                .max(Comparator.comparingInt(each -> each.table().length()));
        return relative(path)
                .filter(near ->
                        near.table().startsWith(header.map(Header::table).orElse("")))
                .map(near -> insertBehind(near, path, literal))
                .or(() -> header.map(own ->
                        insertLineBehind(own.end(), path.substring(own.table().length()) + " = " + literal)))
                .orElseGet(() -> insertInTopLevel(path + " = " + literal));
    }

    /** The text without the lines of a path; unchanged if it has none of its own. */
    public String without(String path) {
        return find(path)
                .filter(entry -> !entry.inline())
                .map(entry -> text.substring(0, entry.lineStart()) + text.substring(nextLine(entry.valueEnd())))
                .orElse(text);
    }

    /** The offset of the line after that of an offset, or the end of the text. */
    int nextLine(int offset) {
        int end = text.indexOf('\n', offset);
        return end < 0 ? text.length() : end + 1;
    }

    /** The last entry that shares the most with a path, in a table where the path can be written too. */
    private Optional<Entry> relative(String path) {
        for (String prefix = parent(path); !prefix.isEmpty(); prefix = parent(prefix)) {
            String start = prefix + ".";
            Optional<Entry> last = entries.stream()
                    .filter(entry -> entry.path().startsWith(start) && path.startsWith(entry.table()))
                    .reduce((first, second) -> second);
            if (last.isPresent()) {
                return last;
            }
        }
        return Optional.empty();
    }

    private static String parent(String path) {
        int dot = path.lastIndexOf('.');
        return dot < 0 ? "" : path.substring(0, dot);
    }

    private String insertBehind(Entry near, String path, String literal) {
        String added = path.substring(near.table().length()) + " = " + literal;
        if (near.inline()) {
            return text.substring(0, near.valueEnd()) + ", " + added + text.substring(near.valueEnd());
        }
        String line = text.substring(near.lineStart(), near.valueStart());
        String indent = line.substring(0, line.length() - line.stripLeading().length());
        return insertLineBehind(near.valueEnd(), indent + added);
    }

    private String insertInTopLevel(String added) {
        int end = entries.stream()
                .filter(entry -> entry.table().isEmpty())
                .mapToInt(Entry::valueEnd)
                .max()
                .orElse(-1);
        if (end >= 0) {
            return insertLineBehind(end, added);
        }
        return text.contains("[") ? added + lineEnd() + text : insertLineBehind(text.length(), added);
    }

    /** Adds a line below that of an offset. A file whose last line has no end keeps that habit. */
    String insertLineBehind(int offset, String added) {
        int end = text.indexOf('\n', offset);
        if (end >= 0) {
            return text.substring(0, end + 1) + added + lineEnd() + text.substring(end + 1);
        }
        return text.isEmpty() || text.endsWith("\n") ? text + added + lineEnd() : text + lineEnd() + added;
    }

    String lineEnd() {
        return text.contains("\r\n") ? "\r\n" : "\n";
    }
}
