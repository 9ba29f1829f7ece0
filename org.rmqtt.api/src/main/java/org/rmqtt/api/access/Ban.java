package org.rmqtt.api.access;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.security.Network;
import org.rmqtt.api.time.BrokerTime;

/**
 * Who is kept out, and until when.
 *
 * @param kind what the value is
 * @param value a client id, a user name, or an address or network
 * @param untilMillis its end in {@link BrokerTime}, or {@link #FOR_EVER}
 * @param reason for operators; clients are not told
 */
public record Ban(Kind kind, String value, long untilMillis, String reason) {
    /** It ends when somebody lifts it. */
    public static final long FOR_EVER = Long.MAX_VALUE;

    /** The most characters of value and reason. */
    public static final int MAX_CHARS = 1024;

    private static final Duration LONGEST = Duration.ofDays(36_500);

    /** What clients are known by. */
    public enum Kind {
        /** The Client Identifier. */
        CLIENTID,
        /** The user name. */
        USERNAME,
        /** An address or a network. */
        IPADDR;

        /** The kind of a {@linkplain #word word}; an {@link IllegalArgumentException} names those that there are. */
        public static Kind of(String word) {
            return Arrays.stream(values())
                    .filter(kind -> kind.name().equalsIgnoreCase(word))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "invalid ban type '" + word + "'; expected clientid, username or ipaddr"));
        }

        /** As operators write it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A network gets its usual spelling; an {@link IllegalArgumentException} says what cannot be. */
    public Ban {
        if (value.isEmpty() || value.length() > MAX_CHARS || reason.length() > MAX_CHARS) {
            throw new IllegalArgumentException(
                    "a ban requires a value; the value and the reason are limited to " + MAX_CHARS + " characters");
        }
        value = kind == Kind.IPADDR ? Network.parse(value).toString() : value;
    }

    /** A ban from now on, as operators write it: for a duration such as {@code 1h}, or {@code forever}. */
    public static Ban of(String kind, String value, String duration, String reason) {
        if (duration.equals("forever")) {
            return new Ban(Kind.of(kind), value, FOR_EVER, reason);
        }
        Duration time = ConfigValues.parseDuration(duration);
        if (time.isZero() || time.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(
                    "the ban duration must be from 1ms to " + LONGEST.toDays() + "d, or forever");
        }
        return new Ban(Kind.of(kind), value, BrokerTime.millis() + time.toMillis(), reason);
    }

    /** Its end in words. */
    public String end() {
        return untilMillis == FOR_EVER
                ? "forever"
                : "until " + Instant.ofEpochSecond(BrokerTime.toSystem(untilMillis) / 1000);
    }
}
