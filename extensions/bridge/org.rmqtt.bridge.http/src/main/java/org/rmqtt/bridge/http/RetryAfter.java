package org.rmqtt.bridge.http;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.util.Locale;

/** Reads the header {@code Retry-After} (RFC 9110, section 10.2.3). */
final class RetryAfter {
    private static final long MAX_SECONDS = 3600;

    private RetryAfter() {}

    /** At most an hour; zero for an invalid value. */
    static Duration of(String header, Instant now) {
        long seconds = header.matches("\\d+")
                ? (long) Double.parseDouble(header)
                : date(header, now).getEpochSecond() - now.getEpochSecond();
        return Duration.ofSeconds(Math.max(0, Math.min(MAX_SECONDS, seconds)));
    }

    /** A date in one of the three formats of section 5.6.7, or else the present time. */
    private static Instant date(String header, Instant now) {
        DateTimeFormatter format;
        if (!header.contains(",")) {
            format = DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss uuuu", Locale.US)
                    .withZone(ZoneOffset.UTC);
        } else if (header.contains("day,")) {
            format = new DateTimeFormatterBuilder()
                    .appendPattern("EEEE, dd-MMM-")
                    .appendValueReduced(
                            ChronoField.YEAR, 2, 2, now.atZone(ZoneOffset.UTC).getYear() - 49)
                    .appendPattern(" HH:mm:ss 'GMT'")
                    .toFormatter(Locale.US)
                    .withZone(ZoneOffset.UTC);
        } else {
            format = DateTimeFormatter.RFC_1123_DATE_TIME;
        }
        try {
            return ZonedDateTime.parse(header, format).toInstant();
        } catch (DateTimeParseException e) {
            return now;
        }
    }
}
