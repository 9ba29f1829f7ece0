package org.rmqtt.expression;

import com.google.common.collect.MapMaker;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Converts doubles from and to text without changing what a device sent. */
final class Numbers {
    static final long MAX_EXACT_INTEGER = 1L << 53;

    /** How C, C++ and Arduino print what is not a finite number. */
    static final Pattern NON_FINITE = Pattern.compile("(?i)[+-]?(nan(\\(\\w{0,16}\\))?|inf(inity)?|ovf)");

    /** A double holds any decimal number of this many digits. */
    private static final int SAFE_DIGITS = 15;

    private static final double MIN_PLAIN = 1e-6;
    private static final double MAX_PLAIN = 1e21;

    /**
     * The digits of the parsed numbers that a double rounds, by the identity of their {@link Double}. CEL computes only with that final
     * class, and passes a value on in the same box until it computes a new one. An entry lives as long as its parsed payload.
     */
    private static final Map<Object, String> DIGITS = new MapMaker().weakKeys().makeMap();

    /** The same for decimals that {@link #text} would shorten, such as 5.0 and 21.50. */
    private static final Map<Object, String> SPELLINGS =
            new MapMaker().weakKeys().makeMap();

    private static final Pattern JSON_DECIMAL = Pattern.compile("-?(0|[1-9]\\d*)\\.\\d+");

    private Numbers() {}

    /** Boxes the value of a JSON number, so that {@link #text} returns all of its digits. */
    static Object box(double value, String source) {
        Object box = value;
        if (source.length() > SAFE_DIGITS && value != 0 && Double.isFinite(value)) {
            BigDecimal exact = new BigDecimal(source);
            if (exact.compareTo(BigDecimal.valueOf(value)) != 0
                    || (exact.scale() == 0 && Math.abs(value) >= MAX_PLAIN)) {
                DIGITS.put(box, exact.toString());
            }
        }
        if ((source.endsWith("0") || Math.abs(value) < MIN_PLAIN || Math.abs(value) >= MAX_PLAIN)
                && source.indexOf('.') > 0
                && JSON_DECIMAL.matcher(source).matches()) {
            SPELLINGS.put(box, source);
        }
        return box;
    }

    /** How a number was written in the payload, unless its double is formatted the same way. */
    static Optional<String> spelling(Object number) {
        return Optional.ofNullable(SPELLINGS.get(number)).or(() -> digits(number));
    }

    /** Like {@link #text}, with the trailing zeros that the device sent. */
    static String verbatim(Double number) {
        return spelling(number).orElseGet(() -> format(number));
    }

    /** The digits that a number had in the payload, if its double has fewer. */
    static Optional<String> digits(Object number) {
        return Optional.ofNullable(DIGITS.get(number));
    }

    /** A whole number has no fraction. As in JavaScript, only a number below 10^-6 or from 10^21 has an exponent. */
    static String text(Double number) {
        return digits(number).orElseGet(() -> format(number));
    }

    private static String format(double value) {
        double magnitude = Math.abs(value);
        if (value == Math.rint(value) && magnitude <= (double) MAX_EXACT_INTEGER) {
            return Long.toString((long) value);
        }
        String text = Double.toString(value);
        return text.indexOf('E') >= 0 && magnitude >= MIN_PLAIN && magnitude < MAX_PLAIN
                ? new BigDecimal(text).stripTrailingZeros().toPlainString()
                : text;
    }

    /** Java's and JSON's spelling of a match of {@link #NON_FINITE}. */
    static String nonFinite(String word) {
        if (!word.toLowerCase(Locale.ROOT).contains("inf")) {
            return "NaN";
        }
        return word.startsWith("-") ? "-Infinity" : "Infinity";
    }

    static double remainder(Number dividend, Number divisor) {
        double by = divisor.doubleValue();
        if (by != 0
                && Double.isFinite(by)
                && by == Math.rint(by)
                && (dividend instanceof Long || digits(dividend).isPresent())) {
            return new BigDecimal(Values.text(dividend))
                    .remainder(new BigDecimal(Values.text(divisor)))
                    .doubleValue();
        }
        return dividend.doubleValue() % by;
    }

    static double parse(String text) {
        String word = text.strip();
        return Double.parseDouble(NON_FINITE.matcher(word).matches() ? nonFinite(word) : word);
    }
}
