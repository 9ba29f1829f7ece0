package org.rmqtt.config.key;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.rmqtt.support.jar.BundleFile;
import org.rmqtt.support.jar.DeploymentStore;

/**
 * The declarations of the jars in the plug-in directory, which come, change and go. While a jar is damaged or has been
 * rejected, those of the stored version that runs in its place apply. Not thread-safe.
 */
final class DeployedJars {
    /** {@code failure} is empty unless the declarations cannot be read. */
    private record Jar(List<Object> stamp, List<Declaration> declarations, String failure, boolean isUsable) {
        boolean matters() {
            return !declarations.isEmpty() || !failure.isEmpty();
        }
    }

    private final String directory;
    private final DeploymentStore store;
    private final Libraries libraries;
    private Map<File, Jar> jars = Map.of();

    /** The directory and the store may be null. */
    DeployedJars(String directory, DeploymentStore store, Libraries libraries) {
        this.store = store;
        this.libraries = libraries;
        this.directory = directory;
    }

    /** Reads the jars that have changed; true if declarations may have. */
    boolean refresh() {
        File[] files =
                directory == null ? null : new File(directory).listFiles((parent, name) -> name.endsWith(".jar"));
        Map<File, Jar> fresh = new TreeMap<>();
        boolean hasUnusable = false;
        for (File file : files == null ? new File[0] : files) {
            Optional<Jar> jar =
                    store != null && store.skipped(file.toPath()).isPresent() ? Optional.empty() : current(file);
            jar.ifPresent(usable -> fresh.put(file, usable));
            hasUnusable |= jar.isEmpty() || !jar.get().isUsable;
        }
        if (hasUnusable && store != null) {
            addStored(fresh);
        }
        boolean hasChanged = !relevant(fresh).equals(relevant(jars));
        jars = fresh;
        return hasChanged;
    }

    /** Empty if the file has gone meanwhile. */
    private Optional<Jar> current(File file) {
        List<Object> stamp = stamp(file);
        Jar known = jars.get(file);
        return stamp.isEmpty()
                ? Optional.empty()
                : Optional.of(known != null && known.stamp.equals(stamp) ? known : read(file, stamp));
    }

    /** Adds the stored jars of the plug-ins that no usable file declares. */
    private void addStored(Map<File, Jar> fresh) {
        List<String> declared = fresh.values().stream()
                .flatMap(jar -> jar.declarations.stream())
                .map(Declaration::plugin)
                .toList();
        try {
            for (Path file : store.jars()) {
                current(file.toFile())
                        .filter(jar -> jar.declarations.stream()
                                .map(Declaration::plugin)
                                .noneMatch(declared::contains))
                        .ifPresent(jar -> fresh.put(file.toFile(), jar));
            }
        } catch (IOException e) {
            // the runtime reports a store that it cannot read
        }
    }

    private static boolean isBundle(File file) {
        try {
            BundleFile.read(file.toPath());
            return true;
        } catch (IOException e) {
            return false;
        }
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
            return new Jar(stamp, List.of(), Declaration.unreadable(jar, e).getMessage(), false);
        }
        try {
            declarations.forEach(Declaration::section);
        } catch (IllegalArgumentException e) {
            return new Jar(stamp, List.of(), e.getMessage(), false);
        }
        return new Jar(stamp, declarations, "", isBundle(file));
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
