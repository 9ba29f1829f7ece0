package org.rmqtt.api.mqtt;

import java.util.Optional;
import java.util.StringJoiner;

/**
 * The rules of topic names and topic filters, MQTT 5.0 section 4.7. UTF-8 well-formedness is the codec's business; these
 * methods look at characters only.
 */
public final class Topics {
    /** The longest topic name or filter in UTF-8 bytes [MQTT5-4.7.3-3]. */
    public static final int MAX_BYTES = 65_535;

    private Topics() {}

    /**
     * Whether a PUBLISH may carry this topic name: at least one character [MQTT5-4.7.3-1], no null character
     * [MQTT5-4.7.3-2], no wildcard [MQTT5-3.3.2-2].
     */
    public static boolean isValidName(String topic) {
        if (topic.isEmpty()) {
            return false;
        }
        for (int i = 0; i < topic.length(); i++) {
            char c = topic.charAt(i);
            if (c == '+' || c == '#' || c == 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether this is a well-formed topic filter, without any prefix such as {@code $share}: {@code #} alone in the last
     * level [MQTT5-4.7.1-1], {@code +} alone in its level [MQTT5-4.7.1-2].
     */
    public static boolean isValidFilter(String filter) {
        int hash = filter.indexOf('#');
        if (filter.isEmpty()
                || filter.indexOf('\0') >= 0
                || (hash >= 0 && (hash != filter.length() - 1 || !standsAlone(filter, hash)))) {
            return false;
        }
        for (int plus = filter.indexOf('+'); plus >= 0; plus = filter.indexOf('+', plus + 1)) {
            if (!standsAlone(filter, plus)) {
                return false;
            }
        }
        return true;
    }

    private static boolean standsAlone(String filter, int i) {
        return (i == 0 || filter.charAt(i - 1) == '/') && (i == filter.length() - 1 || filter.charAt(i + 1) == '/');
    }

    /**
     * Whether a text has a control character or a code point that never has a character, which no string of MQTT should have
     * (section 1.5.4). Many clients close their connection on such a topic.
     */
    public static boolean hasControl(String text) {
        for (int i = 0; i < text.length(); ) {
            int codePoint = text.codePointAt(i);
            if (isControl(codePoint)) {
                return true;
            }
            i += Character.charCount(codePoint);
        }
        return false;
    }

    /** The string with a replacement for each character that {@link #hasControl} finds. */
    public static String replaceControl(String text, char replacement) {
        if (!hasControl(text)) {
            return text;
        }
        StringBuilder replaced = new StringBuilder(text.length());
        text.codePoints().forEach(c -> replaced.appendCodePoint(isControl(c) ? replacement : c));
        return replaced.toString();
    }

    private static boolean isControl(int c) {
        return Character.isISOControl(c) || (c & 0xFFFE) == 0xFFFE || (c >= 0xFDD0 && c <= 0xFDEF);
    }

    /** Whether the filter has a {@code +} or {@code #}. */
    public static boolean hasWildcard(String filter) {
        return filter.indexOf('+') >= 0 || filter.indexOf('#') >= 0;
    }

    /** How many levels a name or filter has; the empty string has one. */
    public static int levels(String topic) {
        int levels = 1;
        for (int i = topic.indexOf('/'); i >= 0; i = topic.indexOf('/', i + 1)) {
            levels++;
        }
        return levels;
    }

    /**
     * Whether a valid filter matches a valid topic name. A filter that begins with a wildcard matches no topic that
     * begins with {@code $} [MQTT5-4.7.2-1]; {@code sport/#} matches {@code sport} too.
     */
    public static boolean matches(String filter, String topic) {
        if (!topic.isEmpty() && topic.charAt(0) == '$') {
            char first = filter.isEmpty() ? 0 : filter.charAt(0);
            if (first == '+' || first == '#') {
                return false;
            }
        }
        return matches(filter, 0, topic, 0);
    }

    /**
     * Whether the rest of a valid filter matches the rest of a valid topic name, level by level; nothing is special about
     * {@code $} here.
     *
     * @param filterStart where a level of the filter begins
     * @param topicStart where a level of the topic name begins
     */
    public static boolean matches(String filter, int filterStart, String topic, int topicStart) {
        int f = filterStart;
        int t = topicStart;
        while (true) {
            int filterEnd = levelEnd(filter, f);
            if (filterEnd - f == 1 && filter.charAt(f) == '#') {
                return true;
            }
            int topicEnd = levelEnd(topic, t);
            boolean any = filterEnd - f == 1 && filter.charAt(f) == '+';
            if (!any && !(filterEnd - f == topicEnd - t && filter.regionMatches(f, topic, t, topicEnd - t))) {
                return false;
            }
            boolean filterDone = filterEnd == filter.length();
            boolean topicDone = topicEnd == topic.length();
            if (topicDone) {
                return filterDone || filter.startsWith("/#", filterEnd) && filter.length() == filterEnd + 2;
            }
            if (filterDone) {
                return false;
            }
            f = filterEnd + 1;
            t = topicEnd + 1;
        }
    }

    /** Whether a valid filter matches every topic name that another one matches. */
    public static boolean covers(String wide, String narrow) {
        if (hidesDollar(wide, narrow)) {
            return false;
        }
        // no topic is the empty text, so there is a further level
        String inner = narrow.equals("#") || narrow.equals("/#") ? narrow.replace("#", "+/#") : narrow;
        int n = 0;
        for (int w = 0; w <= wide.length(); w = levelEnd(wide, w) + 1, n = levelEnd(inner, n) + 1) {
            if (wide.startsWith("#", w)) {
                return true;
            }
            if (n > inner.length()
                    || inner.startsWith("#", n)
                    || !wide.startsWith("+", w) && !isSameLevel(wide, w, inner, n)) {
                return false;
            }
        }
        return n > inner.length();
    }

    /** The filter for those topic names that both of two valid filters match; nothing if there is none. */
    public static Optional<String> common(String one, String other) {
        if (hidesDollar(one, other) || hidesDollar(other, one)) {
            return Optional.empty();
        }
        StringJoiner both = new StringJoiner("/");
        for (int a = 0, b = 0;
                a <= one.length() || b <= other.length();
                a = levelEnd(one, a) + 1, b = levelEnd(other, b) + 1) {
            boolean isAtAnEnd = a > one.length() || b > other.length();
            if (one.startsWith("#", a) || other.startsWith("#", b)) {
                if (!isAtAnEnd) {
                    both.add(one.startsWith("#", a) ? other.substring(b) : one.substring(a));
                }
                break;
            }
            boolean isAny = one.startsWith("+", a);
            if (isAtAnEnd || !isAny && !other.startsWith("+", b) && !isSameLevel(one, a, other, b)) {
                return Optional.empty();
            }
            both.add(isAny ? other.substring(b, levelEnd(other, b)) : one.substring(a, levelEnd(one, a)));
        }
        return both.length() == 0 ? Optional.empty() : Optional.of(both.toString());
    }

    private static boolean isSameLevel(String one, int start, String other, int otherStart) {
        int length = levelEnd(one, start) - start;
        return length == levelEnd(other, otherStart) - otherStart
                && one.regionMatches(start, other, otherStart, length);
    }

    private static boolean hidesDollar(String filter, String other) {
        return other.startsWith("$") && (filter.startsWith("+") || filter.startsWith("#"));
    }

    private static int levelEnd(String s, int from) {
        int end = s.indexOf('/', from);
        return end < 0 ? s.length() : end;
    }
}
