package org.rmqtt.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The Maven project of a new plug-in: the SDK's {@code project} with the names filled in, and a copy of its {@code
 * repository}, so that the project builds on any machine.
 *
 * @param name the value of the header {@code RMQTT-Plugin}, and the artifact id
 * @param javaPackage the package of the sources, and the group id
 */
record PluginProject(String name, String javaPackage) {
    /** {@code javax.lang.model.SourceVersion} knows these, but a JRE may lack its module. */
    private static final Set<String> KEYWORDS = Set.of(("abstract assert boolean break byte case catch char class const"
                    + " continue default do double else enum extends false final finally float for goto if implements"
                    + " import instanceof int interface long native new null package private protected public return"
                    + " short static strictfp super switch synchronized this throw throws transient true try void"
                    + " volatile while")
            .split(" "));

    PluginProject {
        if (!name.matches("[a-z][a-z0-9]*(-[a-z0-9]+)*")) {
            throw new IllegalArgumentException("invalid plug-in name '" + name
                    + "': expected lower-case words joined by hyphens, such as payload-limit; set it with --name");
        }
        if (name.equals("rmqtt") || name.startsWith("rmqtt-")) {
            throw new IllegalArgumentException("invalid plug-in name '" + name
                    + "': the prefix rmqtt is reserved for the broker's bundles; set another name with --name");
        }
        for (String part : javaPackage.split("\\.", -1)) {
            if (!part.matches("[a-zA-Z]\\w*") || KEYWORDS.contains(part)) {
                throw new IllegalArgumentException("invalid Java package '" + javaPackage
                        + "': expected a name such as com.example.limit; set it with --package");
            }
        }
    }

    /** Writes the project into a new or empty directory. */
    void write(Path sdk, Path directory) throws IOException {
        Path template = sdk.resolve("project");
        Path repository = sdk.resolve("repository");
        if (!Files.isDirectory(template) || !Files.isDirectory(repository)) {
            throw new IOException("the SDK is missing from " + sdk
                    + "; unpack the whole distribution, or run ./mvnw package -DskipTests in a source tree");
        }
        if (Files.exists(directory) && !isEmptyDirectory(directory)) {
            throw new IOException(directory + " already exists and is not an empty directory");
        }
        for (Path file : files(template)) {
            Path target = directory.resolve(template.relativize(file));
            if (file.toString().endsWith(".java")) {
                target = target.resolveSibling(javaPackage.replace('.', '/')).resolve(file.getFileName());
            }
            Files.createDirectories(target.getParent());
            Files.writeString(target, withNames(Files.readString(file)));
        }
        for (Path file : files(repository)) {
            Path target = directory.resolve(sdk.relativize(file));
            Files.createDirectories(target.getParent());
            Files.copy(file, target);
        }
    }

    private String withNames(String text) {
        return text.replace("@name@", name)
                .replace("@package@", javaPackage)
                // as KeyCatalog derives it from the name of the plug-in's file
                .replace("@pid@", "org." + name.replace('-', '.'));
    }

    private static boolean isEmptyDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isEmpty();
        }
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            return tree.filter(Files::isRegularFile).toList();
        }
    }
}
