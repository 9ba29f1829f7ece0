package org.rmqtt.config.key;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The declarations of the jars in the plug-in directory, which come, change and go. Not thread-safe. */
final class DeployedJars {
    /** {@code failure} is empty unless the declarations cannot be read. */
    private record Jar(List<Object> stamp, List<Declaration> declarations, String failure) {
        boolean matters() {
            return !declarations.isEmpty() || !failure.isEmpty();
        }
    }

    private final String directory;
    private final Libraries libraries;
    private Map<File, Jar> jars = Map.of();

    /** Takes the directory, or null for none. */
    DeployedJars(String directory, Libraries libraries) {
        this.libraries = libraries;
        this.directory = directory;
    }

    /** Reads the jars that have changed; true if declarations may have. */
    boolean refresh() {
        File[] files =
                directory == null ? null : new File(directory).listFiles((parent, name) -> name.endsWith(".jar"));
        Map<File, Jar> fresh = new TreeMap<>();
        for (File file : files == null ? new File[0] : files) {
            List<Object> stamp = stamp(file);
            Jar known = jars.get(file);
            if (!stamp.isEmpty()) {
                fresh.put(file, known != null && known.stamp.equals(stamp) ? known : read(file, stamp));
            }
        }
        boolean hasChanged = !relevant(fresh).equals(relevant(jars));
        jars = fresh;
        return hasChanged;
    }

    private static List<Jar> relevant(Map<File, Jar> jars) {
        return jars.values().stream().filter(Jar::matters).toList();
    }

    /** Empty if the file has gone meanwhile. */
    private static List<Object> stamp(File file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file.toPath(), BasicFileAttributes.class);
            return Arrays.asList(attributes.size(), attributes.lastModifiedTime(), attributes.fileKey());
        } catch (IOException e) {
            return List.of();
        }
    }

    /** A broken jar must not keep the broker from starting, or from accepting edits. */
    private Jar read(File file, List<Object> stamp) {
        BundleJar jar = new BundleJar.Unpacked(file.toPath());
        List<Declaration> declarations;
        try {
            declarations = Declaration.of(jar, libraries);
        } catch (IOException | IllegalArgumentException e) {
            return new Jar(stamp, List.of(), Declaration.unreadable(jar, e).getMessage());
        }
        try {
            declarations.forEach(Declaration::section);
        } catch (IllegalArgumentException e) {
            return new Jar(stamp, List.of(), e.getMessage());
        }
        return new Jar(stamp, declarations, "");
    }

    Stream<Declaration> declarations() {
        return jars.values().stream().flatMap(jar -> jar.declarations.stream());
    }

    List<String> failures() {
        return jars.values().stream()
                .map(Jar::failure)
                .filter(text -> !text.isEmpty())
                .toList();
    }
}
