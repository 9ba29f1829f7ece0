package org.rmqtt.console;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.config.KeyCatalog;

/**
 * Replaces secrets in the output of Felix's pages, which print configuration properties as plain text, HTML or JSON. A value is replaced
 * only where it follows its key, so a secret that is a common word does not damage the page.
 */
final class SecretRedactor {
    static final String HIDDEN = "***";

    /** What follows a key: in a form, in the details of a service, in other JSON, and in text. */
    private static final String SEPARATOR =
            "(?:\":\\{\"name\":.*?\"values?\":|\",\\s*\"value\":|\":|(?:&nbsp;| )*[=:])";

    /** What may precede a value, or separate its items or lines. */
    private static final Pattern GAP = Pattern.compile("[\\s\",\\[]|\\\\[nrt]|&nbsp;|<br/?>");

    private static final Pattern JSON_ESCAPE = Pattern.compile("\\\\(?:u\\p{XDigit}{4}|.)");
    private static final Pattern HTML_ESCAPE =
            Pattern.compile("&(?:#x\\p{XDigit}{1,4}|#\\d{1,5}|nbsp|amp|lt|gt|quot|apos);");
    private static final Pattern NO_ESCAPE = Pattern.compile("(?!)");

    /** By key: each value as its items and lines. */
    private final Map<String, List<List<String>>> secrets = new TreeMap<>();

    static Stream<String> items(Object value) {
        return (value instanceof Object[] array
                        ? Arrays.stream(array)
                        : value instanceof List<?> list ? list.stream() : Stream.of(value))
                .map(String::valueOf);
    }

    static boolean isSecret(String key, Object value) {
        return KeyCatalog.isSecret(key, value)
                || items(value).anyMatch(item -> !KeyCatalog.masked(item).equals(item));
    }

    /** Adds a property, unless it has no secret. */
    void add(String key, Object value) {
        List<String> parts = items(value)
                .flatMap(String::lines)
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .toList();
        if (!parts.isEmpty() && isSecret(key, value)) {
            secrets.computeIfAbsent(key, any -> new ArrayList<>()).add(parts);
        }
    }

    String redact(String page) {
        String redacted = page;
        for (Map.Entry<String, List<List<String>>> secret : secrets.entrySet()) {
            if (redacted.contains(secret.getKey())) {
                redacted = redact(redacted, secret.getKey(), secret.getValue());
            }
        }
        return redacted;
    }

    private record Span(int start, int end) {}

    private static String redact(String page, String key, List<List<String>> values) {
        StringBuilder result = new StringBuilder();
        int copied = 0;
        Matcher found = Pattern.compile(Pattern.quote(key) + SEPARATOR).matcher(page);
        for (int from = 0; found.find(from); from = Math.max(copied, found.start() + 1)) {
            Span longest = new Span(0, -1);
            for (List<String> parts : values) {
                for (Pattern escape : List.of(NO_ESCAPE, JSON_ESCAPE, HTML_ESCAPE)) {
                    Span span = match(page, found.end(), parts, escape);
                    longest = span.end > longest.end ? span : longest;
                }
            }
            if (longest.end >= 0) {
                result.append(page, copied, longest.start).append(HIDDEN);
                copied = longest.end;
            }
        }
        return result.append(page, copied, page.length()).toString();
    }

    /** The end of the span is -1 if the page does not have the value there. */
    private static Span match(String page, int from, List<String> parts, Pattern escape) {
        Matcher gap = GAP.matcher(page);
        Matcher escapes = escape.matcher(page);
        int start = -1;
        int position = from;
        for (String part : parts) {
            int end = endOf(part, page, position, escapes);
            while (end < 0 && gap.region(position, page.length()).lookingAt()) {
                position = gap.end();
                end = endOf(part, page, position, escapes);
            }
            if (end < 0) {
                return new Span(0, -1);
            }
            start = start < 0 ? position : start;
            position = end;
        }
        return new Span(start, position);
    }

    private static int endOf(String part, String page, int from, Matcher escapes) {
        int position = from;
        for (int i = 0; i < part.length(); i++) {
            if (position == page.length()) {
                return -1;
            }
            boolean isEscaped = escapes.region(position, page.length()).lookingAt();
            if (part.charAt(i) != (isEscaped ? unescape(escapes.group()) : page.charAt(position))) {
                return -1;
            }
            position = isEscaped ? escapes.end() : position + 1;
        }
        return position;
    }

    private static char unescape(String escape) {
        return switch (escape) {
            case "\\t" -> '\t';
            case "&nbsp;" -> ' ';
            case "&amp;" -> '&';
            case "&lt;" -> '<';
            case "&gt;" -> '>';
            case "&quot;" -> '"';
            case "&apos;" -> '\'';
            default ->
                escape.length() == 2
                        ? escape.charAt(1)
                        : (char) Integer.parseInt(
                                escape.replaceAll("\\P{XDigit}", ""), escape.matches("&#\\d+;") ? 10 : 16);
        };
    }
}
