package org.rmqtt.support.toml;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.support.toml.TomlText.Entry;
import org.rmqtt.support.toml.TomlText.Header;

/**
 * Goes through a text once. It finds where its values are, and makes the text one that a reader of TOML 1.0 understands: tables in
 * braces may go over several lines, with comments and a comma at the end, and the blanks that come along when somebody copies a
 * line from a web page are blanks. Every character keeps its offset. Any text can be scanned.
 */
final class TomlScan {
    /** Blanks to the eye: no-break, zero-width and ideographic space, and the mark of a file that was appended to another. */
    private static final String FOREIGN_BLANKS = "\u00A0\u200B\u3000\uFEFF";

    private final String text;
    private final char[] plain;
    private final List<Entry> entries = new ArrayList<>();
    private final List<Header> headers = new ArrayList<>();
    /** The number of the last table of each list of tables, by its path. */
    private final Map<String, Integer> arrayTables = new HashMap<>();

    private final Map<String, Integer> innerLists = new HashMap<>();
    private int pos;
    private int line = 1;
    private int lineStart;
    private int unclosed;

    TomlScan(String text) {
        this.text = text;
        this.plain = text.toCharArray();
        String table = "";
        while (pos < text.length()) {
            skipBlanks();
            if (pos < text.length()) {
                char c = text.charAt(pos);
                if (c == '\n') {
                    newLine();
                } else if (c == '#') {
                    skipComment();
                } else if (c == '[') {
                    table = tableHeader();
                } else {
                    keyValue(table, false);
                }
            }
        }
        entries.sort(Comparator.comparingInt(Entry::valueStart));
    }

    /** All values in the order of the text. */
    List<Entry> entries() {
        return List.copyOf(entries);
    }

    /** All table headers in the order of the text. */
    List<Header> headers() {
        return List.copyOf(headers);
    }

    /** The same in TOML 1.0. */
    String plain() {
        return String.valueOf(plain);
    }

    /** The line of the innermost group that has no end, or 0. */
    int unclosed() {
        return unclosed;
    }

    private void newLine() {
        pos++;
        line++;
        lineStart = pos;
    }

    private void skipBlanks() {
        while (pos < text.length() && isBlank(text.charAt(pos))) {
            plain[pos++] = ' ';
        }
    }

    private static boolean isBlank(char c) {
        return c == ' ' || c == '\t' || c == '\r' || FOREIGN_BLANKS.indexOf(c) >= 0;
    }

    /** A comment may hold anything, letters of an unknown code page too: nobody reads it. */
    private void skipComment() {
        while (pos < text.length() && text.charAt(pos) != '\n') {
            plain[pos] = text.charAt(pos) == '#' ? '#' : ' ';
            pos++;
        }
    }

    /** Gives the path of the table with a dot. */
    private String tableHeader() {
        boolean array = text.startsWith("[[", pos);
        pos += array ? 2 : 1;
        String name = key(']');
        while (text.startsWith("]", pos)) {
            pos++;
        }
        StringBuilder path = new StringBuilder();
        String[] steps = name.split("\\.", -1);
        for (int i = 0; i < steps.length; i++) {
            String list = path.append(steps[i]).toString();
            Integer number = array && i == steps.length - 1
                    ? arrayTables.merge(list, 0, (last, first) -> last + 1)
                    : arrayTables.get(list);
            path.append(number == null ? "." : "." + number + ".");
        }
        headers.add(new Header(path.toString(), array, line, lineStart, pos));
        return path.toString();
    }

    private void keyValue(String table, boolean inline) {
        int keyLine = line;
        int start = lineStart;
        String path = table + key('=');
        if (pos == text.length() || text.charAt(pos) != '=') {
            return;
        }
        pos++;
        skipBlanks();
        int valueStart = pos;
        value(path);
        entries.add(new Entry(path, table, inline, keyLine, start, valueStart, pos));
    }

