package org.rmqtt.support.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** A backup that has been verified, from this release or from an earlier one, whose archives have no manifest. */
public final class Archive implements Closeable {
    private static final int MAX_TEXT_BYTES = 16 << 20;

    private final Path file;
    private final String label;
    private final ZipFile zip;
    private final SortedMap<String, ZipEntry> entries = new TreeMap<>();
    private Manifest manifest = new Manifest(new Properties());

    private Archive(Path file, String label, ZipFile zip) {
        this.file = file;
        this.label = label;
        this.zip = zip;
    }

    /**
     * Reads and checks the whole file.
     *
     * @param label how messages name it
     * @param level the highest format level that this release reads
     */
    public static Archive verify(Path file, String label, int level, Consumer<String> progressLines)
            throws IOException {
        Archive archive = new Archive(file, label, open(file, label));
        try {
            archive.index();
            archive.checkFormat(level);
            Progress progress = new Progress(progressLines, "Verifying", archive.entries.size(), archive.bytes());
            for (ZipEntry entry : archive.entries.values()) {
                archive.copy(entry, OutputStream.nullOutputStream(), progress::add);
            }
            return archive;
        } catch (IOException | RuntimeException e) {
            archive.close();
            throw e;
        }
    }

    private static ZipFile open(Path file, String label) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException(label + " is a directory, not a backup archive. To restore the result of"
                    + " `rmqttd store backup`, put it in place of `sessions` in the data directory");
        }
        String magic;
        try (InputStream in = Files.newInputStream(file)) {
            magic = new String(in.readNBytes(4), UTF_8);
        }
        if (magic.equals("RMQS")) {
            throw new IOException(label + " is a cluster snapshot; restore it with `rmqttd cluster restore`");
        }
        try {
            return new ZipFile(file.toFile());
        } catch (ZipException | EOFException e) {
            throw new IOException(
                    magic.startsWith("PK")
                            ? label + " is truncated or corrupt; copy it again"
                            : label + " is not an RMQTT backup: it is " + (magic.isEmpty() ? "empty" : "no zip file"),
                    e);
        }
    }

    private void index() throws IOException {
        List<? extends ZipEntry> all;
        try {
            all = Collections.list(zip.entries());
        } catch (IllegalArgumentException e) {
            throw new IOException(label + " is corrupt: the name of an entry is not UTF-8", e);
        }
        for (ZipEntry entry : all) {
            String name = entry.getName();
            if (!isContained(entry.isDirectory() ? name.substring(0, name.length() - 1) : name)) {
                throw new IOException(
                        label + " is refused: its entry " + printable(name) + " points outside the target directory");
            }
            if (!entry.isDirectory() && entries.put(name, entry) != null) {
                throw corrupt(name, "occurs twice");
            }
        }
    }

    /** Whether a relative path with slashes stays below any directory that it is resolved against. */
    static boolean isContained(String name) {
        return NodeSettings.toPath(name).filter(path -> path.getRoot() == null).isPresent()
                && List.of(name.split("[/\\\\]", -1)).stream().noneMatch(part -> part.matches("\\.{0,2}|[A-Za-z]:"));
    }

    private void checkFormat(int level) throws IOException {
        ZipEntry described = entries.remove(Manifest.ENTRY);
        if (described == null) {
            boolean isOfEarlierRelease = entries.keySet().stream().noneMatch(name -> name.startsWith(Manifest.RESERVED))
                    && (entries.containsKey(DataFiles.SNAPSHOT)
                            || entries.keySet().stream().anyMatch(name -> name.matches("sessions/.*\\.segment")));
            if (!isOfEarlierRelease) {
                throw new IOException(label + " is not an RMQTT backup: it has no entry " + Manifest.ENTRY);
            }
            return;
        }
        manifest = new Manifest(NodeSettings.properties(read(described)));
        String format = manifest.get(Manifest.FORMAT_KEY);
        if (!format.matches("[1-9]\\d{0,8}")) {
            throw corrupt(Manifest.ENTRY, "has no format version");
        }
        if (Integer.parseInt(format) > Manifest.FORMAT) {
            throw newer("archive format " + format, Manifest.FORMAT);
        }
        if (!Manifest.checksum(entries.values()).equals(manifest.get(Manifest.CHECKSUM))) {
            throw new IOException(label + " is corrupt: entries were added, removed or changed after the backup");
        }
        String stored = NodeSettings.properties(read("level").orElse(new byte[0]))
                .getProperty("level", "")
                .strip();
        if (stored.matches("\\d{1,9}") && Integer.parseInt(stored) > level) {
            throw newer("data of format level " + stored, level);
        }
    }

    private IOException newer(String found, int supported) {
        return new IOException(
                label + " is from a newer release (" + printable(manifest.get(Manifest.RELEASE)) + "): it has " + found
                        + ", and this release reads up to " + supported + ". Restore it with that release");
    }

    private IOException corrupt(String entry, String problem) {
        return new IOException(label + " is corrupt: its entry " + printable(entry) + " " + problem);
    }

    /** The text of an archive must not steer the terminal. */
    static String printable(String text) {
        return text.replaceAll("\\p{Cc}", "?");
    }

    /** {@link ZipFile} checks neither the size nor the checksum. */
    void copy(ZipEntry entry, OutputStream out, LongConsumer copied) throws IOException {
        CRC32 checksum = new CRC32();
        byte[] buffer = new byte[ArchiveWriter.BUFFER_BYTES];
        long left = entry.getSize();
        try (InputStream in = zip.getInputStream(entry)) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                left -= count;
                if (left < 0) {
                    break;
                }
                checksum.update(buffer, 0, count);
                out.write(buffer, 0, count);
                copied.accept(count);
            }
        } catch (ZipException | EOFException e) {
            throw corrupt(entry.getName(), "cannot be decompressed (" + e.getMessage() + ")");
        }
        if (left != 0 || checksum.getValue() != entry.getCrc()) {
            throw corrupt(entry.getName(), "does not match its checksum");
        }
    }

    Optional<byte[]> read(String name) throws IOException {
        ZipEntry entry = entries.get(name);
        return entry == null ? Optional.empty() : Optional.of(read(entry));
    }

    /** For small files, such as those of the configuration. */
    byte[] read(ZipEntry entry) throws IOException {
        if (entry.getSize() > MAX_TEXT_BYTES) {
            throw new IOException(label + " is refused: its entry " + printable(entry.getName())
                    + " exceeds the limit of " + (MAX_TEXT_BYTES >> 20) + " MB");
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        copy(entry, out, count -> {});
        return out.toByteArray();
    }

    Collection<ZipEntry> entries() {
        return entries.values();
    }

    Optional<ZipEntry> entry(String name) {
        return Optional.ofNullable(entries.get(name));
    }

    boolean has(String name) {
        return entries.containsKey(name);
    }

    private long bytes() {
        return entries.values().stream().mapToLong(ZipEntry::getSize).sum();
    }

    Manifest manifest() {
        return manifest;
    }

    Path file() {
        return file;
    }

    /** False for the archive of an earlier release, which has only the sessions and the cluster's snapshot. */
    public boolean isComplete() {
        return !manifest.properties().isEmpty();
    }

    public boolean isOfCluster() {
        return entries.keySet().stream().anyMatch(DataFiles::isClusterState);
    }

    /** Says how recent the cluster state is, if the archive has that information. */
    public Optional<String> logPosition() throws IOException {
        return LogPosition.describe(entries.keySet(), name -> read(name).orElseThrow());
    }

    public boolean hasConfiguration() {
        return has(Manifest.MAIN_FILE);
    }

    /** Whether the node ran with {@code --plugins-dir} and had jars there. */
    public boolean hasJars() {
        return entries.keySet().stream().anyMatch(name -> name.startsWith(Manifest.JARS));
    }

    /** Whether the node has generated its id. */
    public boolean hasAutomaticId() {
        return has("node-id");
    }

    /** Empty if the archive does not say. */
    public String nodeId() throws IOException {
        String id = isComplete()
                ? manifest.get(Manifest.NODE)
                : new String(read("sessions/node-id").orElse(new byte[0]), UTF_8).strip();
        return id.matches("[1-9]\\d{0,9}") ? id : "";
    }

    /** The files that the node lacked at the backup; empty if there were none. */
    public String missingFiles() {
        return printable(manifest.get(Manifest.MISSING));
    }

    /** When it was made; empty if the archive does not say. */
    public String created() {
        return printable(manifest.get(Manifest.CREATED));
    }

    /** The node's configuration file, if it was on the volume of this data directory, as in a pod. */
    public Optional<Path> configFileBeside(Path dataDir) {
        return beside(dataDir, Manifest.CONFIG_FILE)
                .filter(path -> path.toString().endsWith(".toml"));
    }

    /** The same for its directory of jars. */
    public Optional<Path> pluginsDirBeside(Path dataDir) {
        return beside(dataDir, Manifest.PLUGINS_DIR);
    }

    private Optional<Path> beside(Path dataDir, String key) {
        Path volume = dataDir.getParent();
        return NodeSettings.toPath(manifest.get(key))
                .map(Path::normalize)
                .filter(path -> dataDir.toString().equals(manifest.get(Manifest.DATA_DIR)))
                .filter(path -> volume != null && volume.getNameCount() > 0 && path.startsWith(volume));
    }

    @Override
    public void close() throws IOException {
        zip.close();
    }
}
