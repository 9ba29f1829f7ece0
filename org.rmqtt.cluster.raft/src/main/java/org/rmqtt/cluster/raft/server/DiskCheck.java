package org.rmqtt.cluster.raft.server;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.ratis.server.protocol.TermIndex;
import org.rmqtt.cluster.raft.disk.CommitMark;
import org.rmqtt.cluster.raft.disk.DamagedStorageException;
import org.rmqtt.cluster.raft.disk.LogCheck;
import org.rmqtt.cluster.raft.disk.MetadataCheck;
import org.rmqtt.cluster.raft.snapshot.SnapshotCheck;

/** Makes the folder of a group fit for a server, or finds that it is damaged. */
final class DiskCheck {
    /** Nobody uses the folder, neither another process nor a server of this one that is about to end: Ratis holds this lock. */
    static final String LOCK = "in_use.lock";

    private DiskCheck() {}

    /**
     * Checks all files of a group, and repairs those that can be repaired locally.
     *
     * @param self this node's peer id
     * @param reported the highest commit index that this peer is known to have reported to another one, or -1
     * @return the entry that a snapshot must reach, since the log has only what is after it; -1 if it has everything
     * @throws DamagedStorageException if this peer must not vote again
     * @throws IOException if the directory is in use or cannot be read
     */
    static long run(Path group, String self, long reported) throws IOException {
        if (Files.notExists(group.resolve("current"))) {
            throw new DamagedStorageException("the Raft log " + group.resolve("current") + " is missing");
        }
        try (FileChannel channel =
                        FileChannel.open(group.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock lock = channel.tryLock()) {
            if (lock == null) {
                throw new IOException(group + " is in use by another process");
            }
            return checkFiles(group, self, reported);
        } catch (OverlappingFileLockException e) {
            throw new IOException(group + " is still in use", e);
        }
    }

    private static long checkFiles(Path group, String self, long reported) throws IOException {
        LogCheck.Extent log = LogCheck.run(group);
        TermIndex snapshot;
        try {
            snapshot = SnapshotCheck.run(group, log.needed());
        } catch (DamagedStorageException e) {
            throw log.lastIndex() < log.committed() ? missing(group, log.lastIndex(), log.committed()) : e;
        }
        long last = Math.max(log.lastIndex(), snapshot.getIndex());
        // the other nodes forget the reported index when they restart
        CommitMark.raise(group, reported > last ? reported : -1);
        if (reported > last) {
            throw missing(group, last, reported);
        }
        MetadataCheck.checkVote(group, Math.max(log.lastTerm(), snapshot.getTerm()), self);
        boolean isSuperseded = log.lastIndex() < snapshot.getIndex();
        long needed = isSuperseded ? snapshot.getIndex() : log.needed();
        // a restored backup is a snapshot at entry 0, and has no configuration
        MetadataCheck.checkConfiguration(group, needed <= 0);
        if (isSuperseded) {
            // After a crash during the installation of a snapshot, Ratis would keep the open segment, and could never
            // append again.
            LogCheck.purge(group);
        }
        return needed;
    }

    private static DamagedStorageException missing(Path group, long last, long committed) {
        return new DamagedStorageException(
                "log entries " + (last + 1) + " to " + committed + " were persisted but are missing from " + group);
    }
}
