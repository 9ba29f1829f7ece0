package org.rmqtt.launcher;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.state.BrokerState;
import org.rmqtt.support.backup.Archive;
import org.rmqtt.support.backup.Locks;
import org.rmqtt.support.backup.NodeLayout;
import org.rmqtt.support.backup.RestorePlan;
import org.rmqtt.support.backup.Restorer;
import org.rmqtt.support.file.OwnerOnly;
import org.rmqtt.support.file.Terminal;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code rmqttd restore}: selects the target directories, and refuses what the operator has not asked for. */
record RestoreRequest(CommandLineOptions node, String file, Role role, boolean isForced, boolean keepsConfig)
        implements ToolRequest {
    private static final int SHOWN_CONFLICTS = 20;

    /** What the restored node does in a cluster. */
    enum Role {
        UNSPECIFIED,
        FOUNDER,
        MEMBER
    }

    static RestoreRequest of(CommandLineOptions node, ParseResult result) {
        boolean founds = result.hasMatchedOption("--new-cluster");
        boolean joins = result.hasMatchedOption("--join");
        if (founds && joins) {
            throw new ParameterException(
                    result.commandSpec().commandLine(), "--new-cluster and --join exclude each other");
        }
        return new RestoreRequest(
                node,
                result.matchedPositionalValue(0, ""),
                founds ? Role.FOUNDER : joins ? Role.MEMBER : Role.UNSPECIFIED,
                result.hasMatchedOption("--force"),
                result.hasMatchedOption("--keep-config"));
    }

    /** The configuration file need not exist yet. */
    @Override
    public boolean needsNode() {
        return false;
    }

    @Override
    public int send(@Nullable Path unused, PrintStream out, PrintStream err) throws IOException {
        if (!file.equals(BackupRequest.STANDARD_STREAM)) {
            restore(Path.of(file), file, out, err);
            return 0;
        }
        Path copy = spool(err);
        try {
            restore(copy, "standard input", out, err);
        } finally {
            Files.deleteIfExists(copy);
        }
        return 0;
    }

    /** A zip file is read from its end. The copy lies on the node's volume, because a container's root is often read-only. */
    private Path spool(PrintStream err) throws IOException {
        if (Terminal.isAttached()) {
            throw new IOException("standard input is a terminal; redirect it from a file, and omit docker's option -t");
        }
        Path directory = Objects.requireNonNullElse(node.dataDir(), Path.of("")).toAbsolutePath();
        while (!Files.isDirectory(directory)) {
            directory = directory.resolve("..").normalize();
        }
        if (!Files.isWritable(directory)) {
            directory = Path.of(System.getProperty("java.io.tmpdir"));
        }
        err.println("Reading the archive from standard input");
        Path copy = Files.createTempFile(directory, ".rmqtt-restore-", ".tmp", OwnerOnly.fileAttributes(directory));
        copy.toFile().deleteOnExit();
        try (OutputStream target = Files.newOutputStream(copy)) {
            System.in.transferTo(target);
        }
        return copy;
    }

    private void restore(Path source, String label, PrintStream out, PrintStream err) throws IOException {
        try (Archive archive = Archive.verify(source, label, BrokerState.LEVEL, err::println);
                Locks locks = new Locks()) {
            NodeLayout target = target(archive);
            Path dataDir = target.dataDir();
            boolean exists = Files.isDirectory(dataDir);
            if (exists) {
                lock(locks, dataDir);
            }
            checkRole(archive);
            RestorePlan plan = RestorePlan.of(archive, target, keepsConfig, role == Role.FOUNDER);
            refuseUnlessForced(plan.conflicts());
            if (!exists) {
                Restorer.createDataDir(dataDir);
                lock(locks, dataDir);
            }
            SortedSet<Path> asides;
            try {
                asides = Restorer.run(plan, locks, Instant.now(), err::println);
            } catch (IOException e) {
                throw new IOException("nothing was restored: " + Main.describe(e), e);
            }
            new RestoreReport(this, archive, target, plan).print(asides, out);
        }
    }

    private static void lock(Locks locks, Path dataDir) throws IOException {
        if (!Files.isWritable(dataDir)) {
            throw new IOException("the data directory " + dataDir + " is not writable; run this as the node's user");
        }
        if (locks.lockDataDir(dataDir)) {
            throw new IOException("a node is running on the data directory " + dataDir
                    + "; stop it first, or select another directory with --data-dir");
        }
    }

    /** Without a founder, the nodes would form an empty cluster and discard the restored messages. */
    private void checkRole(Archive archive) throws IOException {
        if (!archive.isOfCluster()) {
            if (role == Role.FOUNDER) {
                throw new IOException("the archive has no cluster state; restore it without --new-cluster");
            }
            return;
        }
        if (role == Role.UNSPECIFIED) {
            throw new IOException(
                    """
                    the archive is intact, and is from a node of a Raft cluster. Nothing was changed. Add one of these:
                      --new-cluster  on exactly one node, after all nodes have stopped: it restores the cluster state
                      --join         on each other node, or if the cluster is still running""" + archive.logPosition().map(line -> "\n" + line).orElse(""));
        }
        String id = node.overrides().get("node.id");
        if (id != null && !archive.nodeId().isEmpty() && !id.equals(archive.nodeId())) {
            throw new IOException("the archive is from node " + archive.nodeId() + ", but --id is " + id
                    + "; the nodes of a cluster must keep their ids");
        }
    }

    private void refuseUnlessForced(SortedSet<Path> conflicts) throws IOException {
        if (isForced || conflicts.isEmpty()) {
            return;
        }
        StringBuilder text = new StringBuilder("the archive is intact, but restoring it would replace:");
        conflicts.stream()
                .limit(SHOWN_CONFLICTS)
                .forEach(path -> text.append("\n  ").append(path));
        if (conflicts.size() > SHOWN_CONFLICTS) {
            text.append("\n  and ").append(conflicts.size() - SHOWN_CONFLICTS).append(" more");
        }
        throw new IOException(text
                + "\nNothing was changed. Add --force to move these aside, or --keep-config to keep the configuration"
                + " files, or select other places with -f, --data-dir and --plugins-dir.");
    }

    /** Options win, then the last start on that data directory, then the defaults of a start. */
    private NodeLayout target(Archive archive) throws IOException {
        Path dataDir = dataDir(archive);
        Optional<NodeLayout> recorded = NodeLayout.ofLastStart(dataDir);
        Path config = first(
                        node.configFile(),
                        () -> recorded.map(NodeLayout::configFile),
                        () -> archive.configFileBeside(dataDir))
                .or(() -> Optional.ofNullable(NodeDirectories.find()))
                .orElse(archive.hasConfiguration() && !keepsConfig ? Path.of("rmqtt.toml") : null);
        if (config != null && Files.isDirectory(config)) {
            throw new IOException(config + " is a directory; name the file, as in -f " + config.resolve("rmqtt.toml"));
        }
        Path jars = first(
                        node.pluginsDir(),
                        () -> recorded.map(NodeLayout::pluginsDir),
                        () -> archive.pluginsDirBeside(dataDir))
                .or(() -> NodeDirectories.servicePluginsDir(dataDir))
                .orElse(archive.hasJars() ? (config == null ? dataDir : config).resolveSibling("jars") : null);
        return NodeLayout.current(dataDir, config, jars, node.overrides().get("node.id"));
    }

    private static Optional<Path> first(
            @Nullable Path option, Supplier<Optional<Path>> recorded, Supplier<Optional<Path>> archived) {
        return Optional.ofNullable(option).or(recorded).or(archived);
    }

    private Path dataDir(Archive archive) throws IOException {
        if (node.dataDir() != null) {
            return node.dataDir().toAbsolutePath().normalize();
        }
        String archived = archive.hasAutomaticId() ? AutomaticNodeId.AUTO : archive.nodeId();
        String id = node.overrides().getOrDefault("node.id", archived.isEmpty() ? "1" : archived);
        Path config = node.configFile() == null ? NodeDirectories.find() : node.configFile();
        Path found = NodeDirectories.defaultDataDir(Path.of(""), config, id)
                .toAbsolutePath()
                .normalize();
        if (Files.exists(found)) {
            return found;
        }
        if (node.configFile() != null) {
            // as with init: a start finds it there from any working directory
            return node.configFile()
                    .toAbsolutePath()
                    .resolveSibling("data/" + id)
                    .normalize();
        }
        return NodeDirectories.serviceDataDir()
                .filter(service -> !Files.notExists(service.resolve("..").normalize()))
                .orElse(found);
    }
}