    /** A dotted key up to a character, its parts without quotes and blanks. */
    private String key(char end) {
        StringBuilder name = new StringBuilder();
        while (pos < text.length() && text.charAt(pos) != end && text.charAt(pos) != '\n') {
            char c = text.charAt(pos);
            if (c == '"' || c == '\'') {
                int close = text.indexOf(c, pos + 1);
                int to = close < 0 ? text.length() : close;
                name.append(text, pos + 1, to);
                pos = Math.min(text.length(), to + 1);
            } else if (isBlank(c)) {
                skipBlanks();
            } else {
                name.append(c);
                pos++;
            }
        }
        return name.toString();
    }

    private void value(String path) {
        char c = pos < text.length() ? text.charAt(pos) : '\n';
        if (text.startsWith("\"\"\"", pos) || text.startsWith("'''", pos)) {
            multiLineString(text.substring(pos, pos + 3));
        } else if (c == '"' || c == '\'') {
            string(c);
        } else if (c == '{') {
            inlineTable(path + ".");
        } else if (c == '[') {
            array(path + ".");
        } else {
            while (pos < text.length() && ",]}#\n\r".indexOf(text.charAt(pos)) < 0) {
                pos++;
            }
            int end = pos;
            while (end > 0 && isBlank(text.charAt(end - 1))) {
                end--;
                plain[end] = ' ';
            }
            pos = end;
        }
    }

    private void string(char quote) {
        pos++;
        while (pos < text.length() && text.charAt(pos) != quote && text.charAt(pos) != '\n') {
            pos += quote == '"' && text.charAt(pos) == '\\' ? 2 : 1;
        }
        pos = Math.min(text.length(), pos + 1);
    }

    private void multiLineString(String quotes) {
        int end = pos + 3;
        while (end < text.length() && !text.startsWith(quotes, end)) {
            end += quotes.charAt(0) == '"' && text.charAt(end) == '\\' ? 2 : 1;
        }
        int to = Math.min(text.length(), end + 3);
        while (to < text.length() && to < end + 5 && text.charAt(to) == quotes.charAt(0)) {
            to++;
        }
        while (pos < to) {
            if (text.charAt(pos) == '\n') {
                newLine();
            } else {
                pos++;
            }
        }
    }

    /** Skips blanks, lines and comments between the parts of a group. */
    private void skipBetween(boolean blank) {
        while (true) {
            skipBlanks();
            if (pos >= text.length()) {
                return;
            }
            int from = pos;
            char c = text.charAt(pos);
            if (c == '#') {
                skipComment();
            } else if (c == '\n') {
                newLine();
            } else {
                return;
            }
            for (int i = from; blank && i < pos; i++) {
                plain[i] = ' ';
            }
        }
    }

    private void inlineTable(String table) {
        int begin = line;
        pos++;
        int comma = -1;
        for (skipBetween(true); pos < text.length(); skipBetween(true)) {
            char c = text.charAt(pos);
            if (c == '}') {
                if (comma >= 0) {
                    plain[comma] = ' ';
                }
                pos++;
                return;
            }
            if (c == ',') {
                comma = pos++;
            } else {
                comma = -1;
                int before = pos;
                keyValue(table, true);
                pos = Math.max(pos, before + 1);
            }
        }
        unclosed = unclosed == 0 ? begin : unclosed;
    }

    private void array(String path) {
        int begin = line;
        pos++;
        int number = 0;
        for (skipBetween(false); pos < text.length(); skipBetween(false)) {
            char c = text.charAt(pos);
            if (c == ']') {
                pos++;
                return;
            }
            if (c == ',') {
                pos++;
                number++;
            } else {
                int before = pos;
                if (c == '[') {
                    innerLists.put(path + number, line);
                }
                value(path + number);
                pos = Math.max(pos, before + 1);
            }
        }
        unclosed = unclosed == 0 ? begin : unclosed;
    }

    /** The lines of lists that are in a list, by their paths. */
    Map<String, Integer> innerLists() {
        return innerLists;
    }
}
