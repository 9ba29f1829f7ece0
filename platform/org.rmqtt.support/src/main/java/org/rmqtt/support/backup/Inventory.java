package org.rmqtt.support.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The files that the backup of a node has, by the names of their entries. */
public final class Inventory {
    /**
     * What lies beside the main file without being named in it: the defaults of keys, and the CA of {@code rmqttd init}. The directory is
     * not archived as a whole, because it may be somebody's home directory.
     */
    private static final List<String> IMPLIED = List.of(
            "passwd",
            "passwd.loaded",
            "passwd.withdrawn",
            "acme.pem",
            "ca.pem",
            "ca.key",
            "crl.pem",
            "server.pem",
            "server.key",
            "server-ecdsa.pem",
            "server-ecdsa.key",
            "ticket.secret",
            "issued",
            "certs");

    /** With those that a start needs to complete an interrupted rename, or to refuse an incomplete copy. */
    private static final Pattern JOURNAL_FILE = Pattern.compile("[^/]*\\.segment(\\.replaced)?|synced|node-id|partial");

    /** A setting that can only be the path of a certificate, a key or a CRL. The ACME plug-in creates its own file. */
    private static final Pattern KEY_FILE = Pattern.compile("(?!.*acme\\.pem$)[\\w./-]+\\.(pem|key|crt)");

    private static final String ACL_FILE = "rmqtt-acl.toml";

    /** Whether files outside the node's directories are archived. */
    public enum ExternalFiles {
        INCLUDE,
        /** For a remote caller, who could otherwise read any file of the machine by naming it in a setting. */
        OMIT
    }

    private final NodeLayout layout;
    private final NodeSettings settings;
    private final String nodeId;
    private final SortedMap<String, Path> entries = new TreeMap<>();
    private final Map<Path, String> namesByFile = new HashMap<>();
    private final List<String> missing = new ArrayList<>();
    private final List<Manifest.Reference> references = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    private Inventory(NodeLayout layout) throws IOException {
        this.layout = layout;
        settings = new NodeSettings(layout, Map.of());
        nodeId = settings.nodeId();
    }

    /** The caller has locked the data directory. Adds the locks of the journals. */
    public static Inventory ofStoppedNode(NodeLayout layout, Locks locks) throws IOException {
        Inventory inventory = new Inventory(layout);
        inventory.addConfiguration(ExternalFiles.INCLUDE);
        Path raft = inventory.settings.raftDir();
        boolean hasLog = hasLog(raft);
        if (hasLog) {
            inventory.addTree(DataFiles.RAFT_COPY + "/", raft);
        }
        // without a log, the node may have been restored and not started yet
        inventory.addData(locks, !hasLog);
        return inventory;
    }

    /**
     * What {@code staging} has replaces the files of the same top-level name, which the node is writing. Plug-ins share {@code config}, so there it
     * replaces single files.
     */
    public static Inventory ofRunningNode(NodeLayout layout, Path staging, ExternalFiles external, Locks locks)
            throws IOException {
        Inventory inventory = new Inventory(layout);
        inventory.addTree("", staging);
        inventory.addConfiguration(external);
        inventory.addData(locks, false);
        Path raft = inventory.settings.raftDir();
        if (!inventory.isOfCluster() && hasLog(raft)) {
            inventory.notes.add(
                    "Not archived: the Raft log in " + raft + ", because rmqtt-cluster-raft is not running");
        }
        return inventory;
    }

    static boolean hasLog(Path raftDir) throws IOException {
        return !FileTrees.walk(raftDir.resolve("log"), (name, path) -> false).isEmpty();
    }

