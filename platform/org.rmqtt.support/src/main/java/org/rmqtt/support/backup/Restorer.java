package org.rmqtt.support.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import org.rmqtt.support.file.OwnerOnly;

/** Carries a {@link RestorePlan} out. It deletes nothing: existing files are moved aside, and moved back after a failure. */
public final class Restorer {
    private interface Undo {
        void run() throws IOException;
    }

    private interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private final RestorePlan plan;
    private final Path dataDir;
    private final Deque<Undo> undos = new ArrayDeque<>();
    private final Set<Path> changedDirectories = new HashSet<>();
    private final SortedSet<Path> asides = new TreeSet<>();

    private Restorer(RestorePlan plan) {
        this.plan = plan;
        dataDir = plan.target().dataDir();
    }

    /** Creates a data directory, so that it can be locked. It belongs to the owner of its parent. */
    public static void createDataDir(Path dataDir) throws IOException {
        if (!Files.isDirectory(dataDir)) {
            Path parent = dataDir.resolve("..").normalize();
            createDataDir(parent);
            FileTrees.handOver(OwnerOnly.createDirectory(dataDir), parent);
            FileTrees.sync(parent);
        }
    }

    /**
     * The caller has locked the data directory.
     *
     * @return the directories to which existing files were moved
     */
    public static SortedSet<Path> run(RestorePlan plan, Locks locks, Instant now, Consumer<String> progressLines)
            throws IOException {
        for (Path journal : plan.journals()) {
            if (!locks.tryLockJournal(journal)) {
                throw new IOException("a node is using the store " + journal + "; stop it first");
            }
        }
        Restorer restorer = new Restorer(plan);
        try {
            restorer.apply(now, progressLines);
        } catch (IOException | RuntimeException e) {
            restorer.rollBack(e);
            throw e;
        }
        return restorer.asides;
    }

    private void apply(Instant now, Consumer<String> progressLines) throws IOException {
        Path marker = dataDir.resolve(DataFiles.INCOMPLETE);
        if (Files.notExists(marker)) {
            create(marker, out -> {});
            FileTrees.sync(dataDir);
        }
        moveAside("replaced-" + now.truncatedTo(ChronoUnit.MILLIS).toString().replaceAll("[-:]", ""));
        Map<Path, ZipEntry> copies = plan.copies();
        long bytes = copies.values().stream().mapToLong(ZipEntry::getSize).sum();
        Progress progress = new Progress(
                progressLines, "Restoring", copies.size() + plan.texts().size(), bytes);
        for (Map.Entry<Path, ZipEntry> copy : copies.entrySet()) {
            create(copy.getKey(), out -> plan.archive().copy(copy.getValue(), out, progress::add));
            Files.setLastModifiedTime(copy.getKey(), modified(copy.getValue()));
        }
        for (Map.Entry<Path, byte[]> text : plan.texts().entrySet()) {
            create(text.getKey(), out -> out.write(text.getValue()));
        }
        Path jars = plan.target().pluginsDir();
        if (jars != null) {
            createDirectory(jars);
        }
        plan.target().record();
        deleteRaftDirectories();
        for (Path directory : changedDirectories) {
            FileTrees.sync(directory);
        }
        Files.delete(marker);
        FileTrees.sync(dataDir);
    }

    private static FileTime modified(ZipEntry entry) {
        try {
            return FileTime.from(Instant.parse(Objects.toString(entry.getComment(), "")));
        } catch (DateTimeParseException e) {
            return FileTime.fromMillis(entry.getTime());
        }
    }

    /** File by file, because a directory may be a mount point or a link to another disk. */
    private void moveAside(String name) throws IOException {
        for (Map.Entry<Path, Path> displaced : plan.displaced().entrySet()) {
            Path file = displaced.getKey();
            Path root = displaced.getValue();
            Path aside = root.resolve(name).resolve(root.relativize(file));
            createDirectory(parent(aside));
            Files.move(file, aside);
            undos.push(() -> Files.move(aside, file));
            asides.add(root.resolve(name));
            changedDirectories.add(parent(aside));
            changedDirectories.add(parent(file));
        }
    }

    /** An empty directory of a Raft log would count as a damaged log. */
    private void deleteRaftDirectories() throws IOException {
        if (!Inventory.hasLog(plan.raftDir())) {
            FileTrees.delete(plan.raftDir().resolve("log"));
        }
    }

    private void create(Path file, Content content) throws IOException {
        createDirectory(parent(file));
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (FileChannel channel = FileChannel.open(file, options, OwnerOnly.fileAttributes(file))) {
            undos.push(() -> Files.deleteIfExists(file));
            content.writeTo(Channels.newOutputStream(channel));
            channel.force(true);
        }
        FileTrees.handOver(file, dataDir);
        changedDirectories.add(parent(file));
    }

    private void createDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectory(parent(directory));
            OwnerOnly.restrictDirectory(Files.createDirectory(directory));
            undos.push(() -> Files.deleteIfExists(directory));
            FileTrees.handOver(directory, dataDir);
            changedDirectories.add(parent(directory));
        }
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    /** The marker goes last, so it stays if a step fails. */
    private void rollBack(Exception failure) throws IOException {
        try {
            while (!undos.isEmpty()) {
                undos.pop().run();
            }
        } catch (IOException e) {
            throw new IOException(
                    "the restore failed (" + failure + ") and could not be undone (" + e
                            + "). The previous files are in " + asides
                            + ". Fix the cause, and restore again with --force",
                    e);
        }
    }
}
