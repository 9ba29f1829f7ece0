package org.rmqtt.support.toml;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.rmqtt.support.toml.TomlText.Entry;
import org.rmqtt.support.toml.TomlText.Header;

/**
 * Edits a text in which a number in a path, as in {@code queues.0.name}, is the index in a list of tables. A new list is written as
 * {@code [[queues]]}, and one in brackets grows in its own form. Indexes never change, so a gap is an empty table.
 */
final class TableLists {
    /** The most empty tables that are written to reach an index. */
    private static final int MAX_GAP = 100;

    private static final Pattern INDEX = Pattern.compile("\\.(\\d{1,9})(?=\\.)");

    private final TomlText places;
    private final String text;

    TableLists(TomlText places) {
        this.places = places;
        text = places.text();
    }

    private static TableLists of(String text) {
        return new TableLists(TomlText.of(text));
    }

    /** As {@link TomlText#with}, and adds the tables that the path needs. */
    String with(String path, String literal) {
        for (Matcher index = INDEX.matcher(path); index.find(); ) {
            String list = path.substring(0, index.start());
            List<Entry> numbered = numberedKeys(list);
            if (!numbered.isEmpty()) {
                return of(withHeaders(numbered)).with(path, literal);
            }
            String table = path.substring(0, index.end() + 1);
            if (endOf(table).isPresent()) {
                continue;
            }
            Optional<Entry> inBrackets = places.find(list).filter(entry -> text.charAt(entry.valueStart()) == '[');
            if (inBrackets.isPresent()) {
                return withItem(inBrackets.get(), inlineTable(path.substring(table.length()), literal));
            }
            if (isInInlineTable(list) && endOf(list + ".").isEmpty()) {
                return places.with(list, "[" + inlineTable(path.substring(table.length()), literal) + "]");
            }
            if (size(list) > 0 || endOf(list + ".").isEmpty()) {
                return of(withTables(list, Integer.parseInt(index.group(1)) + 1 - size(list)))
                        .requireTable(table)
                        .with(path, literal);
            }
        }
        return places.with(path, literal);
    }

    /** The keys of a list that is written as {@code queues.0.name = ...}; empty for any other form. */
    List<Entry> numberedKeys(String list) {
        String prefix = list + ".";
        List<Entry> keys = places.entries().stream()
                .filter(entry -> entry.path().startsWith(prefix))
                .filter(entry -> !entry.table().startsWith(prefix))
                .toList();
        boolean isNumbered = keys.stream()
                .allMatch(entry -> !entry.inline()
                        && entry.path().substring(prefix.length()).matches("\\d{1,9}\\..+"));
        return isNumbered ? keys : List.of();
    }

    /** Moves numbered keys into tables with headers. Each keeps the comment behind it, and those directly above it. */
    private String withHeaders(List<Entry> numbered) {
        String moved = text;
        for (int i = numbered.size() - 1; i >= 0; i--) {
            Entry entry = numbered.get(i);
            moved = moved.substring(0, commentStart(entry)) + moved.substring(places.nextLine(entry.valueEnd()));
        }
        for (Entry entry : numbered) {
            String literal = text.substring(entry.valueStart(), entry.valueEnd());
            moved = of(moved).with(entry.path(), literal.replace("\r\n", "\n"));
            Entry added = TomlText.of(moved)
                    .find(entry.path())
                    .orElseThrow(() -> new IllegalArgumentException(entry.path() + " cannot be moved into a table"));
            moved = moved.substring(0, added.lineStart())
                    + text.substring(commentStart(entry), entry.lineStart())
                    + moved.substring(added.lineStart(), added.valueEnd())
                    + text.substring(entry.valueEnd(), places.nextLine(entry.valueEnd()))
                            .stripTrailing()
                    + moved.substring(added.valueEnd());
        }
        return moved;
    }

