package org.rmqtt.support.toml;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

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

    private static final Pattern INDEX = Pattern.compile("\\.\\d+\\.");

    private final String text;
    private final String plain;
    private final List<Entry> entries;
    private final int unclosed;
    private final Map<String, Integer> innerLists;

    private TomlText(String text, TomlScan scan) {
        this.text = text;
        plain = scan.plain();
        entries = scan.entries();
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

    /** The line of a list or a table in braces that has no end, or 0. */
    int unclosed() {
        return unclosed;
    }

    /** All values in the order of the text. */
    public List<Entry> entries() {
        return entries;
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
        return INDEX.matcher(path)
                .results()
                .filter(index -> lineOf(path.substring(0, index.end() - 1)) == 0)
                .findFirst()
                .flatMap(index ->
                        withTable(path.substring(0, index.start()), path.substring(index.end()) + " = " + literal))
                .or(() -> relative(path).map(near -> insertBehind(near, path, literal)))
                .orElseGet(() -> insertInTopLevel(path + " = " + literal));
    }

    /** The text without the lines of a path; unchanged if it has none of its own. */
    public String without(String path) {
        return find(path)
                .filter(entry -> !entry.inline())
                .map(entry -> {
                    int end = text.indexOf('\n', entry.valueEnd());
                    return text.substring(0, entry.lineStart()) + (end < 0 ? "" : text.substring(end + 1));
                })
                .orElse(text);
    }

    /** The text with one more table in a list, written as that list is; empty if the text has no such list. */
    private Optional<String> withTable(String list, String first) {
        Optional<Entry> inBrackets = find(list).filter(entry -> text.charAt(entry.valueStart()) == '[');
        if (inBrackets.isPresent()) {
            int close = inBrackets.get().valueEnd() - 1;
            int end = close;
            while (" \n#".indexOf(plain.charAt(end - 1)) >= 0) {
                end--;
            }
            String comma = "[,".indexOf(plain.charAt(end - 1)) >= 0 ? "" : ",";
            String added = text.charAt(close - 1) == '\n' ? "    { " + first + " }," + lineEnd() : " { " + first + " }";
            return Optional.of(
                    text.substring(0, end) + comma + text.substring(end, close) + added + text.substring(close));
        }
        String header = "[[" + INDEX.matcher(list).replaceAll(".") + "]]";
        return entries.stream()
                .filter(entry -> !entry.inline() && entry.table().startsWith(list + "."))
                .reduce((one, next) -> next)
                .map(last -> insertLineBehind(last.valueEnd(), lineEnd() + header + lineEnd() + first));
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
    private String insertLineBehind(int offset, String added) {
        int end = text.indexOf('\n', offset);
        if (end >= 0) {
            return text.substring(0, end + 1) + added + lineEnd() + text.substring(end + 1);
        }
        return text.isEmpty() || text.endsWith("\n") ? text + added + lineEnd() : text + lineEnd() + added;
    }

    private String lineEnd() {
        return text.contains("\r\n") ? "\r\n" : "\n";
    }
}
