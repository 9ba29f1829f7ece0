package org.rmqtt.support.jar;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.rmqtt.api.config.Directories;
import org.rmqtt.api.config.WholeFile;

/**
 * What a node persists about its plug-in directory, in {@code deployed} in its data directory. The runtime writes it on one thread;
 * any thread may read it.
 *
 * <pre>
 * NAME.jar           the last version of a bundle that has run, under the name of the file that it came from
 * NAME.jar.skipped   why the file of that name is not installed, as Java properties
 * </pre>
 */
public final class DeploymentStore {
    private static final String JAR = ".jar";
    private static final String SKIPPED = ".skipped";

    private final Path directory;

    /**
     * A jar in the plug-in directory that is not installed.
     *
     * @param stamp the {@linkplain #stamp state of the file} to which this applies
     * @param reason why it was rejected; empty if a higher version supersedes it
     * @param hasRun whether its code ran and failed, so that a restart must not try it again
     * @param substitute the name of the stored jar that runs in its place, or empty
     */
    public record Skipped(String stamp, String reason, boolean hasRun, String substitute) {}

    /** For a node's data directory. Creates nothing until there is something to store. */
    public DeploymentStore(Path dataDirectory) {
        directory = dataDirectory.resolve("deployed");
    }

    /** Changes when a file is written, and survives a restart. */
    public static String stamp(Path file) throws IOException {
        BasicFileAttributes status = Files.readAttributes(file, BasicFileAttributes.class);
        return status.size() + " " + status.lastModifiedTime();
    }

    /** The stored jars, by name. */
    public List<Path> jars() throws IOException {
        return files().stream().filter(file -> file.toString().endsWith(JAR)).toList();
    }

    /** The path of a stored jar, which need not exist. */
    public Path jar(String name) {
        return directory.resolve(name);
    }

    /** Stores a copy of a jar durably. */
    public void save(String name, Path jar) throws IOException {
        Directories.createDurably(directory);
        Path copy = Files.copy(jar, directory.resolve("copy.tmp"), StandardCopyOption.REPLACE_EXISTING);
        WholeFile.exchange(copy, jar(name));
    }

    /** Why a file of the plug-in directory is not installed; empty if it is, or has changed since. */
    public Optional<Skipped> skipped(Path file) {
        Path path = directory.resolve(file.getFileName() + SKIPPED);
        if (!Files.exists(path)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(path)) {
            Properties record = new Properties();
            record.load(in);
            String stamp = stamp(file);
            return stamp.equals(record.getProperty("stamp"))
                    ? Optional.of(new Skipped(
                            stamp,
                            record.getProperty("reason", ""),
                            Boolean.parseBoolean(record.getProperty("has_run")),
                            record.getProperty("substitute", "")))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            // the runtime then evaluates the jar again
            return Optional.empty();
        }
    }

    /** Persists why a file of the plug-in directory is not installed. */
    public void skip(Path file, Skipped skipped) throws IOException {
        if (skipped(file).equals(Optional.of(skipped))) {
            return;
        }
        Properties record = new Properties();
        record.setProperty("stamp", skipped.stamp());
        record.setProperty("reason", skipped.reason());
        record.setProperty("has_run", Boolean.toString(skipped.hasRun()));
        record.setProperty("substitute", skipped.substitute());
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        record.store(content, null);
        Directories.createDurably(directory);
        WholeFile.write(directory.resolve(file.getFileName() + SKIPPED), content.toByteArray());
    }

    /** Deletes everything except these jars, and the records of these skipped files. */
    public void retain(Set<String> jars, Set<String> skipped) throws IOException {
        for (Path file : files()) {
            String name = file.getFileName().toString();
            boolean isNeeded = name.endsWith(SKIPPED)
                    ? skipped.contains(name.substring(0, name.length() - SKIPPED.length()))
                    : jars.contains(name);
            if (!isNeeded) {
                Files.deleteIfExists(file);
            }
        }
    }

    private List<Path> files() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
