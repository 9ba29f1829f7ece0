package org.rmqtt.bridge.http;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.rmqtt.expression.Values;

/** Formats one point in InfluxDB's line protocol. What the protocol cannot express causes an {@link IllegalArgumentException}. */
final class LineProtocol {
    private static final String TAGS = "remote.tags.";
    private static final String FIELDS = "remote.fields.";
    private static final String SPECIAL = ", =";

    private LineProtocol() {}

    /** Null results and empty tags are left out. */
    static String line(String measurement, Map<String, Object> results, Instant received) {
        if (measurement.isEmpty() || measurement.startsWith("#")) {
            throw new IllegalArgumentException("the measurement is empty or starts with #");
        }
        StringBuilder line = new StringBuilder(escape("remote.measurement", measurement, ", "));
        StringJoiner fields = new StringJoiner(",");
        new TreeMap<>(results).forEach((key, value) -> {
            if (value != null && key.startsWith(FIELDS)) {
                fields.add(escape(key, key.substring(FIELDS.length()), SPECIAL) + "=" + field(value));
            } else if (value != null
                    && key.startsWith(TAGS)
                    && !Values.text(value).isEmpty()) {
                line.append(',')
                        .append(escape(key, key.substring(TAGS.length()), SPECIAL))
                        .append('=')
                        .append(escape(key, Values.text(value), SPECIAL));
            }
        });
        if (fields.length() == 0) {
            throw new IllegalArgumentException("every field is null or NaN");
        }
        return line + " " + fields + " " + nanos(Objects.requireNonNullElse(results.get("remote.time"), received));
    }

    private static long nanos(Object time) {
        try {
            return Duration.between(Instant.EPOCH, Values.time(time)).toNanos();
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("remote.time: InfluxDB stores only the years 1678 to 2261");
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("remote.time: " + e.getMessage());
        }
    }

    private static String field(Object value) {
        if (value instanceof Double || value instanceof Boolean) {
            return Values.text(value);
        }
        return value instanceof Number
                ? value + "i"
                : '"' + Values.text(value).replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /** Outside of string fields, the protocol has no escape for a line break or a backslash. */
    private static String escape(String key, String text, String special) {
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || (c == '\\' && (i + 1 == text.length() || SPECIAL.indexOf(text.charAt(i + 1)) >= 0))) {
                throw new IllegalArgumentException(
                        key
                                + ": the line protocol cannot carry a control character, or a backslash at the end or before a separator");
            }
            escaped.append(special.indexOf(c) < 0 ? "" : "\\").append(c);
        }
        return escaped.toString();
    }
}
