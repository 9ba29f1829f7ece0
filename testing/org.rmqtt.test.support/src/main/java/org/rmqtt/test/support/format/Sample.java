package org.rmqtt.test.support.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Labelled byte sequences, rendered for review: text as text, and binary data as hex. The bytes that a passing test has added are those of
 * the checked-in file, so the test checks the reader by passing them to it.
 */
public final class Sample {
    private static final int BYTES_PER_LINE = 32;

    private final StringBuilder rendered = new StringBuilder();
    private final List<UnaryOperator<String>> masks = new ArrayList<>();

    Sample() {}

    /** Replaces a random or clock-dependent part in each text that is added from now on. */
    public synchronized void mask(String regex, String replacement) {
        masks.add(text -> text.replaceAll(regex, replacement));
    }

    public void add(String label, String text) {
        add(label, text.getBytes(UTF_8));
    }

    public synchronized void add(String label, byte[] bytes) {
        String text = new String(bytes, UTF_8);
        if (text.matches("[\\t\\n[^\\p{C}\\uFFFD]]*")) {
            for (UnaryOperator<String> mask : masks) {
                text = mask.apply(text);
            }
            // The length shows whether the text itself ends with a line break.
            rendered.append("== " + label + " (text, " + text.getBytes(UTF_8).length + " bytes)\n");
            rendered.append(text.isEmpty() || text.endsWith("\n") ? text : text + "\n");
        } else {
            rendered.append("== " + label + " (hex, " + bytes.length + " bytes)\n");
            appendHex(bytes);
        }
    }

    private void appendHex(byte[] bytes) {
        int from = 0;
        while (from < bytes.length) {
            int zeros = 0;
            while (from + zeros < bytes.length && bytes[from + zeros] == 0) {
                zeros++;
            }
            if (zeros > BYTES_PER_LINE) {
                rendered.append("00 x " + zeros + "\n");
                from += zeros;
            } else {
                byte[] line = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + BYTES_PER_LINE));
                String printable = new String(line, ISO_8859_1).replaceAll("[^ -~]", ".");
                rendered.append("%-64s |%s|\n".formatted(HexFormat.of().formatHex(line), printable));
                from += line.length;
            }
        }
    }

    /** Adds each file below a directory, labelled with its relative path. */
    public void addFiles(Path directory) throws IOException {
        for (String name : names(directory)) {
            add(name, Files.readAllBytes(directory.resolve(name)));
        }
    }

    /** Adds only the relative paths of the files below a directory. */
    public void addFileNames(Path directory) throws IOException {
        add("file names", String.join("\n", names(directory)));
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> directory.relativize(file).toString().replace('\\', '/'))
                    .sorted()
                    .toList();
        }
    }

    /** Adds a file of {@code Properties.store}, sorted and without its timestamp, because JDKs order the lines differently. */
    public void addProperties(Path directory, String name) throws IOException {
        add(
                name,
                Files.readAllLines(directory.resolve(name), ISO_8859_1).stream()
                        .filter(line -> !line.startsWith("#"))
                        .sorted()
                        .collect(Collectors.joining("\n")));
    }

    @Override
    public synchronized String toString() {
        return rendered.toString();
    }
}
