package org.rmqtt.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.rmqtt.support.backup.ArchiveWriter;
import org.rmqtt.support.backup.DataFiles;
import org.rmqtt.support.backup.FileTrees;
import org.rmqtt.support.backup.Inventory;
import org.rmqtt.support.backup.Locks;
import org.rmqtt.support.backup.NodeLayout;
import org.rmqtt.support.backup.Progress;
import org.rmqtt.support.backup.Snapshots;
import org.rmqtt.support.file.OwnerOnly;
import org.rmqtt.support.file.Terminal;

/**
 * {@code rmqttd backup}. This process writes the archive, with the caller's permissions. A running node only adds the snapshots of its
 * open stores.
 *
 * @param file the archive, or {@link #STANDARD_STREAM}
 */
record BackupRequest(CommandLineOptions node, String file, boolean isForced) implements ToolRequest {
    static final String STANDARD_STREAM = "-";

    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException {
        boolean isStream = file.equals(STANDARD_STREAM);
        if (isStream && Terminal.isAttached()) {
            throw new IOException(
                    "standard output is a terminal; redirect it to a file, and pass -T to docker compose");
        }
        if (!isStream) {
            checkTarget(Path.of(file).toAbsolutePath(), dataDir);
        }
        NodeDirectories.requireReadable(dataDir);
        if (!Files.exists(dataDir.resolve(DataFiles.NODE_LOCK)) && !Files.exists(dataDir.resolve("sessions"))) {
            throw new IOException("no node has run on the data directory " + dataDir + "; select one with --data-dir");
        }
        NodeDirectories.requireComplete(dataDir);
        AtomicReference<Path> staging = new AtomicReference<>(dataDir.resolve(DataFiles.STAGING));
        try (Locks locks = new Locks()) {
            boolean isRunning = locks.lockDataDir(dataDir);
            // after Ctrl-C, the snapshots would otherwise occupy the disk until the next backup
            AtomicBoolean isLocked = new AtomicBoolean(true);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                if (isLocked.get()) {
                    delete(Objects.requireNonNull(staging.get()), err);
                }
            }));
            try {
                NodeLayout layout = layout(dataDir, isRunning);
                if (isRunning) {
                    staging.set(takeSnapshots(dataDir, err));
                }
                Inventory inventory = isRunning
                        ? Inventory.ofRunningNode(
                                layout, Objects.requireNonNull(staging.get()), Inventory.ExternalFiles.INCLUDE, locks)
                        : Inventory.ofStoppedNode(layout, locks);
                String result = isStream ? stream(inventory, err) : write(inventory, err);
                report(inventory, result, isStream ? err : out);
            } finally {
                delete(Objects.requireNonNull(staging.get()), err);
                isLocked.set(false);
            }
        }
        return 0;
    }

    private static void delete(Path staging, PrintStream err) {
        try {
            FileTrees.delete(staging);
        } catch (IOException | UncheckedIOException e) {
            err.println("rmqttd: failed to delete " + staging + "; the next backup deletes it: " + Main.describe(e));
        }
    }

    private void checkTarget(Path target, Path dataDir) throws IOException {
        if (Files.exists(target) && !Files.isRegularFile(target)) {
            throw new IOException(target + " is not a regular file; name a file, or - for standard output");
        }
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS) && !isForced) {
            throw new IOException(target + " exists; choose another name, or replace it with --force");
        }
        if (FileTrees.real(target).startsWith(FileTrees.real(dataDir))) {
            throw new IOException(target + " is in the data directory, so later backups would contain it;"
                    + " choose a file outside " + dataDir);
        }
        Path directory = Objects.requireNonNull(target.getParent());
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new IOException("the directory " + directory + " does not exist or is not writable");
        }
    }

    private NodeLayout layout(Path dataDir, boolean isRunning) throws IOException {
        Optional<NodeLayout> recorded = NodeLayout.ofLastStart(dataDir);
        if (recorded.isPresent()) {
            return isRunning ? recorded.get() : recorded.get().with(node.configFile(), node.pluginsDir());
        }
        return NodeLayout.current(
                dataDir,
                NodeDirectories.of(node).configFile(),
                node.pluginsDir() == null
                        ? NodeDirectories.servicePluginsDir(dataDir).orElse(null)
                        : node.pluginsDir(),
                node.overrides().get("node.id"));
    }

    /** Returns their directory. */
    private static Path takeSnapshots(Path dataDir, PrintStream err) throws IOException {
        if (!Files.isReadable(dataDir.resolve("shell"))) {
            throw new IOException("the node is running, but its shell is not available. Wait until it has started,"
                    + " set shell.enable = true, stop the node, or use POST /api/v1/backup");
        }
        err.println("Taking snapshots on the running node");
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(answer, true, UTF_8);
        int status = new ShellRequest("stagebackup", "").send(dataDir, both, both);
        if (status != 0) {
            throw new IOException(
                    status == 2
                            ? "the node is still starting; wait, stop it, or use `rmqttd store backup`"
                            : answer.toString(UTF_8).strip() + ". The backup of a stopped node needs no space in "
                                    + dataDir);
        }
        Path staging = dataDir.resolve(DataFiles.STAGING);
        if (Files.isDirectory(staging)) {
            return staging;
        }
        Path temporary = Path.of(answer.toString(UTF_8).strip());
        if (!Snapshots.isTemporary(temporary, dataDir.resolve("shell"))) {
            throw new IOException("the node cannot write to " + dataDir + ", and its snapshots in " + temporary
                    + " are not visible to this command; use POST /api/v1/backup, or stop the node");
        }
        err.println("The node cannot write to " + dataDir + ", so the snapshots are in " + temporary);
        return temporary;
    }

    /** {@code System.out} would swallow a write error. */
    private static String stream(Inventory inventory, PrintStream err) throws IOException {
        try (FileOutputStream standardOutput = new FileOutputStream(FileDescriptor.out)) {
            ArchiveWriter.write(inventory, Version.text(), Instant.now(), standardOutput, err::println);
        }
        return "standard output";
    }

    private String write(Inventory inventory, PrintStream err) throws IOException {
        Path target = FileTrees.real(Path.of(file));
        Path directory = Objects.requireNonNull(target.getParent());
        Path partial = Files.createTempFile(directory, ".rmqtt-backup-", ".tmp", OwnerOnly.fileAttributes(target));
        partial.toFile().deleteOnExit();
        try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
            ArchiveWriter.write(
                    inventory, Version.text(), Instant.now(), Channels.newOutputStream(channel), err::println);
            channel.force(true);
        } catch (IOException e) {
            Files.deleteIfExists(partial);
            throw new IOException("failed to write " + target + ": " + Main.describe(e), e);
        }
        Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
        FileTrees.sync(directory);
        return target + " (" + Progress.size(Files.size(target)) + ")";
    }

    private static void report(Inventory inventory, String result, PrintStream out) throws IOException {
        inventory.notes().forEach(out::println);
        out.println("Backup of node " + inventory.nodeId() + " written to " + result);
        out.println("It contains private keys, secrets and message payloads: store it securely.");
        if (inventory.isOfCluster()) {
            out.println(
                    "This node belongs to a cluster. Back up the other nodes now, because each has other messages.");
            inventory.logPosition().ifPresent(out::println);
        }
    }
}
