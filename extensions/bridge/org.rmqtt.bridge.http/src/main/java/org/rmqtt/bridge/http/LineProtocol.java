package org.rmqtt.bridge.http;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.bridge.Mapping;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.settings.Placeholders;
import org.rmqtt.expression.TimeParser;
import org.rmqtt.expression.Values;

/** Formats the points of one entry in InfluxDB's line protocol. What the protocol cannot express causes an {@link IllegalArgumentException}. */
final class LineProtocol {
    private static final String TAGS = "remote.tags.";
    private static final String FIELDS = "remote.fields.";
    private static final String SPECIAL = ", =";
    private static final int NANOS_PER_MILLI = 1_000_000;

    private final Placeholders measurements;
    private final boolean hasItems;
    private final ZoneId zone;

    LineProtocol(Table entry) {
        measurements = new Placeholders(entry.text("remote.measurement"));
        hasItems = entry.has(Mapping.FOR_EACH);
        zone = TimeParser.zone(entry.text(Mapping.TIME_ZONE));
    }

    /**
     * The points of a message, one in each line. A point replaces one of the same series and time, so the message's number and the item's
     * index supply the digits of the default time below a millisecond.
     */
    String lines(Parcel parcel) {
        List<Map<String, Object>> points = parcel.rows();
        String measurement = measurements.fill(parcel::value);
        long nanosPerMessage = !hasItems ? 1 : points.size() <= 1000 ? 1000 : 10_000;
        Instant received = BrokerTime.toInstant(parcel.message().createdMillis())
                .plusNanos(
                        Math.floorMod(parcel.message().number(), NANOS_PER_MILLI / nanosPerMessage) * nanosPerMessage);
        if (!hasItems) {
            return line(measurement, points.get(0), received);
        }
        StringJoiner lines = new StringJoiner("\n");
        Map<String, String> types = new HashMap<>();
        for (int i = 0; i < points.size(); i++) {
            try {
                checkTypes(points.get(i), types);
                lines.add(line(measurement, points.get(i), received.plusNanos(i)));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("item " + i + ": " + e.getMessage());
            }
            Mapping.checkRowsLength(lines.length());
        }
        return lines.toString();
    }

    /** InfluxDB has no transactions: it would store the points of one type, and reject the others. */
    private static void checkTypes(Map<String, Object> point, Map<String, String> types) {
        point.forEach((key, value) -> {
            if (value != null && key.startsWith(FIELDS)) {
                String type = type(value);
                String first = types.computeIfAbsent(key, absent -> type);
                if (!first.equals(type)) {
                    throw new IllegalArgumentException(
                            key + ": field type conflict: " + type + ", but " + first + " in an earlier item");
                }
            }
        });
    }

    private static String type(Object value) {
        if (value instanceof Number) {
            return value instanceof Double ? "float" : "integer";
        }
        return value instanceof Boolean ? "boolean" : "string";
    }

    /** Null results and empty tags are left out. */
    private String line(String measurement, Map<String, Object> results, Instant received) {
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
        return line + " " + fields + " "
                + nanos(Objects.requireNonNullElse(results.get("remote.time"), received), received);
    }

    private long nanos(Object time, Instant received) {
        try {
            return Duration.between(Instant.EPOCH, TimeParser.instant(time, zone, received))
                    .toNanos();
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
