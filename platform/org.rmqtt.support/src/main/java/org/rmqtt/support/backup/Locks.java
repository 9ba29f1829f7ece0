package org.rmqtt.support.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rmqtt.support.lock.FolderLock;

/** The locks that a backup or a restore holds. Confined to one thread. */
public final class Locks implements Closeable {
    private final List<Closeable> held = new ArrayList<>();

    /** Returns false if the lock is in use. */
    public boolean tryLock(Path directory, String name) throws IOException {
        Path file = directory.resolve(name);
        if (!Files.isWritable(directory)) {
            return Files.notExists(file) || tryLockForReading(file);
        }
        boolean isNew = Files.notExists(file);
        try {
            held.add(FolderLock.take(directory, name, 0));
        } catch (FolderLock.InUseException e) {
            return false;
        }
        if (isNew) {
            FileTrees.handOver(file, directory);
        }
        return true;
    }

    /** A node may be running on a volume that is mounted read-only here. */
    private boolean tryLockForReading(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file);
        held.add(channel);
        return channel.tryLock(0, Long.MAX_VALUE, true) != null;
    }

    /** Excludes other backups and restores of the command line. Returns whether a node is running; if not, none can start. */
    public boolean lockDataDir(Path dataDir) throws IOException {
        if (!tryLock(dataDir, DataFiles.BACKUP_LOCK)) {
            throw new IOException("another backup or restore is in progress on the data directory " + dataDir);
        }
        return !tryLock(dataDir, DataFiles.NODE_LOCK);
    }

    /** Returns false if a node has this journal open. */
    boolean tryLockJournal(Path directory) throws IOException {
        return Files.notExists(directory.resolve("lock")) || tryLock(directory, "lock");
    }

    @Override
    public void close() throws IOException {
        for (Closeable lock : held) {
            lock.close();
        }
    }
}
