package org.rmqtt.support.backup;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.rmqtt.support.toml.FileText;

/** Replaces the paths of the original machine in configuration files by those to which a restore writes. */
final class Relocation {
    private final Map<String, String> files = new HashMap<>();

    /** The longest first, because the data directory may lie in the configuration directory, or the reverse. */
    private final Map<String, Path> directories =
            new TreeMap<>(Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()));

    private final Set<String> replaced = new HashSet<>();

    void moveFile(String value, String target) {
        files.put(value, target);
    }

    void moveDirectory(String original, Path target) {
        // every absolute path, and many a topic, begins with the root
        if (original.length() > "C:\\".length()) {
            directories.put(original, target);
        }
    }

    /** Whether a file that was relocated had this value. */
    boolean hasReplaced(String value) {
        return replaced.contains(value);
    }

    boolean hasReplacedAny() {
        return !replaced.isEmpty();
    }

    String apply(String value) {
        String result = files.getOrDefault(value, inDirectory(value));
        if (!result.equals(value)) {
            replaced.add(value);
        }
        return result;
    }

    private String inDirectory(String value) {
        for (Map.Entry<String, Path> directory : directories.entrySet()) {
            String original = directory.getKey();
            if (value.equals(original) || value.startsWith(original + "/") || value.startsWith(original + "\\")) {
                boolean isUnmoved = NodeSettings.toPath(original)
                        .filter(path -> FileTrees.isSame(path, directory.getValue()))
                        .isPresent();
                return isUnmoved
                        ? value
                        : directory.getValue()
                                + value.substring(original.length()).replace('\\', '/');
            }
        }
        return value;
    }

    /** Preserves the encoding, the comments and the layout. */
    byte[] toml(byte[] content) {
        return edit(content, text -> TomlStrings.replace(text, this::apply));
    }

    static byte[] edit(byte[] content, UnaryOperator<String> change) {
        FileText file = FileText.of(content);
        String text = change.apply(file.text());
        return text.equals(file.text()) ? content : file.with(text).bytes();
    }

    /** The values of the overrides are TOML literals. */
    byte[] overrides(byte[] content) throws IOException {
        String key = "key = ";
        Properties original = NodeSettings.properties(content);
        Properties relocated = new Properties();
        for (String name : original.stringPropertyNames()) {
            String line = TomlStrings.replace(key + original.getProperty(name), this::apply);
            relocated.setProperty(name, line.substring(key.length()));
        }
        if (relocated.equals(original)) {
            return content;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        relocated.store(out, null);
        return out.toByteArray();
    }
}
