package org.rmqtt.expression;

/**
 * Substring search in linear time, by Knuth, Morris and Pratt. That of the JDK and of CEL takes the product of both lengths, and a payload
 * can supply both. Indexes count code points, as in CEL.
 */
final class TextSearch {
    private final String pattern;

    /** For each prefix of the pattern, the length of its longest proper prefix that is also its suffix. */
    private final int[] borders;

    private TextSearch(String pattern) {
        this.pattern = pattern;
        borders = new int[pattern.length()];
        for (int i = 1; i < borders.length; i++) {
            borders[i] = advance(borders[i - 1], pattern.charAt(i));
        }
    }

    /** How much of the pattern is matched after one more character. */
    private int advance(int matched, char next) {
        int length = matched;
        while (length > 0 && (length == borders.length || pattern.charAt(length) != next)) {
            length = borders[length - 1];
        }
        return pattern.charAt(length) == next ? length + 1 : 0;
    }

    /** The first or the last start of a match that lies within a range of chars; -1 if there is none. */
    private int find(String text, int from, int to, boolean isFirst) {
        int found = -1;
        int matched = 0;
        for (int i = from; i < to && !(isFirst && found >= 0); i++) {
            matched = advance(matched, text.charAt(i));
            found = matched == borders.length ? i + 1 - matched : found;
        }
        return found;
    }

    static boolean contains(String text, String pattern) {
        return pattern.isEmpty() || new TextSearch(pattern).find(text, 0, text.length(), true) >= 0;
    }

    /** The occurrences that do not overlap. */
    static long count(String text, String pattern) {
        if (pattern.isEmpty()) {
            return text.length() + 1L;
        }
        TextSearch search = new TextSearch(pattern);
        long count = 0;
        int at = search.find(text, 0, text.length(), true);
        while (at >= 0) {
            count++;
            at = search.find(text, at + pattern.length(), text.length(), true);
        }
        return count;
    }

    static long indexOf(String text, String pattern, long offset) {
        if (pattern.isEmpty()) {
            return offset;
        }
        return index(text, new TextSearch(pattern).find(text, charIndex(text, offset), text.length(), true));
    }

    static long lastIndexOf(String text, String pattern) {
        return lastIndexOf(text, pattern, text.codePointCount(0, text.length()));
    }

    static long lastIndexOf(String text, String pattern, long offset) {
        if (pattern.isEmpty()) {
            return offset;
        }
        int end = Math.min(text.length(), charIndex(text, offset) + pattern.length());
        return index(text, new TextSearch(pattern).find(text, 0, end, false));
    }

    private static int charIndex(String text, long offset) {
        if (offset < 0 || offset > text.codePointCount(0, text.length())) {
            throw new IllegalArgumentException("the offset " + offset + " is outside of the string");
        }
        return text.offsetByCodePoints(0, (int) offset);
    }

    private static long index(String text, int charIndex) {
        return charIndex < 0 ? -1 : text.codePointCount(0, charIndex);
    }
}
