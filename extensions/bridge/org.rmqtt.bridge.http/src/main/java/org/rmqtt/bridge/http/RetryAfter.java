package org.rmqtt.bridge.http;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;

/** Reads the header {@code Retry-After} (RFC 9110, section 10.2.3). */
final class RetryAfter {
    private static final long MAX_SECONDS = 3600;

    private RetryAfter() {}

    /** At most an hour; zero for an invalid value. */
    static Duration of(String header, Instant now) {
        try {
            long seconds = header.matches("\\d{1,18}")
                    ? Long.parseLong(header)
                    : ZonedDateTime.parse(header, DateTimeFormatter.RFC_1123_DATE_TIME)
                                    .toEpochSecond()
                            - now.getEpochSecond();
            return Duration.ofSeconds(Math.max(0, Math.min(MAX_SECONDS, seconds)));
        } catch (DateTimeParseException e) {
            return Duration.ZERO;
        }
    }
}
