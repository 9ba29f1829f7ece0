package org.rmqtt.support.toml;

import com.electronwill.nightconfig.core.UnmodifiableConfig;
import com.electronwill.nightconfig.core.io.ParsingException;
import com.electronwill.nightconfig.toml.TomlParser;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.support.toml.TomlText.Entry;

/**
 * The values of a TOML file by their full path with dots, and where they stand. Immutable.
 *
 * @param name the name of the file for messages
 * @param text the text
 * @param values strings, numbers, booleans and lists by path, in the order of the file
 * @param places where they stand
 */
public record TomlFile(String name, String text, Map<String, Object> values, TomlText places) {
    private static final String NOT_UTF_8 = " contains characters in an unknown encoding; save the file as UTF-8";

    /**
     * Reads a text.
     *
     * @throws IllegalArgumentException if it is no TOML; the message names the file, the line and what is wrong
     */
    public static TomlFile parse(String name, String text) {
        TomlText places = TomlText.of(text);
        Progress progress = new Progress(places.plain());
        Map<String, Object> found = new HashMap<>();
        try {
            flatten("", new TomlParser().parse(progress), found);
        } catch (ParsingException e) {
            throw new IllegalArgumentException(
                    name + ":" + TomlFault.describe(text, places, progress.last(), e.getMessage()), e);
        }
        Map<String, Object> values = new LinkedHashMap<>();
        for (Entry entry : places.entries()) {
            Object value = found.remove(entry.path());
            if (value != null) {
                values.put(entry.path(), value);
            }
        }
        values.putAll(found);
        values.forEach((path, value) -> {
            if (FileText.isForeign(path) || FileText.isForeign(value.toString())) {
                String key = FileText.isForeign(path) ? "the key" : path;
                throw new IllegalArgumentException(name + ":" + places.lineOf(path) + ": " + key + NOT_UTF_8);
            }
        });
        return new TomlFile(name, text, values, places);
    }

    /** Knows how far somebody has read. */
    private static final class Progress extends StringReader {
        private int read;

        Progress(String text) {
            super(text);
        }

        @Override
        public int read() throws IOException {
            int c = super.read();
            read += c < 0 ? 0 : 1;
            return c;
        }

        @Override
        public int read(char[] buffer, int offset, int length) throws IOException {
            int count = super.read(buffer, offset, length);
            read += Math.max(0, count);
            return count;
        }

        /** The offset of the last character. */
        int last() {
            return Math.max(0, read - 1);
        }
    }

    private static void flatten(String prefix, UnmodifiableConfig config, Map<String, Object> values) {
        for (UnmodifiableConfig.Entry entry : config.entrySet()) {
            add(prefix + entry.getKey(), entry.getValue(), values);
        }
    }

    private static void add(String path, Object value, Map<String, Object> values) {
        if (value instanceof UnmodifiableConfig nested) {
            flatten(path + ".", nested, values);
        } else if (value instanceof List<?> list && list.stream().anyMatch(UnmodifiableConfig.class::isInstance)) {
            for (int i = 0; i < list.size(); i++) {
                add(path + "." + i, list.get(i), values);
            }
        } else {
            values.put(path, value);
        }
    }

    /** The name with the line of a path. */
    public String at(String path) {
        int line = places.lineOf(path);
        return line == 0 ? name : name + ":" + line;
    }

    /** The same file with another value, all else as it is. A number in the path is the index in a list of tables. */
    public TomlFile with(String path, Object value) {
        return verified(path, new TableLists(places).with(path, TomlLiteral.of(value)));
    }

    /** As {@link #with}, for a file without lists of tables, in which a number is a name. */
    public TomlFile withKey(String path, Object value) {
        return verified(path, places.with(path, TomlLiteral.of(value)));
    }

    private TomlFile verified(String path, String edited) {
        TomlFile changed = parse(name, edited);
        Map<String, Object> expected = new LinkedHashMap<>(values);
        // a list with a table is no value of its own
        expected.entrySet()
                .removeIf(each ->
                        path.startsWith(each.getKey() + ".0.") && List.of().equals(each.getValue()));
        expected.put(path, changed.values().get(path));
        if (!changed.values().containsKey(path) || !expected.equals(changed.values())) {
            throw new IllegalArgumentException(name + ": " + path + " cannot be set without changing another key");
        }
        return changed;
    }

    /** The same file without a key, all else as it is. */
    public TomlFile without(String path) {
        TomlFile changed = parse(name, new TableLists(places).without(path));
        Map<String, Object> expected = new LinkedHashMap<>(values);
        expected.remove(path);
        if (!expected.equals(changed.values())) {
            throw new IllegalArgumentException(name + ": " + path + " cannot be removed without changing another key");
        }
        return changed;
    }
}