    private void addData(Locks locks, boolean includesClusterState) throws IOException {
        Map<String, Path> journals = Map.of(
                DataFiles.SESSIONS, settings.sessionsDir(nodeId),
                DataFiles.MESSAGES, layout.dataDir().resolve(DataFiles.MESSAGES));
        Set<String> covered = entries.keySet().stream()
                .map(name -> name.startsWith("config/") ? name : name.split("/", 2)[0])
                .collect(Collectors.toSet());
        for (Map.Entry<String, Path> journal : journals.entrySet()) {
            if (!covered.contains(journal.getKey())) {
                if (!locks.tryLockJournal(journal.getValue())) {
                    throw new IOException("the store " + journal.getValue()
                            + " is in use, but offers no snapshot; try again when the node has started");
                }
                addJournal(journal.getKey() + "/", journal.getValue());
            }
        }
        Path raft = settings.raftDir();
        FileTrees.walk(
                        layout.dataDir(),
                        (name, path) -> DataFiles.isDisposable(name)
                                || covered.contains(name)
                                || journals.containsKey(name)
                                || journals.containsValue(path)
                                || name.equals(DataFiles.RAFT)
                                || path.equals(raft)
                                || (DataFiles.isClusterState(name) && !includesClusterState)
                                || namesByFile.containsKey(path))
                .forEach(this::add);
        entries.keySet().stream()
                .filter(name -> name.matches("[^/]+\\.expected"))
                .map(name -> name.replaceFirst("\\.expected$", ""))
                .filter(name -> !entries.containsKey(name))
                .forEach(name -> addMissing(layout.dataDir().resolve(name).toString()));
        if (entries.containsKey("acl-rules-configured") && !entries.containsKey(Manifest.PLUGIN_CONFIG + ACL_FILE)) {
            addMissing(ACL_FILE);
        }
    }

    /** A setting could name any directory, so only a journal's own files are taken from another one than the default. */
    private void addJournal(String prefix, Path directory) throws IOException {
        if (directory.equals(layout.dataDir().resolve(prefix))) {
            addTree(prefix, directory);
            return;
        }
        FileTrees.walk(directory, (name, path) -> !JOURNAL_FILE.matcher(name).matches())
                .forEach((name, file) -> add(prefix + name, file));
    }

    private void addTree(String prefix, Path root) throws IOException {
        FileTrees.walk(root, (name, path) -> DataFiles.isDisposable(prefix + name))
                .forEach((name, file) -> add(prefix + name, file));
    }

    private void add(String name, Path file) {
        if (namesByFile.putIfAbsent(file, name) == null) {
            entries.put(name, file);
        }
    }

    private void addConfiguration(ExternalFiles external) throws IOException {
        Path main = layout.configFile();
        if (main != null) {
            if (!Files.isReadable(main)) {
                throw new IOException("the configuration file " + main
                        + " does not exist or is not readable; if it has moved, select it with -f");
            }
            add(Manifest.MAIN_FILE, main);
            settings.pluginConfigFiles().forEach(file -> add(Manifest.PLUGIN_CONFIG + file.getFileName(), file));
            for (String name : IMPLIED) {
                addImplied(name, main.resolveSibling(name));
            }
        }
        Path jars = layout.pluginsDir();
        if (jars != null) {
            FileTrees.list(jars, ".jar").forEach(jar -> add(Manifest.JARS + jar.getFileName(), jar));
        }
        for (String value : new TreeSet<>(settings.strings())) {
            Optional<Path> file = NodeSettings.findFile(value, main, layout.workingDir());
            if (file.isPresent()) {
                addNamed(value, file.get(), external);
            } else if (KEY_FILE.matcher(value).matches()) {
                addMissing(value);
            }
        }
    }

    private void addImplied(String name, Path path) throws IOException {
        if (Files.isRegularFile(path)) {
            addIfReadable(Manifest.CONFIG + name, path);
        } else if (Files.isReadable(path)) {
            FileTrees.walk(path, (below, file) -> false)
                    .forEach((below, file) -> addIfReadable(Manifest.CONFIG + name + "/" + below, file));
        } else if (Files.exists(path)) {
            notes.add("Not archived: " + path + " is not readable");
        } else if (Files.exists(path.resolveSibling(name + ".loaded"))) {
            addMissing(path.toString());
        }
    }

