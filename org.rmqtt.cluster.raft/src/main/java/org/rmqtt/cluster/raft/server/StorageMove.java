package org.rmqtt.cluster.raft.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rmqtt.api.config.Directories;
import org.rmqtt.cluster.raft.disk.Disk;
import org.rmqtt.cluster.raft.disk.Folders;
import org.rmqtt.support.file.OwnerOnly;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the identity, vote, log and snapshots of a closed Raft server to another storage directory. The node thus stays the same peer, and
 * the quorum does not depend on how many nodes move at once. The source is deleted only when the copy is durable.
 */
public final class StorageMove {
    private static final Logger LOG = LoggerFactory.getLogger(StorageMove.class);

    /** The log has a copy of the identity, so a crash after it has arrived loses nothing. */
    private static final List<String> ENTRIES = List.of("discovery", "log", "identity");

    private StorageMove() {}

    /**
     * Moves the files.
     *
     * @throws IOException if they stay where they are
     */
    public static void run(Path from, Path to) throws IOException {
        if (to.toAbsolutePath()
                .normalize()
                .startsWith(GroupFolder.logs(from).toAbsolutePath().normalize())) {
            throw new IOException("it is inside the current Raft log");
        }
        Directories.createDurably(to);
        if (Files.isSameFile(from, to)) {
            return;
        }
        for (String name : ENTRIES) {
            if (Files.exists(to.resolve(name))) {
                throw new IOException(to.resolve(name) + " already exists");
            }
        }
        OwnerOnly.restrictDirectory(to);
        copy(from, to);
        try {
            for (String name : ENTRIES) {
                Folders.delete(from.resolve(name));
            }
            Disk.REAL.force(from);
        } catch (IOException e) {
            LOG.warn(
                    "Failed to delete the outdated Raft storage in {}; delete it, and never use it again: {}",
                    from,
                    e.toString());
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Path staging = Files.createTempDirectory(to, "move");
        List<Path> created = new ArrayList<>(List.of(staging));
        try {
            List<String> present = ENTRIES.stream()
                    .filter(name -> Files.exists(from.resolve(name)))
                    .toList();
            for (String name : present) {
                if (Files.isDirectory(from.resolve(name))) {
                    GroupFolder.copyContent(from.resolve(name), OwnerOnly.createDirectory(staging.resolve(name)));
                } else {
                    Disk.REAL.force(Files.copy(from.resolve(name), staging.resolve(name)));
                }
            }
            for (String name : present) {
                Disk.REAL.move(staging.resolve(name), to.resolve(name));
                created.add(to.resolve(name));
            }
            Files.delete(staging);
            Disk.REAL.force(to);
        } catch (IOException e) {
            for (Path partial : created) {
                Folders.delete(partial);
            }
            throw e;
        }
    }
}
