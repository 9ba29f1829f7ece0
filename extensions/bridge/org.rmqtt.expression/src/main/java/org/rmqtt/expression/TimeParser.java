package org.rmqtt.expression;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jetbrains.annotations.Nullable;

/** Reads times as devices send them: Unix time in any unit, and ISO 8601 with or without separators and an offset. */
public final class TimeParser {
    private static final int MAX_LENGTH = 64;
    private static final String FRACTION_AND_OFFSET =
            "(?:[.,](\\d{1,9})\\d*)?)?)? ?(Z|UTC|[+-]\\d\\d(?::?\\d\\d){0,2})?";
    private static final Pattern EXTENDED = Pattern.compile(
            "(\\d{4})-(\\d\\d)-(\\d\\d)(?:[T ](\\d\\d):(\\d\\d)(?::(\\d\\d)" + FRACTION_AND_OFFSET,
            Pattern.CASE_INSENSITIVE);
    private static final Pattern BASIC = Pattern.compile(
            "(\\d{4})(\\d\\d)(\\d\\d)(?:[T ](\\d\\d)(\\d\\d)(?:(\\d\\d)" + FRACTION_AND_OFFSET,
            Pattern.CASE_INSENSITIVE);

    /** 8, 12, 14 or 17 digits. As Unix time, these would be before 1977 or after 2500. */
    private static final Pattern DIGITS = Pattern.compile(
            "((?:19|20)\\d\\d)(\\d\\d)(\\d\\d)(?:(\\d\\d)(\\d\\d)(?:(\\d\\d)(?:\\.?((?<=\\.)\\d{1,9}|\\d{3}))?)?)?(Z|[+-]\\d{4})?");

    private static final Pattern UNIX = Pattern.compile("\\d{1,19}(\\.\\d{1,17})?([eE]\\+?\\d{1,2})?");

    /** As seconds, this is the year 5138; as milliseconds, 1973. */
    private static final BigDecimal NEXT_UNIT = BigDecimal.TEN.pow(11);

    /** The year 2286. A later Unix time is more likely some other number. */
    private static final BigDecimal MAX_SECONDS = BigDecimal.TEN.pow(10);

    /**
     * A time as it was written.
     *
     * @param local its date and time of day
     * @param offset null for a local time
     */
    public record Time(LocalDateTime local, @Nullable ZoneOffset offset) {
        /**
         * The instant. In the hour that occurs twice when daylight saving time ends, it is the one nearer to the message's receipt.
         *
         * @throws IllegalArgumentException if there is neither an offset nor a zone
         */
        public Instant toInstant(@Nullable ZoneId zone, Instant received) {
            if (offset != null) {
                return local.toInstant(offset);
            }
            if (zone == null) {
                throw new IllegalArgumentException(
                        "the time has no offset; name its zone, as in time(value, 'Europe/Berlin')");
            }
            ZonedDateTime zoned = local.atZone(zone);
            Instant earlier = zoned.withEarlierOffsetAtOverlap().toInstant();
            Instant later = zoned.withLaterOffsetAtOverlap().toInstant();
            return received.isAfter(
                            earlier.plus(Duration.between(earlier, later).dividedBy(2)))
                    ? later
                    : earlier;
        }
    }

    private TimeParser() {}

    /** Reads an instant, a string or a number; empty if it is not a time. */
    public static Optional<Time> parse(Object value) {
        if (value instanceof Instant instant) {
            return Optional.of(utc(instant));
        }
        String text = value instanceof String || value instanceof Number
                ? Values.text(value).strip()
                : "";
        if (text.length() > MAX_LENGTH) {
            return Optional.empty();
        }
        return calendar(EXTENDED, text)
                .or(() -> calendar(DIGITS, text))
                .or(() -> unix(text))
                .or(() -> calendar(BASIC, text));
    }

    /**
     * The instant of a value.
     *
     * @param zone that of a time without an offset
     * @throws IllegalArgumentException if it is not a time, or if it lacks both an offset and a zone
     */
    public static Instant instant(Object value, @Nullable ZoneId zone, Instant received) {
        return parse(value)
                .orElseThrow(() -> new IllegalArgumentException("expected Unix time or ISO 8601"))
                .toInstant(zone, received);
    }

    /** The zone with a name or an offset; null for an empty string. */
    public static @Nullable ZoneId zone(String name) {
        try {
            return name.isEmpty() ? null : ZoneId.of(name);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "unknown time zone; expected a name such as Europe/Berlin, or an offset such as +01:00");
        }
    }

    private static Optional<Time> calendar(Pattern format, String text) {
        Matcher parts = format.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            String fraction = parts.group(7);
            LocalDateTime local = LocalDateTime.of(
                    number(parts, 1),
                    number(parts, 2),
                    number(parts, 3),
                    number(parts, 4),
                    number(parts, 5),
                    number(parts, 6),
                    fraction == null ? 0 : Integer.parseInt(fraction + "0".repeat(9 - fraction.length())));
            return Optional.of(new Time(local, offset(parts.group(8))));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static int number(Matcher parts, int group) {
        String digits = parts.group(group);
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    private static @Nullable ZoneOffset offset(@Nullable String text) {
        if (text == null) {
            return null;
        }
        return Character.isLetter(text.charAt(0)) ? ZoneOffset.UTC : ZoneOffset.of(text);
    }

    /** The magnitude tells seconds, milliseconds, microseconds and nanoseconds apart. */
    private static Optional<Time> unix(String text) {
        if (!UNIX.matcher(text).matches()) {
            return Optional.empty();
        }
        BigDecimal seconds = new BigDecimal(text);
        for (int i = 0; i < 3 && seconds.compareTo(NEXT_UNIT) >= 0; i++) {
            seconds = seconds.movePointLeft(3);
        }
        if (seconds.compareTo(MAX_SECONDS) >= 0) {
            return Optional.empty();
        }
        long nanos = seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue();
        return Optional.of(utc(Instant.ofEpochSecond(seconds.longValue(), nanos)));
    }

    private static Time utc(Instant instant) {
        return new Time(LocalDateTime.ofInstant(instant, ZoneOffset.UTC), ZoneOffset.UTC);
    }
}
