package org.rmqtt.support.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import org.rmqtt.support.toml.FileText;
import org.rmqtt.support.toml.TomlText;

/** Decides which files a restore writes, and which existing ones it moves aside. Planning changes nothing. */
public final class RestorePlan {
    /** Beside the main file: where files go that lay outside the node's directories. */
    private static final String EXTERNAL_DIR = "external";

    private final Archive archive;
    private final NodeLayout target;
    private final Relocation relocation = new Relocation();
    private final SortedMap<Path, ZipEntry> copies = new TreeMap<>();
    private final SortedMap<Path, byte[]> texts = new TreeMap<>();

    /** Existing files, each with the directory below which it is moved aside. */
    private final SortedMap<Path, Path> displaced = new TreeMap<>();

    /** Existing files that stay although the data directory contains them. */
    private final Set<Path> retained = new HashSet<>();

    private final SortedSet<Path> conflicts = new TreeSet<>();
    private final List<Path> journals = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private String configuredId = "";
    private Path raftDir;

    private RestorePlan(Archive archive, NodeLayout target) {
        this.archive = archive;
        this.target = target;
        raftDir = target.dataDir().resolve(DataFiles.RAFT);
    }

    /**
     * Plans a restore.
     *
     * @param keepsConfig whether the configuration files stay as they are
     * @param foundsCluster whether the node's next start creates a new cluster from the archive's cluster state
     */
    public static RestorePlan of(Archive archive, NodeLayout target, boolean keepsConfig, boolean foundsCluster)
            throws IOException {
        RestorePlan plan = new RestorePlan(archive, target);
        Path main = target.configFile();
        if (main != null && archive.hasConfiguration() && !keepsConfig) {
            plan.planConfiguration(main);
        } else if (main != null) {
            plan.retained.add(main);
            plan.retained.addAll(new NodeSettings(target, Map.of()).pluginConfigFiles());
            plan.archived(Manifest.CONFIG).keySet().forEach(name -> plan.retained.add(main.resolveSibling(name)));
        }
        plan.planJars();
        plan.planData();
        if (main != null) {
            plan.retainNewerCertificate(main);
            plan.retainLaterRevocations(main);
        }
        if (foundsCluster) {
            Path state = target.dataDir()
                    .resolve(archive.has(DataFiles.SNAPSHOT) ? DataFiles.SNAPSHOT : DataFiles.RAFT_COPY);
            plan.texts.put(
                    target.dataDir().resolve("cluster.request"),
                    ("at-start\nrestore\n" + state + "\n").getBytes(UTF_8));
        }
        return plan;
    }

    /** The entries below a prefix, by the rest of their names. */
    private SortedMap<String, ZipEntry> archived(String prefix) {
        SortedMap<String, ZipEntry> found = new TreeMap<>();
        archive.entries().stream()
                .filter(entry -> entry.getName().startsWith(prefix))
                .forEach(entry -> found.put(entry.getName().substring(prefix.length()), entry));
        return found;
    }

    private void planConfiguration(Path main) throws IOException {
        Path directory = main.resolveSibling(".").normalize();
        Manifest manifest = archive.manifest();
        relocation.moveDirectory(manifest.get(Manifest.DATA_DIR), target.dataDir());
        relocation.moveDirectory(manifest.get(Manifest.CONFIG_DIR), directory);
        relocation.moveDirectory(manifest.get(Manifest.REAL_CONFIG_DIR), directory);
        for (Map.Entry<String, ZipEntry> file : archived(Manifest.CONFIG).entrySet()) {
            copy(file.getValue(), directory.resolve(file.getKey()), directory);
        }
        Map<String, Path> moved = new TreeMap<>();
        for (Manifest.Reference reference : manifest.references()) {
            planReference(reference, directory).ifPresent(file -> moved.put(reference.value(), file));
        }
        moved.forEach((value, file) -> relocation.moveFile(value, file.toString()));
        planTomlFiles(main, directory);
        Optional<byte[]> overrides = archive.read(NodeSettings.OVERRIDES);
        if (overrides.isPresent()) {
            texts.put(target.dataDir().resolve(NodeSettings.OVERRIDES), relocation.overrides(overrides.get()));
        }
        moved.forEach((value, file) -> {
            if (!relocation.hasReplaced(value)) {
                notes.add("An environment variable named " + value + "; set it to " + file);
            }
        });
        if (relocation.hasReplacedAny()) {
            notes.add("Paths in the configuration files were changed to the new directories");
        }
    }

