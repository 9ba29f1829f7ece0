package org.rmqtt.api.config;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Reads a list in TOML syntax from one string, because the properties files of containers have no lists. */
final class ListText {
    /** An IPv6 address in brackets does not match. */
    private static final Pattern LIST = Pattern.compile("(?s)\\[\\s*(?:[\"'\\[].*)?]");

    private ListText() {}

    static boolean isList(String text) {
        return LIST.matcher(text.strip()).matches();
    }

    /** The strings lose their quotes. A nested list, such as a rule, stays as it is written. */
    static String[] items(String list) {
        String text = list.strip();
        List<String> items = new ArrayList<>();
        int start = 1;
        int depth = 0;
        char quote = 0;
        for (int i = start; i < text.length() - 1; i++) {
            char c = text.charAt(i);
            if (quote == '"' && c == '\\') {
                i++;
            } else if (quote != 0) {
                quote = c == quote ? 0 : quote;
            } else if (c == '"' || c == '\'') {
                quote = c;
            } else if (c == '[' || c == '{') {
                depth++;
            } else if (c == ']' || c == '}') {
                depth--;
            } else if (c == ',' && depth == 0) {
                items.add(text.substring(start, i));
                start = i + 1;
            }
        }
        items.add(text.substring(start, text.length() - 1));
        return items.stream()
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .map(ListText::unquoted)
                .toArray(String[]::new);
    }

    private static String unquoted(String item) {
        char first = item.charAt(0);
        if (item.length() < 2 || (first != '"' && first != '\'') || item.charAt(item.length() - 1) != first) {
            return item;
        }
        String content = item.substring(1, item.length() - 1);
        return first == '"' ? content.replaceAll("\\\\([\"\\\\])", "$1") : content;
    }
}
