package org.rmqtt.session.storage.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.rmqtt.api.config.Directories;
import org.rmqtt.support.file.OwnerOnly;
import org.rmqtt.support.lock.FolderLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A folder of the file system, used by one process at a time and readable by its owner only. */
public final class DiskFolder implements Folder {
    private static final Logger LOG = LoggerFactory.getLogger(DiskFolder.class);
    private static final String LOCK = "lock";
    private static final String REPLACED = ".replaced";

    private final Path path;
    private final FolderLock lock;

    private volatile FileStore store;

    /**
     * Makes the folder if need be and takes it for this process. Waits a while for one that is about to end.
     *
     * @throws IOException if it cannot be used; the message says why, with the path
     */
    public DiskFolder(Path path) throws IOException {
        this(path, FolderLock.PATIENCE_MILLIS);
    }

    /** Waits so long for another process. */
    public DiskFolder(Path path, long patienceMillis) throws IOException {
        this.path = path;
        try {
            Directories.createDurably(path);
            OwnerOnly.restrictDirectory(path);
            lock = FolderLock.take(path, LOCK, patienceMillis);
        } catch (FolderLock.InUseException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException("the directory " + path + " cannot be written: " + reason(e), e);
        }
        try {
            recoverRenames();
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    /** Finishes or undoes a {@link #rename} on Windows that a crash has interrupted. */
    private void recoverRenames() throws IOException {
        for (String name : names()) {
            if (name.endsWith(REPLACED)) {
                Path target = path.resolve(name.substring(0, name.length() - REPLACED.length()));
                if (Files.exists(target)) {
                    Files.delete(path.resolve(name));
                } else {
                    move(path.resolve(name), target);
                }
            }
        }
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** What an exception of the file system says besides the path. */
    public static String reason(IOException e) {
        String name = e.getClass().getSimpleName().replace("Exception", "");
        return e.getMessage() == null ? name : name + ", " + e.getMessage();
    }

    /** What is written into a folder that has been removed is kept by nobody. */
    private void check() throws IOException {
        if (!lock.isInPlace()) {
            throw new IOException("the directory was removed or replaced while in use; restart the node");
        }
    }

    @Override
    public List<String> names() throws IOException {
        return names(path);
    }

    static List<String> names(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    @Override
    public StoredFile open(String name) throws IOException {
        return new OpenFile(
                FileChannel.open(path.resolve(name), StandardOpenOption.READ, StandardOpenOption.WRITE), this::check);
    }

    @Override
    public StoredFile create(String name) throws IOException {
        check();
        return new OpenFile(create(path.resolve(name)), this::check);
    }

    private static FileChannel create(Path file) throws IOException {
        Set<OpenOption> options = Set.of(
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        return FileChannel.open(file, options, OwnerOnly.fileAttributes(file));
    }

    /** Creates an empty file with mode 0600, and returns it. */
    public static Path createForOwner(Path file) throws IOException {
        return Files.createFile(file, OwnerOnly.fileAttributes(file));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        check();
        Path target = path.resolve(to);
        if (isPosix(path) || !Files.exists(target)) {
            move(path.resolve(from), target);
            return;
        }
        // Windows renames and deletes a file that a FileChannel has open, but does not replace it
        Path replaced = path.resolve(to + REPLACED);
        move(target, replaced);
        try {
            move(path.resolve(from), target);
        } catch (IOException e) {
            move(replaced, target);
            throw e;
        }
        try {
            Files.delete(replaced);
        } catch (IOException e) {
            // the rename has taken effect, so it must not fail any more
            LOG.warn("Cannot delete {}; it will be deleted with {} or at the next start: {}", replaced, to, reason(e));
        }
    }

    private static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(String name) throws IOException {
        check();
        // first, or the next start would take it for an interrupted rename
        Files.deleteIfExists(path.resolve(name + REPLACED));
        Files.deleteIfExists(path.resolve(name));
    }

    @Override
    public void force() throws IOException {

        force(path);
        check();
    }

    private static void force(Path folder) throws IOException {
        if (isPosix(folder)) {
            try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    @Override
    public void link(String name, Folder target) throws IOException {
        if (!isPosix(path)) {
            // on Windows, a program that reads a hard link would block the compaction of the original
            Folder.super.link(name, target);
            return;
        }
        Path copy = ((DiskFolder) target).path.resolve(name);
        try {
            Files.createLink(copy, path.resolve(name));
        } catch (IOException | UnsupportedOperationException e) {
            // another file system, or one that has no links
            Folder.super.link(name, target);
        }
    }

    @Override
    public long free() throws IOException {
        return store().getUsableSpace();
    }

    @Override
    public long total() throws IOException {
        return store().getTotalSpace();
    }

    /** Finding it reads the table of all file systems. */
    private FileStore store() throws IOException {
        FileStore known = store;
        if (known == null) {
            known = Files.getFileStore(path);
            store = known;
        }
        return known;
    }

    @Override
    public String where(String name) {
        return path.resolve(name).toString();
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