    /** Returns the file's new place, if the configuration must name that. Nothing is written to a path that the archive gives. */
    private Optional<Path> planReference(Manifest.Reference reference, Path directory) throws IOException {
        String entry = reference.entry();
        Optional<Path> present = NodeSettings.findFile(reference.value(), target.configFile(), target.workingDir());
        ZipEntry external = archive.entry(entry).orElse(null);
        if (external == null) {
            if (entry.isEmpty() && present.isEmpty()) {
                notes.add("The configuration names " + reference.value()
                        + ", which is neither in the archive nor on this machine. Copy it there");
            }
            return Optional.empty();
        }
        Path file;
        if (entry.startsWith(Manifest.EXTERNAL)) {
            if (present.isPresent() && hasContent(present.get(), external)) {
                return Optional.empty();
            }
            file = directory.resolve(EXTERNAL_DIR).resolve(entry.substring(Manifest.EXTERNAL.length()));
            copy(external, file, directory);
            if (present.isPresent()) {
                notes.add(present.get() + " has changed since the backup, and stays in use. Its archived version is "
                        + file);
                return Optional.empty();
            }
            notes.add(reference.value() + " does not exist here, and was restored as " + file);
        } else if (entry.startsWith(Manifest.CONFIG)) {
            file = directory.resolve(entry.substring(Manifest.CONFIG.length()));
        } else if (!entry.startsWith(Manifest.RESERVED)) {
            file = target.dataDir().resolve(entry);
        } else {
            return Optional.empty();
        }
        Path named = NodeSettings.toPath(reference.value()).orElse(Path.of(""));
        boolean isUnmoved = FileTrees.isSame(directory.resolve(named), file)
                || FileTrees.isSame(target.workingDir().resolve(named), file);
        return isUnmoved ? Optional.empty() : Optional.of(file);
    }

    private void planTomlFiles(Path main, Path directory) throws IOException {
        byte[] content = relocation.toml(archive.read(Manifest.MAIN_FILE).orElseThrow());
        Path pluginConfig = directory
                .resolve(NodeSettings.value(FileText.of(content).text(), NodeSettings.PLUGINS_DIR)
                        .flatMap(NodeSettings::toPath)
                        .orElse(Path.of("plugins")))
                .normalize();
        boolean isInUseHere = Files.exists(main)
                && new NodeSettings(target, Map.of()).pluginConfigDir().equals(Optional.of(pluginConfig));
        if (!pluginConfig.startsWith(directory) && !isInUseHere) {
            pluginConfig = directory.resolve("plugins");
            content =
                    Relocation.edit(content, text -> TomlText.of(text).with(NodeSettings.PLUGINS_DIR, "\"plugins/\""));
            notes.add("plugins.dir lay outside the configuration directory, and is now " + pluginConfig);
        }
        write(content, main, directory);
        SortedMap<String, ZipEntry> files = archived(Manifest.PLUGIN_CONFIG);
        Path root = pluginConfig.startsWith(directory) ? directory : pluginConfig;
        for (Map.Entry<String, ZipEntry> file : files.entrySet()) {
            write(relocation.toml(archive.read(file.getValue())), pluginConfig.resolve(file.getKey()), root);
        }
        for (Path file : FileTrees.list(pluginConfig, ".toml")) {
            if (!file.equals(main) && !files.containsKey(file.getFileName().toString())) {
                replace(file, root);
            }
        }
    }

