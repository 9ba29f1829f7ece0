package org.rmqtt.cluster.raft.snapshot;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.protocol.TermIndex;
import org.rmqtt.cluster.raft.disk.DamagedStorageException;
import org.rmqtt.cluster.raft.disk.Disk;
import org.rmqtt.cluster.raft.disk.Folders;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the snapshots of a group fit for a server after a crash. When the leader has sent one, Ratis has it in
 * {@code tmp/snapshot-*}, renames the folder {@code sm} to {@code sm.tmp*}, gives its name to the new one, and deletes first
 * the old one and then the log from before. What a crash leaves in between is put together here: the snapshots from before if
 * the log goes on from there, else the received one. What is left over then is of no use and deleted.
 */
public final class SnapshotCheck {
    static final Pattern NAME = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");

    private static final TermIndex NONE = TermIndex.valueOf(0, -1);
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCheck.class);

    private final Path group;
    private final Path folder;
    private final long needed;
    private final Disk disk;

    private SnapshotCheck(Path group, long needed, Disk disk) {
        this.disk = disk;
        this.group = group;
        this.folder = group.resolve("sm");
        this.needed = needed;
    }

    /**
     * Looks at the folder of a group that no server uses.
     *
     * @param needed the entry that a snapshot must reach, since the log has only what is after it; -1 if it has everything
     * @return the last entry of the newest intact snapshot; its index is -1 if there is none
     * @throws DamagedStorageException if there is no such snapshot
     */
    public static TermIndex run(Path group, long needed) throws IOException {
        return run(group, needed, Disk.REAL);
    }

    static TermIndex run(Path group, long needed, Disk disk) throws IOException {
        return new SnapshotCheck(group, needed, disk).run();
    }

    /** Copies the newest intact snapshot to the directory of another group, and returns its last entry. */
    public static TermIndex salvage(Path group, Path target) throws IOException {
        SnapshotCheck check = new SnapshotCheck(group, -1, Disk.REAL);
        check.quarantineCorrupt();
        TermIndex newest = newest(check.folder);
        if (newest.getIndex() >= 0) {
            String name = "sm/snapshot." + newest.getTerm() + "_" + newest.getIndex();
            SnapshotFile.copy(group.resolve(name), target.resolve(name));
        }
        return newest;
    }

    private void quarantineCorrupt() throws IOException {
        for (Path file : Folders.list(folder)) {
            if (lastEntry(file).getIndex() >= 0 && !SnapshotFile.isIntact(file)) {
                LOG.error("Moving a corrupt Raft snapshot aside: {} does not match its checksum file", file);
                disk.move(file, file.resolveSibling(file.getFileName() + ".corrupt"));
            }
        }
    }

    private TermIndex run() throws IOException {
        quarantineCorrupt();
        List<Path> former = new ArrayList<>();
        for (Path each : Folders.list(group)) {
            if (each.getFileName().toString().startsWith("sm.tmp")) {
                former.add(each);
            }
        }
        Collections.reverse(former);
        if (newest(folder).getIndex() < 0) {
            takeFrom(former, 0);
        }
        if (newest(folder).getIndex() < needed) {
            takeFrom(Folders.list(group.resolve("tmp")), needed);
        }
        if (newest(folder).getIndex() < needed) {
            throw new DamagedStorageException("the Raft log in " + group + " is missing the entries up to " + needed
                    + ", and no snapshot covers them");
        }
        for (Path old : former) {
            Folders.delete(old);
        }
        for (Path left : Folders.list(group.resolve("tmp"))) {
            Folders.delete(left);
        }
        return newest(folder);
    }

    private static TermIndex newest(Path folder) throws IOException {
        return Folders.list(folder).stream()
                .map(SnapshotCheck::lastEntry)
                .max(Comparator.comparingLong(TermIndex::getIndex))
                .orElse(NONE);
    }

    private static TermIndex lastEntry(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        return name.matches() ? TermIndex.valueOf(Long.parseLong(name.group(1)), Long.parseLong(name.group(2))) : NONE;
    }

    /** Moves the snapshots of the first folder that has a good one which reaches far enough. */
    private void takeFrom(List<Path> folders, long least) throws IOException {
        for (Path from : folders) {
            boolean found = false;
            for (Path file : Folders.list(from)) {
                if (lastEntry(file).getIndex() >= least
                        && SnapshotFile.moveIfWhole(disk, file, folder.resolve(file.getFileName()))) {
                    found = true;
                    LOG.warn(
                            "Restored Raft snapshot {}: the process exited while the snapshot was being replaced",
                            file);
                }
            }
            if (found) {
                disk.force(group);
                return;
            }
        }
    }
}
