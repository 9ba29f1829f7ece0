package org.rmqtt.mosquitto;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * One line of a Mosquitto configuration. An invalid value causes an {@link IllegalArgumentException} that names the file and the line.
 *
 * @param value the rest of the line, which may be a secret
 */
record Option(Path file, int line, String name, String value) {
    String describe(String remark) {
        return file + ":" + line + ": " + name + ": " + remark;
    }

    IllegalArgumentException invalid(String cause) {
        return new IllegalArgumentException(describe(cause));
    }

    /** Empty if there are fewer words. Mosquitto ignores surplus words, and people use that for comments. */
    String word(int index) {
        String[] words = value.split("\\s+#", 2)[0].split("\\s+");
        return index < words.length ? words[index] : "";
    }

    String oneOf(String... allowed) {
        if (!List.of(allowed).contains(word(0))) {
            throw invalid("expected one of " + String.join(", ", allowed));
        }
        return word(0);
    }

    boolean flag() {
        return oneOf("true", "false", "1", "0").matches("true|1");
    }

    long number(long min, long max) {
        if (!word(0).matches("-?\\d{1,18}") || Long.parseLong(word(0)) < min || Long.parseLong(word(0)) > max) {
            throw invalid("expected a number from " + min + " to " + max);
        }
        return Long.parseLong(word(0));
    }

    /** Mosquitto resolves a relative path against its working directory, which is assumed to be the current one or that of the file. */
    Path path() {
        Path path = Path.of(value);
        return (Files.exists(path) ? path : file.resolveSibling(path))
                .toAbsolutePath()
                .normalize();
    }
}
