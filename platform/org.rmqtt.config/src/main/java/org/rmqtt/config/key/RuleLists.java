package org.rmqtt.config.key;

import com.electronwill.nightconfig.core.io.ParsingException;
import com.electronwill.nightconfig.toml.TomlParser;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.support.toml.TomlLiteral;

/** Converts a {@link MoreKeys.RuleList}. A file has a list of TOML values; Config Admin has each as a string in TOML syntax. */
public final class RuleLists {
    private RuleLists() {}

    /** The rules of a file, of a form, or of one text that has the whole list; an {@link IllegalArgumentException} if it is no list. */
    public static String[] texts(MoreKeys.RuleList key, Object value) {
        Object list =
                value instanceof String text ? read(text) : value instanceof Object[] array ? List.of(array) : value;
        if (!(list instanceof List<?> rules)) {
            throw new IllegalArgumentException(key.name() + " must be " + key.expected());
        }
        return rules.stream()
                .map(rule -> rule instanceof String text ? text : TomlLiteral.of(rule))
                .toArray(String[]::new);
    }

    /** The rules as a file has them. One that is not a TOML array or table stays a string. */
    public static List<Object> forFile(MoreKeys.RuleList key, Object value) {
        return Arrays.stream(texts(key, value))
                .map(rule -> Objects.requireNonNullElse(rule.matches("(?s)\\s*[\\[{].*") ? read(rule) : null, rule))
                .toList();
    }

    /** Null if it is not exactly one TOML value. */
    private static Object read(String toml) {
        try {
            var parsed = new TomlParser().parse("value = " + toml + "\n");
            return parsed.size() == 1 ? parsed.get("value") : null;
        } catch (ParsingException e) {
            return null;
        }
    }
}