    /** The archived certificate may have expired, and the CA may be unreachable. */
    private void retainNewerCertificate(Path main) throws IOException {
        Optional<byte[]> settings = archive.read(AcmeFile.SETTINGS_ENTRY);
        if (settings.isEmpty()) {
            return;
        }
        Path file = main.resolveSibling(AcmeFile.path(relocation.toml(settings.get())))
                .normalize();
        ZipEntry entry = copies.get(file);
        if (entry != null && AcmeFile.isNewer(file, archive.read(entry))) {
            retain(file, "has a newer ACME certificate than the archive, and stays");
        }
    }

    /** The archived CRL would readmit the devices that were revoked since. */
    private void retainLaterRevocations(Path main) throws IOException {
        Optional<byte[]> ca = archive.read(CrlFile.CA_ENTRY);
        for (String name : CrlFile.NAMES) {
            Path file = main.resolveSibling(name).normalize();
            ZipEntry entry = copies.get(file);
            if (entry != null && ca.isPresent() && CrlFile.revokesMore(file, archive.read(entry), ca.get())) {
                retain(file, "has later revocations than the archive, and stays: those certificates remain revoked");
            }
        }
    }

    /** Cancels the planned replacement of a file. */
    private void retain(Path file, String reason) {
        copies.remove(file);
        displaced.remove(file);
        conflicts.remove(file);
        notes.removeIf(note -> note.startsWith(file + " "));
        notes.add(file + " " + reason);
    }

    private void planJars() throws IOException {
        Path directory = target.pluginsDir();
        if (directory == null) {
            return;
        }
        SortedMap<String, ZipEntry> jars = archived(Manifest.JARS);
        for (Map.Entry<String, ZipEntry> jar : jars.entrySet()) {
            copy(jar.getValue(), directory.resolve(jar.getKey()), directory);
        }
        for (Path jar : FileTrees.list(directory, ".jar")) {
            if (archive.manifest().get(Manifest.PLUGINS_DIR).isEmpty()) {
                retained.add(jar);
            } else if (!jars.containsKey(jar.getFileName().toString())) {
                replace(jar, directory);
            }
        }
    }

    private void planData() throws IOException {
        Path data = target.dataDir();
        Map<Path, byte[]> planned = new HashMap<>(texts);
        displaced.keySet().forEach(file -> planned.putIfAbsent(file, new byte[0]));
        if (archive.isComplete()) {
            planned.putIfAbsent(
                    data.resolve(NodeSettings.OVERRIDES),
                    archive.read(NodeSettings.OVERRIDES).orElse(new byte[0]));
        }
        planned.put(data.resolve("node-id"), archive.nodeId().getBytes(UTF_8));
        NodeSettings settings = new NodeSettings(target, planned);
        configuredId = settings.nodeId();
        Path sessions = settings.sessionsDir(archive.nodeId().isEmpty() ? configuredId : archive.nodeId());
        Path raft = settings.raftDir();
        raftDir = raft;
        journals.addAll(List.of(sessions, data.resolve(DataFiles.MESSAGES)));
        clearStore(sessions, "storage.disk.path", "lock", !archived("sessions/").isEmpty());
        clearStore(raft, "storage.dir", "identity", false);
        FileTrees.walk(data, (name, path) -> DataFiles.isLocal(name) || isKept(path))
                .forEach((name, file) -> {
                    boolean isReplaced = archive.isComplete()
                            || archive.has(name)
                            || name.equals("node-id")
                            || name.startsWith("cluster.")
                            || file.startsWith(sessions)
                            || file.startsWith(raft);
                    if (isReplaced) {
                        displaced.putIfAbsent(file, data);
                        if (!DataFiles.isDisposable(name)) {
                            conflicts.add(data);
                        }
                    }
                });
        for (ZipEntry entry : archive.entries()) {
            String name = entry.getName();
            Path file = name.startsWith("sessions/")
                    ? sessions.resolve(name.substring("sessions/".length()))
                    : data.resolve(name);
            if (!DataFiles.isDisposable(name)
                    && !name.startsWith("raft/")
                    && !texts.containsKey(file)
                    && !isKept(file)) {
                copies.put(file, entry);
            }
        }
        if (!archived("sessions/").isEmpty()) {
            texts.put(sessions.resolve(DataFiles.RESTORED), new byte[0]);
        }
    }

