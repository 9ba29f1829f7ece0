package org.rmqtt.support.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.support.toml.TomlText;

/** Finds and replaces the single-line strings of a TOML text. It needs no parser, so a file with a syntax error can be backed up too. */
final class TomlStrings {
    private static final Pattern STRING = Pattern.compile("\"(?:[^\"\\\\\\n]++|\\\\.)*+\"|'[^'\\n]*+'");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|(.))");

    /** A string with its key, and the offsets of its literal. */
    record Found(String key, String value, int start, int end) {}

    private TomlStrings() {}

    /** In the order of the text. The elements of a list have the key of the list. */
    static List<Found> of(String text) {
        List<Found> found = new ArrayList<>();
        List<TomlText.Entry> entries = TomlText.of(text).entries();
        for (int i = 0; i < entries.size(); i++) {
            TomlText.Entry entry = entries.get(i);
            boolean containsTables =
                    i + 1 < entries.size() && entries.get(i + 1).valueStart() < entry.valueEnd();
            Matcher literal = STRING.matcher(text).region(entry.valueStart(), entry.valueEnd());
            while (!containsTables && literal.find()) {
                found.add(new Found(entry.path(), decode(literal.group()), literal.start(), literal.end()));
            }
        }
        return found;
    }

    /** The value of a literal, if that is a string. */
    static Optional<String> parse(String literal) {
        return Optional.of(literal.strip())
                .filter(text -> STRING.matcher(text).matches())
                .map(TomlStrings::decode);
    }

    /** The text with other strings; every other character stays as it is. */
    static String replace(String text, UnaryOperator<String> replacement) {
        StringBuilder result = new StringBuilder();
        int copied = 0;
        for (Found string : of(text)) {
            String value = replacement.apply(string.value());
            if (!value.equals(string.value())) {
                result.append(text, copied, string.start()).append(quote(value));
                copied = string.end();
            }
        }
        return result.append(text, copied, text.length()).toString();
    }

    static String quote(String path) {
        return '"' + path.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }

    private static String decode(String literal) {
        String content = literal.substring(1, literal.length() - 1);
        if (literal.startsWith("'")) {
            return content;
        }
        return ESCAPE.matcher(content)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        escape.group(1) != null
                                ? Character.toString(Integer.parseInt(escape.group(1), 16))
                                : escape.group(2).matches("[\"\\\\]") ? escape.group(2) : escape.group()));
    }
}