    /** Where the comment lines directly above a key begin. A comment at the top of the file belongs to no key. */
    private int commentStart(Entry entry) {
        int start = entry.lineStart();
        while (start > 0) {
            int above = text.lastIndexOf('\n', start - 2) + 1;
            if (!places.plain().substring(above, start).strip().matches("#[# ]*")) {
                return start;
            }
            start = above;
        }
        return entry.lineStart();
    }

    /** The offset behind the last header or value below a path that ends in a dot. */
    private OptionalInt endOf(String prefix) {
        return IntStream.concat(
                        places.entries().stream()
                                .filter(entry -> entry.path().startsWith(prefix))
                                .mapToInt(Entry::valueEnd),
                        places.headers().stream()
                                .filter(header -> header.table().startsWith(prefix))
                                .mapToInt(Header::end))
                .max();
    }

    /** The number of a list's headers. */
    private int size(String list) {
        return (int) places.headers().stream()
                .filter(header -> header.isInList() && header.family().equals(list + "."))
                .count();
    }

    private boolean isInInlineTable(String path) {
        return places.entries().stream().anyMatch(entry -> entry.inline() && path.startsWith(entry.table()));
    }

    private static String inlineTable(String key, String literal) {
        Matcher index = INDEX.matcher(key);
        return index.find()
                ? "{ " + key.substring(0, index.start()) + " = [" + inlineTable(key.substring(index.end() + 1), literal)
                        + "] }"
                : "{ " + key + " = " + literal + " }";
    }

    private String withItem(Entry list, String item) {
        int close = list.valueEnd() - 1;
        int end = close;
        while (" \n#".indexOf(places.plain().charAt(end - 1)) >= 0) {
            end--;
        }
        String comma = "[,".indexOf(places.plain().charAt(end - 1)) >= 0 ? "" : ",";
        String added = text.charAt(close - 1) == '\n' ? "    " + item + "," + places.lineEnd() : " " + item;
        return text.substring(0, end) + comma + text.substring(end, close) + added + text.substring(close);
    }

    /** Adds empty tables behind the last one of their list, or else at the end of the table or file that has the list. */
    private String withTables(String list, int count) {
        if (count < 1 || count > MAX_GAP) {
            throw new IllegalArgumentException("the index is too far from the end of " + list);
        }
        String parent = list.replaceFirst("^(.*\\.\\d+\\.)?.*", "$1");
        int offset = endOf(list + ".")
                .orElseGet(
                        () -> parent.isEmpty() ? text.length() : endOf(parent).orElseThrow());
        String end = places.lineEnd();
        String headers = (end + "[[" + INDEX.matcher(list).replaceAll("") + "]]" + end).repeat(count);
        boolean followsBlankLine = offset == text.length() && (text.isEmpty() || text.endsWith(end + end));
        return places.insertLineBehind(offset, followsBlankLine ? headers.strip() : headers.stripTrailing());
    }

    /** A header cannot name a key that needs quotes, or a list within a table such as {@code [bridges.0]}. */
    private TableLists requireTable(String table) {
        if (endOf(table).isEmpty()) {
            throw new IllegalArgumentException("no header can be written for " + table);
        }
        return this;
    }

    /** As {@link TomlText#without}, and removes the headers of tables that are then empty and the last of their list. */
    String without(String path) {
        Matcher index = INDEX.matcher(path);
        String removed = places.without(path);
        return index.find() ? of(removed).withoutEmptyTail(path.substring(0, index.start() + 1), path) : removed;
    }

    private String withoutEmptyTail(String list, String removed) {
        for (Header header : places.headers()) {
            int next = places.nextLine(header.end());
            if (header.table().startsWith(list)
                    && removed.startsWith(header.family())
                    && endOf(header.family()).orElseThrow() == header.end()
                    && text.substring(header.end(), next).isBlank()) {
                String before = text.substring(0, header.lineStart()).replaceFirst("(?<=\\n)\\r?\\n\\z", "");
                return of(before + text.substring(next)).withoutEmptyTail(list, removed);
            }
        }
        return text;
    }
}