    private boolean isKept(Path file) {
        return retained.contains(file) || file.endsWith("lock") || FileTrees.isSame(file, archive.file());
    }

    /**
     * A store outside the data directory must exist, so that the operator has chosen it and not only the archive.
     *
     * @param signature a file that every such store has
     */
    private void clearStore(Path store, String key, String signature, boolean isWritten) throws IOException {
        if (store.startsWith(target.dataDir())) {
            return;
        }
        if (isWritten && !Files.isDirectory(store)) {
            throw new IOException(key + " names " + store + ", which does not exist on this machine."
                    + " Create that directory, or override the key with its environment variable");
        }
        SortedMap<String, Path> files = FileTrees.walk(
                store, (name, path) -> name.startsWith("replaced-") || name.equals("lost+found") || isKept(path));
        if (!files.isEmpty() && Files.notExists(store.resolve(signature))) {
            throw new IOException(key + " names " + store + ", which contains other files than those of a node");
        }
        Optional<Path> original = NodeSettings.toPath(archive.manifest().get(Manifest.DATA_DIR))
                .filter(directory -> directory.isAbsolute() && Files.isDirectory(directory))
                .filter(directory -> !FileTrees.isSame(directory, target.dataDir()));
        if (!files.isEmpty() && original.isPresent()) {
            throw new IOException(key + " names " + store + ", which the node in "
                    + Archive.printable(original.get().toString())
                    + " uses too. Override the key with its environment variable, for this command and for the"
                    + " restored node. To replace that node instead, first rename its data directory");
        }
        if (isWritten) {
            notes.add(key + " names " + store + ", so the journal was restored there");
        }
        for (Path file : files.values()) {
            displaced.put(file, store);
            conflicts.add(store);
        }
    }

    private void copy(ZipEntry entry, Path file, Path root) throws IOException {
        if (hasContent(file, entry)) {
            retained.add(file);
        } else {
            replace(file, root);
            copies.put(file, entry);
            // the node would take the restore of a password file for an edit that withdraws the later users
            Path loaded = file.resolveSibling(file.getFileName() + ".loaded");
            if (Files.isRegularFile(loaded)) {
                displaced.put(loaded, root);
            }
        }
    }

    private void write(byte[] content, Path file, Path root) throws IOException {
        if (Files.isRegularFile(file) && Arrays.equals(Files.readAllBytes(file), content)) {
            retained.add(file);
        } else {
            replace(file, root);
            texts.put(file, content);
        }
    }

    /** Moves a configuration file or a jar aside, if it exists. */
    private void replace(Path file, Path root) {
        if (!Files.isDirectory(file) && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            displaced.put(file, root);
            conflicts.add(file);
            if (Files.isSymbolicLink(file)) {
                notes.add(file + " was a symbolic link, and is no longer one. Changes to " + FileTrees.real(file)
                        + " do not reach the node until you create the link again");
            }
        }
    }

    private static boolean hasContent(Path file, ZipEntry entry) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file) || Files.size(file) != entry.getSize()) {
            return false;
        }
        try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(file), new CRC32())) {
            in.transferTo(OutputStream.nullOutputStream());
            return in.getChecksum().getValue() == entry.getCrc();
        }
    }

    /** The existing files and directories whose content the restore replaces. */
    public SortedSet<Path> conflicts() {
        return conflicts;
    }

    /** What the operator must know or do. */
    public List<String> notes() {
        return notes.stream().map(Archive::printable).toList();
    }

    /** The id that the node will have without {@code --id}. */
    public String configuredId() {
        return configuredId;
    }

    Archive archive() {
        return archive;
    }

    NodeLayout target() {
        return target;
    }

    SortedMap<Path, ZipEntry> copies() {
        return copies;
    }

    SortedMap<Path, byte[]> texts() {
        return texts;
    }

    SortedMap<Path, Path> displaced() {
        return displaced;
    }

    Path raftDir() {
        return raftDir;
    }

    List<Path> journals() {
        return journals;
    }
}
