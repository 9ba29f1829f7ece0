package org.rmqtt.http.api.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.rmqtt.api.config.Directories;
import org.rmqtt.api.config.FileWatch;
import org.rmqtt.api.config.WholeFile;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.support.jar.DeploymentStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jars that this node deploys, and for each bundle the jar that it had before. A file that the runtime has rejected counts as the
 * stored jar that runs in its place. Thread-safe; blocks.
 */
final class JarStore {
    /** The limit of the deployed jars, and also of the previous ones. */
    static final int MAX_JARS = 64;

    private static final Logger LOG = LoggerFactory.getLogger(JarStore.class);

    private final JarDirectory deployed;
    private final JarDirectory previous;

    /** A directory of jars. A file is hashed again only after it has changed. */
    private static final class JarDirectory {
        private final Path directory;
        private final UnaryOperator<Path> content;
        private Map<Path, Cached> known = Map.of();

        private record Cached(FileWatch watch, Optional<BundleJar> jar) {}

        JarDirectory(Path directory, UnaryOperator<Path> content) {
            this.content = content;
            this.directory = directory;
        }

        List<BundleJar> jars() throws IOException {
            return List.copyOf(byFile().values());
        }

        private Map<Path, BundleJar> byFile() throws IOException {
            Map<Path, Cached> now = new HashMap<>();
            Map<Path, BundleJar> jars = new HashMap<>();
            for (Path listed : files()) {
                Path file = content.apply(listed);
                try {
                    Cached cached = known.get(file);
                    if (cached == null || !cached.watch().isUnchanged()) {
                        FileWatch watch = new FileWatch(List.of(file));
                        watch.markRead();
                        cached = new Cached(watch, read(file));
                    }
                    now.put(file, cached);
                    cached.jar().ifPresent(found -> jars.put(listed, found));
                } catch (NoSuchFileException e) {
                    LOG.debug("{} was deleted while it was read", file);
                }
            }
            known = now;
            return jars;
        }

        List<Path> files() throws IOException {
            if (directory == null || !Files.isDirectory(directory)) {
                return List.of();
            }
            try (Stream<Path> files = Files.list(directory)) {
                return files.filter(file -> file.toString().endsWith(".jar") && Files.isRegularFile(file))
                        .toList();
            }
        }

        private static Optional<BundleJar> read(Path file) throws IOException {
            try {
                return Optional.of(BundleJar.read(file));
            } catch (ApiException notABundle) {
                // the list of plug-ins explains it
                return Optional.empty();
            }
        }

        Optional<BundleJar> find(String bundle) throws IOException {
            return entry(bundle).map(Map.Entry::getValue);
        }

        /** The file of a bundle in this directory, with its content. */
        Optional<Map.Entry<Path, BundleJar>> entry(String bundle) throws IOException {
            List<Map.Entry<Path, BundleJar>> found = byFile().entrySet().stream()
                    .filter(each -> each.getValue().bundle().equals(bundle))
                    .toList();
            if (found.size() > 1) {
                throw new ApiException(409, directory + " has several jars of " + bundle + "; delete all but one");
            }
            return found.stream().findAny();
        }
    }

    /** The directory of the deployed jars is null if the node has none. */
    JarStore(Path deployedDirectory, Path previousDirectory, DeploymentStore store) {
        deployed = new JarDirectory(
                deployedDirectory,
                file -> store.skipped(file)
                        .filter(skipped -> !skipped.substitute().isEmpty())
                        .map(skipped -> store.jar(skipped.substitute()))
                        .orElse(file));
        previous = new JarDirectory(previousDirectory, UnaryOperator.identity());
    }

    synchronized List<BundleJar> deployed() throws IOException {
        return deployed.jars();
    }

    synchronized List<BundleJar> previous() throws IOException {
        return previous.jars();
    }

    synchronized Optional<BundleJar> deployed(String bundle) throws IOException {
        return deployed.find(bundle);
    }

    synchronized Optional<BundleJar> previous(String bundle) throws IOException {
        return previous.find(bundle);
    }

    /**
     * The file that has the bundle, whatever its name, or else a new one.
     *
     * @throws ApiException with status 409 if there can be none
     */
    synchronized Path target(String bundle) throws IOException {
        Optional<Map.Entry<Path, BundleJar>> current = deployed.entry(bundle);
        if (current.isPresent()) {
            return current.get().getKey();
        }
        Path file = deployed.directory.resolve(bundle + ".jar");
        if (Files.exists(file)) {
            throw new ApiException(409, file + " exists and is not a jar of " + bundle);
        }
        if (deployed.files().size() >= MAX_JARS) {
            throw new ApiException(409, deployed.directory + " already has the maximum of " + MAX_JARS + " jars");
        }
        return file;
    }

    /**
     * Moves a file of the same directory into place, atomically. The jar that is already deployed changes nothing, so that a repeated
     * request does not overwrite the previous jar.
     *
     * @return whether anything has changed
     */
    synchronized boolean deploy(BundleJar staged) throws IOException {
        Optional<BundleJar> current = deployed.find(staged.bundle());
        boolean isSame = current.isPresent() && current.get().sha256().equals(staged.sha256());
        Path target = target(staged.bundle());
        if (isSame && current.get().file().equals(target)) {
            return false;
        }
        if (current.isPresent() && !isSame) {
            saveAsPrevious(current.get());
        }
        WholeFile.exchange(staged.file(), target);
        return true;
    }

    /** Returns whether the bundle had a jar. */
    synchronized boolean remove(String bundle) throws IOException {
        Optional<BundleJar> current = deployed.find(bundle);
        if (current.isPresent()) {
            saveAsPrevious(current.get());
            Files.delete(target(bundle));
        }
        return current.isPresent();
    }

    private void saveAsPrevious(BundleJar jar) throws IOException {
        Directories.createDurably(previous.directory);
        Path copy = previous.directory.resolve("previous.tmp");
        Files.copy(jar.file(), copy, StandardCopyOption.REPLACE_EXISTING);
        WholeFile.exchange(copy, previous.directory.resolve(jar.bundle() + ".jar"));
        List<Path> files = new ArrayList<>(previous.files());
        files.sort(Comparator.comparingLong(file -> file.toFile().lastModified()));
        for (Path oldest : files.subList(0, Math.max(0, files.size() - MAX_JARS))) {
            Files.delete(oldest);
            LOG.info("Deleted {}: at most {} previous jars are stored for a rollback", oldest, MAX_JARS);
        }
    }
}
