package org.rmqtt.support.toml;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.support.toml.TomlText.Entry;
import org.rmqtt.support.toml.TomlText.Header;

/** Says what is wrong with a text that is no TOML, and where. Values are left out, since they may be secrets. */
final class TomlFault {
    private static final int MAX_KEY_LENGTH = 80;

    /** What the messages of the library begin with, and what they mean to somebody who writes a file. */
    private static final String[][] MEANINGS = {
        {"Invalid newline in ", "unterminated string: the closing quote is missing"},
        {"Invalid escapement", "invalid escape sequence: write \\\\ for a backslash, or use single quotes"},
        {"Invalid control character", "the string contains a control character"},
        {"Invalid value containing only", "expected a value after ="},
        {"Invalid leading zero", "a number must not have a leading zero"},
        {"Invalid separator", "expected a comma or a closing bracket"},
        {"Invalid entry separator", "expected a comma or a closing brace"},
        {"Invalid trailing comma", "unexpected comma"},
        {"Invalid character", "unexpected character"},
        {"Invalid bare key", "invalid key: expected letters, digits, - and _, separated by dots and followed by ="},
        {"Invalid integer", "invalid value: a string needs quotes; only numbers, true and false are unquoted"},
        {"Invalid floating-point", "invalid value: a string needs quotes; only numbers, true and false are unquoted"},
        {"Invalid number", "invalid value: a string needs quotes; only numbers, true and false are unquoted"},
        {"Invalid sequence", "invalid value: a string needs quotes; only numbers, true and false are unquoted"},
    };

    private static final Pattern TABLE = Pattern.compile("(?m)^\\[[^\\[\\]]+]");

    private TomlFault() {}

    /**
     * The line, the key that stands there, and what is wrong.
     *
     * @param last the offset of the last character that the library has read
     * @param message what the library says
     */
    static String describe(String text, TomlText places, int last, String message) {
        Optional<String> mixed = mixedList(places, line(text, last));
        if (mixed.isPresent()) {
            return mixed.get();
        }
        if (message.contains("twice") || message.contains("duplicate")) {
            return twice(text, places, last);
        }
        if (places.unclosed() > 0) {
            return places.unclosed() + ": unclosed list or table starts here";
        }
        if (message.startsWith("Not enough data") && !places.entries().isEmpty()) {
            Entry unfinished = places.entries().get(places.entries().size() - 1);
            return unfinished.line() + ": " + unfinished.path() + ": unexpected end of file in the value";
        }
        String meaning = "invalid TOML";
        for (String[] each : MEANINGS) {
            if (message.startsWith(each[0])) {
                meaning = each[1];
                break;
            }
        }
        int start = text.lastIndexOf('\n', last - 1) + 1;
        int end = text.indexOf('\n', start);
        String written = text.substring(start, end < 0 ? text.length() : end);
        if (written.matches(".*=\\s*[\u201C\u201D\u201E\u2018\u2019].*")) {
            meaning = "typographic quotes are invalid: use \"";
        }
        int equals = written.indexOf('=');
        String key = equals < 0 || equals > MAX_KEY_LENGTH
                ? ""
                : written.substring(0, equals).strip();
        return line(text, last) + ": " + (key.isEmpty() ? "" : key + ": ") + meaning;
    }

    /** A header {@code [[name]]}, up to a line, whose list is already written in another form. */
    private static Optional<String> mixedList(TomlText places, int lastLine) {
        for (Header header : places.headers()) {
            String list = header.family().replaceFirst("\\.$", "");
            Optional<Entry> earlier = new TableLists(places)
                    .numberedKeys(list).stream()
                            .findFirst()
                            .or(() -> places.find(list))
                            .filter(entry -> entry.line() < header.line());
            if (header.isInList() && header.line() <= lastLine && earlier.isPresent()) {
                String written = "[[" + list.replaceAll("\\.\\d+(?=\\.)", "") + "]]";
                return Optional.of(header.line() + ": " + written + " cannot be mixed with "
                        + earlier.get().path() + " in line " + earlier.get().line()
                        + "; write every table of this list as " + written);
            }
        }
        return Optional.empty();
    }

    private static int line(String text, int offset) {
        return 1 + (int) text.chars().limit(offset).filter(c -> c == '\n').count();
    }

    /** The first key or table that is there already. */
    private static String twice(String text, TomlText places, int last) {
        Map<String, Integer> lines = new HashMap<>();
        for (Entry entry : places.entries()) {
            Integer before = lines.putIfAbsent(entry.path(), entry.line());
            if (before != null) {
                return already(entry.line(), entry.path(), before);
            }
        }
        for (Matcher header = TABLE.matcher(text); header.find(); ) {
            int line = line(text, header.start());
            Integer before = lines.putIfAbsent(header.group(), line);
            if (before != null) {
                return already(line, header.group(), before);
            }
        }
        return line(text, last) + ": duplicate key: it is already defined as a value or a table";
    }

    private static String already(int line, String what, int before) {
        return line + ": " + what + " is already defined in line " + before;
    }
}
