package org.rmqtt.bridge.settings;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.api.config.ValueType;

/**
 * A key of a bridge.
 *
 * @param name its path from the bridge on; those of entries begin with {@code entries.}, families end with {@code .*}
 * @param type what it takes
 * @param absent its value if it is not set; null for none
 * @param isNeeded whether it must be set
 * @param check gets each text, and throws an {@link IllegalArgumentException} that says what is wrong with it
 * @param whyUnused null if it has an effect
 */
public record BridgeKey(
        String name, ValueType type, Object absent, boolean isNeeded, Consumer<String> check, String whyUnused) {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(?i:env):([^}]*)}");

    private static BridgeKey of(String name, ValueType type, Object absent) {
        return new BridgeKey(name, type, absent, false, text -> {}, null);
    }

    static BridgeKey text(String name) {
        return text(name, "");
    }

    static BridgeKey text(String name, String absent) {
        return of(name, new ValueType.Text(), absent);
    }

    static BridgeKey texts(String name) {
        return of(name, new ValueType.Choices(), List.of());
    }

    static BridgeKey flag(String name, Boolean absent) {
        return of(name, new ValueType.Flag(), absent);
    }

    static BridgeKey whole(String name, int least, int most, Integer absent) {
        return of(name, new ValueType.Whole(least, most), absent);
    }

    static BridgeKey duration(String name, String least, String most, String absent) {
        return of(name, new ValueType.Duration(least, most), absent);
    }

    static BridgeKey size(String name, String least, String most, String absent) {
        return of(name, new ValueType.Size(least, most, false), absent);
    }

    /** The first word is the default. */
    static BridgeKey word(String name, String... words) {
        return of(name, new ValueType.OneOf(words), words[0]);
    }

    static BridgeKey unused(String name, String why) {
        return new BridgeKey(name, new ValueType.Text(), null, false, text -> {}, why);
    }

    BridgeKey needed() {
        return new BridgeKey(name, type, absent, true, check, whyUnused);
    }

    BridgeKey checked(Consumer<String> by) {
        return new BridgeKey(name, type, absent, isNeeded, by, whyUnused);
    }

    BridgeKey checked(Predicate<String> test, String must) {
        return checked(text -> {
            if (!test.test(text)) {
                throw new IllegalArgumentException("it must be " + must);
            }
        });
    }

    /** A value as it counts, with variables of the environment put in; null if it is empty. */
    Object convert(Object written) {
        Object value = written instanceof String text
                ? VARIABLE.matcher(text)
                        .replaceAll(found ->
                                Matcher.quoteReplacement(System.getenv().getOrDefault(found.group(1), "")))
                : written;
        if (value.equals("")) {
            return null;
        }
        if ((value instanceof Object[] || value instanceof Collection<?>) && !(type instanceof ValueType.Choices)) {
            throw new IllegalArgumentException("it must be " + type.allowed());
        }
        Object converted =
                type.convert(value instanceof Number && type instanceof ValueType.Choices ? value.toString() : value);
        if (converted instanceof String[] texts) {
            Arrays.stream(texts).forEach(check);
            return texts.length == 0 ? null : List.of(texts);
        }
        check.accept(converted.toString());
        return converted;
    }
}
