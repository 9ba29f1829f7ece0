package org.rmqtt.test.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The directories of the checkout under test. */
public final class SourceTree {
    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");

    private SourceTree() {}

    /** The directory that the property {@code rmqtt.root} names, or else the checkout that contains the working directory. */
    public static Path root() {
        Path start =
                Path.of(System.getProperty("rmqtt.root", "")).toAbsolutePath().normalize();
        return Stream.iterate(start, Objects::nonNull, Path::getParent)
                .filter(directory -> Files.exists(directory.resolve("cnf/pom.xml")))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(start + " is not inside a checkout"));
    }

    /** The directories of all modules of the build. */
    public static List<Path> modules() {
        Path root = root();
        try {
            return MODULE.matcher(Files.readString(root.resolve("pom.xml")))
                    .results()
                    .map(module -> root.resolve(module.group(1)))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The directory of a module, such as {@code org.rmqtt.acl}. */
    public static Path module(String name) {
        return modules().stream()
                .filter(directory -> directory.endsWith(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the build has no module " + name));
    }
}