    private void addMissing(String file) {
        missing.add(file);
        notes.add("Not archived: " + file + " is missing");
    }

    private void addNamed(String value, Path file, ExternalFiles external) {
        Optional<String> inConfigDir = layout.configDir().flatMap(directory -> below(directory, file));
        Optional<String> inDataDir = below(layout.dataDir(), file);
        boolean isBeside = layout.configDir()
                .filter(directory -> !Path.of(value).isAbsolute()
                        && directory.resolve(value).normalize().equals(file))
                .isPresent();
        if (inDataDir.isPresent() && !isInInnerConfigDir(file)) {
            // the walk of the data directory decides
            references.add(new Manifest.Reference(value, inDataDir.get()));
        } else if (inConfigDir.isPresent()) {
            String entry = addIfReadable(Manifest.CONFIG + inConfigDir.get(), file);
            if (!isBeside) {
                references.add(new Manifest.Reference(value, entry));
            }
        } else if (external == ExternalFiles.INCLUDE) {
            String name = Manifest.EXTERNAL + references.size() + "-" + file.getFileName();
            references.add(new Manifest.Reference(value, addIfReadable(name, file)));
            if (namesByFile.containsKey(file)) {
                notes.add("Also archived: " + file + ", which the configuration names");
            }
        } else {
            references.add(new Manifest.Reference(value, ""));
        }
    }

    private boolean isInInnerConfigDir(Path file) {
        return layout.configDir()
                .filter(directory -> directory.startsWith(layout.dataDir()) && file.startsWith(directory))
                .isPresent();
    }

    /** The directory may be reached through a link, as in the Debian package. A link to a file counts where it lies. */
    private static Optional<String> below(Path directory, Path file) {
        if (file.startsWith(directory)) {
            return Optional.of(FileTrees.relative(directory, file));
        }
        Path realDirectory = FileTrees.real(directory);
        Path realFile = FileTrees.real(file.resolveSibling(".")).resolve(file.getFileName());
        return Optional.of(realFile)
                .filter(path -> path.startsWith(realDirectory))
                .map(path -> FileTrees.relative(realDirectory, path));
    }

    /** Returns the name of the file's entry, or an empty string. */
    private String addIfReadable(String name, Path file) {
        if (!Files.isReadable(file)) {
            notes.add("Not archived: " + file + " is not readable");
            return "";
        }
        if (!entries.containsKey(name)) {
            add(name, file);
        }
        return namesByFile.getOrDefault(file, name);
    }

    SortedMap<String, Path> entries() {
        return entries;
    }

    /** What an operator should know about files that are, or are not, in the archive. */
    public List<String> notes() {
        return notes.stream().distinct().toList();
    }

    public String nodeId() {
        return nodeId;
    }

    /** Says how recent the cluster state is, if there is one. */
    public Optional<String> logPosition() throws IOException {
        return LogPosition.describe(
                entries.keySet(), name -> Files.readAllBytes(Objects.requireNonNull(entries.get(name))));
    }

    public boolean isOfCluster() {
        return entries.keySet().stream().anyMatch(DataFiles::isClusterState);
    }

    void describeIn(Manifest manifest) {
        manifest.set(Manifest.NODE, nodeId);
        manifest.set(Manifest.DATA_DIR, layout.dataDir());
        Optional.ofNullable(layout.configFile()).ifPresent(file -> manifest.set(Manifest.CONFIG_FILE, file));
        Optional.ofNullable(layout.pluginsDir()).ifPresent(directory -> manifest.set(Manifest.PLUGINS_DIR, directory));
        layout.configDir().ifPresent(directory -> {
            manifest.set(Manifest.CONFIG_DIR, directory);
            manifest.set(Manifest.REAL_CONFIG_DIR, FileTrees.real(directory));
        });
        manifest.setReferences(references);
        if (!missing.isEmpty()) {
            manifest.set(Manifest.MISSING, String.join(", ", missing));
        }
    }
}
