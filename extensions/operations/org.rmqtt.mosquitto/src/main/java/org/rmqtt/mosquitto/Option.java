package org.rmqtt.mosquitto;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * One line of a Mosquitto configuration. An invalid value causes an {@link IllegalArgumentException} that names the file and the line.
 *
 * @param main the main configuration file
 * @param value the rest of the line, which may be a secret
 */
record Option(Path main, Path file, int line, String name, String value) {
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

    Path path() {
        return resolve(value);
    }

    /**
     * Finds a file. Mosquitto resolves a relative path against its working directory, which is assumed to be the current one or that
     * of the configuration. A path from a container or another machine is found by its longest end that exists there.
     */
    Path resolve(String text) {
        Path written = Path.of(text);
        Path directory = main.toAbsolutePath().normalize().getParent();
        List<Path> candidates = new ArrayList<>(List.of(written, file.resolveSibling(written)));
        List<String> names = Stream.of(text.split("[/\\\\]"))
                .filter(each -> !each.matches("|\\.\\.?|[A-Za-z]:"))
                .toList();
        for (int i = 0; i < names.size(); i++) {
            String end = String.join("/", names.subList(i, names.size()));
            candidates.add(directory.resolve(end));
            if (i < names.size() - 1) {
                candidates.add(directory.resolveSibling(end));
            }
        }
        // a file that exists but is not accessible must not be replaced by a namesake
        return candidates.stream()
                .filter(candidate -> candidate.equals(written) ? !Files.notExists(written) : Files.exists(candidate))
                .findFirst()
                .orElse(candidates.get(1))
                .toAbsolutePath()
                .normalize();
    }

    /** Whether {@link #path} is not where the value says. */
    boolean isRelocated() {
        return Files.notExists(file.resolveSibling(value)) && Files.notExists(Path.of(value)) && Files.exists(path());
    }
}
