package org.rmqtt.expression;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * The results of expressions: null, {@link Boolean}, a finite {@link Double}, another {@link Number} for an integer, {@link String},
 * {@code byte[]}, {@link Instant}, or {@link Json} for a list or a map. NaN, the infinities and an absent optional are null.
 */
public final class Values {
    private static final int MAX_JSON_LENGTH = 16 << 20;

    /**
     * A list or a map.
     *
     * @param text its JSON
     */
    public record Json(String text) {}

    private Values() {}

    static Object of(Object result) {
        if (result instanceof Optional<?> optional) {
            return of(optional.orElse(null));
        }
        if (result == null
                || result instanceof NullValue
                || (result instanceof Double number && !Double.isFinite(number))) {
            return null;
        }
        if (result instanceof CelByteString bytes) {
            return bytes.toByteArray();
        }
        if (result instanceof Collection<?> || result instanceof Map<?, ?>) {
            return new Json(json(result));
        }
        return result instanceof Number
                        || result instanceof Boolean
                        || result instanceof Instant
                        || result instanceof Json
                        || result instanceof byte[]
                ? result
                : result.toString();
    }

    /** A result that is not null, as a string. A whole number has no fraction, and bytes are in Base64. */
    public static String text(Object value) {
        if (value instanceof Double number) {
            return Numbers.text(number);
        }
        if (value instanceof byte[] bytes) {
            return Base64.getEncoder().encodeToString(bytes);
        }
        return value instanceof Json json ? json.text : value.toString();
    }

    /** A result, or a list or map of results, as JSON. */
    public static String json(Object value) {
        StringBuilder out = new StringBuilder();
        write(value, out);
        return out.toString();
    }

    private static void write(Object value, StringBuilder out) {
        String separator = "";
        if (value instanceof Map<?, ?> map) {
            out.append('{');
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                write(text(entry.getKey()), out.append(separator));
                write(entry.getValue(), out.append(':'));
                separator = ",";
            }
            out.append('}');
        } else if (value instanceof Collection<?> list) {
            out.append('[');
            for (Object item : list) {
                write(item, out.append(separator));
                separator = ",";
            }
            out.append(']');
        } else {
            writeScalar(of(value), out);
        }
        if (out.length() > MAX_JSON_LENGTH) {
            throw new IllegalArgumentException("the result is larger than 16 MB");
        }
    }

    private static void writeScalar(Object value, StringBuilder out) {
        if (value instanceof String || value instanceof byte[] || value instanceof Instant) {
            JsonStringEncoder.getInstance().quoteAsString(text(value), out.append('"'));
            out.append('"');
        } else if (value instanceof Double number) {
            out.append(Numbers.verbatim(number));
        } else {
            out.append(value == null ? "null" : text(value));
        }
    }

    /** The text of valid UTF-8. */
    public static Optional<String> decode(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        return text.indexOf('\uFFFD') < 0 || Arrays.equals(bytes, text.getBytes(UTF_8))
                ? Optional.of(text)
                : Optional.empty();
    }

    /**
     * Reads Unix time in any unit, or ISO 8601 with an offset.
     *
     * @throws IllegalArgumentException if it is neither
     */
    public static Instant time(Object value) {
        return TimeParser.instant(value, null, Instant.EPOCH);
    }

    /** About the length of a result as text. */
    public static int length(Object value) {
        if (value instanceof String text) {
            return text.length();
        }
        if (value instanceof Json json) {
            return json.text.length();
        }
        return value instanceof byte[] bytes ? bytes.length : Long.BYTES;
    }
}
