package org.rmqtt.api.config;

import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads numbers, durations and sizes as RMQTT's configuration files have them. Letters may be of any case, and digits may be
 * grouped as in {@code 300_000}. Thread-safe.
 */
public final class ConfigValues {
    private static final Pattern PART = Pattern.compile("(\\d{1,18})(?!\\d)\\s*([a-z]*)\\s*");
    private static final BigDecimal LARGEST = BigDecimal.valueOf(Long.MAX_VALUE);
    private static final Duration SHORTEST_PERIOD = Duration.ofMillis(1);
    private static final Duration LONGEST_PERIOD = Duration.ofDays(1);

    private ConfigValues() {}

    /**
     * A duration: numbers with a unit, one after the other, such as {@code 30s} or {@code 1h30m}. Units are {@code ms},
     * {@code s}, {@code m} (minutes), {@code h}, {@code d}, {@code w} and {@code f} (14 days), or longer: {@code sec},
     * {@code min}, {@code hours}. Only {@code 0} needs none.
     *
     * @throws IllegalArgumentException if the text is none or too long for a {@link Duration}; the message quotes it
     */
    public static Duration parseDuration(String text) {
        String value = plain(text);
        if (value.matches("0+")) {
            return Duration.ZERO;
        }
        Matcher part = PART.matcher(value);
        Duration sum = Duration.ZERO;
        int end = 0;
        try {
            while (end < value.length() && part.find(end) && part.start() == end) {
                Duration unit = duration(part.group(2));
                if (unit == null) {
                    break;
                }
                sum = sum.plus(unit.multipliedBy(Long.parseLong(part.group(1))));
                end = part.end();
            }
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("'" + text + "' is too long for a duration", e);
        }
        if (value.isEmpty() || end < value.length()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a valid duration; expected a number with ms, s, m, h, d or w, such as 30s");
        }
        return sum;
    }

    /**
     * A size in bytes: numbers, alone or with {@code B}, {@code K}, {@code KB}, {@code M}, {@code MB}, {@code G} or {@code
     * GB}, which are powers of 1024, one after the other, such as {@code 1M512K}.
     *
     * @throws IllegalArgumentException if the text is none or too large for a long; the message quotes it
     */
    public static long parseSize(String text) {
        String value = plain(text);
        Matcher part = PART.matcher(value);
        long sum = 0;
        int end = 0;
        try {
            while (end < value.length() && part.find(end) && part.start() == end) {
                long factor = factor(part.group(2));
                if (factor == 0) {
                    break;
                }
                sum = Math.addExact(sum, Math.multiplyExact(Long.parseLong(part.group(1)), factor));
                end = part.end();
            }
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("'" + text + "' is too large for a size", e);
        }
        if (value.isEmpty() || end < value.length()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a valid size; expected a number of bytes, or a number with KB, MB or GB,"
                            + " such as 1MB");
        }
        return sum;
    }

    /**
     * A whole number, which may be written with a point or an exponent: {@code 1000}, {@code 1e6}, {@code 16.0}. One that is
     * too large for a long is the largest long.
     *
     * @throws IllegalArgumentException if the text is none; the message quotes it
     */
    public static long parseWhole(String text) {
        try {
            BigDecimal number = new BigDecimal(plain(text));
            if (number.signum() == 0) {
                return 0;
            }
            if (number.stripTrailingZeros().scale() <= 0) {
                return number.compareTo(LARGEST) >= 0 ? Long.MAX_VALUE : number.longValueExact();
            }
        } catch (ArithmeticException | NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' is not an integer", e);
        }
        throw new IllegalArgumentException("'" + text + "' is not an integer");
    }

    /**
     * So many in a period of 1 ms to 1 day, such as {@code 1000,1s}.
     *
     * @throws IllegalArgumentException if the text is none; the message quotes it
     */
    public static Rate parseRate(String text) {
        String[] parts = text.split(",", -1);
        if (parts.length == 2) {
            long count = parseWhole(parts[0]);
            Duration period = parseDuration(parts[1]);
            if (count >= 0 && period.compareTo(SHORTEST_PERIOD) >= 0 && period.compareTo(LONGEST_PERIOD) <= 0) {
                return new Rate((int) Math.min(count, Integer.MAX_VALUE), period);
            }
        }
        throw new IllegalArgumentException(
                "'" + text + "' is not a valid rate; expected a number and a period, such as 1000,1s");
    }

    /**
     * So many in a period.
     *
     * @param count how many; {@link Integer#MAX_VALUE} for as many as there are
     * @param period the period
     */
    public record Rate(int count, Duration period) {}

    private static String plain(String text) {
        return text.strip().replaceAll("(?<=\\d)_(?=\\d)", "").toLowerCase(Locale.ROOT);
    }

    private static Duration duration(String unit) {
        return switch (unit) {
            case "ms", "msec", "msecs", "millis", "millisecond", "milliseconds" -> Duration.ofMillis(1);
            case "s", "sec", "secs", "second", "seconds" -> Duration.ofSeconds(1);
            case "m", "min", "mins", "minute", "minutes" -> Duration.ofMinutes(1);
            case "h", "hr", "hrs", "hour", "hours" -> Duration.ofHours(1);
            case "d", "day", "days" -> Duration.ofDays(1);
            case "w", "week", "weeks" -> Duration.ofDays(7);
            case "f", "fortnight", "fortnights" -> Duration.ofDays(14);
            default -> null;
        };
    }

    /** 0 for no unit that is known. */
    private static long factor(String unit) {
        return switch (unit) {
            case "", "b", "byte", "bytes" -> 1;
            case "k", "kb", "kib" -> 1L << 10;
            case "m", "mb", "mib" -> 1L << 20;
            case "g", "gb", "gib" -> 1L << 30;
            default -> 0;
        };
    }

    /** Whether a host, with or without a port, is written as a loopback address. No name is looked up. */
    public static boolean isLoopback(String address) {
        return address.matches("(localhost|127\\.[\\d.]+|\\[?::1]?)(:\\d+)?");
    }

    /** Whether the host of {@code host:port} resolves to a loopback address on this machine. Blocks while a name is looked up. */
    public static boolean resolvesToLoopback(String address) {
        int colon = address.lastIndexOf(':');
        try {
            return colon > 0
                    && InetAddress.getByName(address.substring(0, colon)).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /**
     * The path of a {@code file:} URL. It is relative if the URL has two slashes, as in {@code file://logs/hook.log}.
     *
     * @throws IllegalArgumentException if the URL is invalid
     */
    public static Path filePath(String url) {
        URI uri = URI.create(url.replaceFirst("(?i)^file://localhost/", "file:///"));
        return uri.getAuthority() == null || uri.getQuery() != null || uri.getFragment() != null
                ? Path.of(uri)
                : Path.of(uri.getAuthority() + uri.getPath());
    }
}
