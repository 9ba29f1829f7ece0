package org.rmqtt.cluster.raft.server;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.api.config.Directories;
import org.rmqtt.cluster.raft.disk.CommitMark;
import org.rmqtt.cluster.raft.disk.Disk;
import org.rmqtt.cluster.raft.disk.Folders;
import org.rmqtt.cluster.raft.disk.LogCheck;
import org.rmqtt.cluster.raft.disk.MetadataCheck;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.cluster.raft.formation.IdentityFile;
import org.rmqtt.cluster.raft.snapshot.SnapshotCheck;
import org.rmqtt.cluster.raft.snapshot.SnapshotFile;
import org.rmqtt.support.file.OwnerOnly;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folders that Ratis keeps for clusters in a storage folder, one for each, named by the id of the cluster. A new one is
 * made beside the old one, which is touched only when the new one is complete.
 */
public final class GroupFolder {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFolder.class);

    private GroupFolder() {}

    static Path logs(Path storage) {
        return IdentityFile.logs(storage);
    }

    /** Logs and snapshots contain the secrets of the cluster configuration. The storage directory may belong to another user. */
    static void restrict(Path storage) {
        List.of(storage, logs(storage), storage.resolve("former")).forEach(OwnerOnly::restrictDirectory);
    }

    /**
     * Makes the log of a closed server that of another cluster whose only member it is. Ratis takes the newest configuration
     * in file and log, and so finds no other member: whatever is in the log is committed by this one.
     *
     * @param self the only member
     * @param last the last entry in the log
     */
    public static void copy(Path storage, UUID from, Identity to, RaftNode.Peer self, TermIndex last)
            throws IOException {
        Path made = begin(storage, to);
        copyContent(logs(storage).resolve(from.toString()), made);
        makeSoleMember(made, RaftNode.peer(self.id(), self.address(), self.priority()), last);
        finish(storage, made, to);
    }

    /** Durably copies the files of a closed server into an existing directory. */
    static void copyContent(Path from, Path to) throws IOException {
        for (Path file : Folders.list(from)) {
            Path target = to.resolve(file.getFileName().toString());
            if (Files.isDirectory(file)) {
                copyContent(file, Files.createDirectory(target));
            } else if (!file.getFileName().toString().equals(DiskCheck.LOCK)) {
                Disk.REAL.force(Files.copy(file, target));
            }
        }
        Disk.REAL.force(to);
    }

    /**
     * Like {@link #copy}, for a damaged log: uses the newest intact snapshot, and the entries after it up to the first defect.
     *
     * @return the last entry that was salvaged
     */
    public static long salvage(Path storage, UUID from, Identity to, String address) throws IOException {
        return salvage(storage, logs(storage).resolve(from.toString()), to, address);
    }

    /** Like {@link #salvage}, from the copy of a stopped node's storage directory. */
    public static void seedFromCopy(Path storage, Path copy, Identity to, String address) throws IOException {
        IdentityFile file = new IdentityFile(copy);
        if (file.clusters().isEmpty()) {
            throw new IllegalStateException(
                    copy + " is neither a backup file nor a copy of storage.dir with a Raft log");
        }
        salvage(storage, logs(copy).resolve(file.load(to.nodeId()).clusterText()), to, address);
    }

    private static long salvage(Path storage, Path old, Identity to, String address) throws IOException {
        Path made = format(begin(storage, to));
        TermIndex last = LogCheck.salvage(old, made, SnapshotCheck.salvage(old, made));
        if (last.getIndex() < 0) {
            Folders.delete(made);
            throw new IllegalStateException("neither a snapshot nor the start of the log is intact in " + old
                    + "; recover another node, or restore a backup");
        }
        MetadataCheck.writeVote(made, last.getTerm(), "");
        makeSoleMember(made, RaftNode.peer(to.peerId(), address, 0), last);
        finish(storage, made, to);
        return last.getIndex();
    }

    private static void makeSoleMember(Path group, RaftPeer peer, TermIndex last) throws IOException {
        MetadataCheck.writeConfiguration(
                group,
                LogEntryProto.newBuilder()
                        .setTerm(last.getTerm())
                        .setIndex(last.getIndex() + 1)
                        .setConfigurationEntry(
                                RaftConfigurationProto.newBuilder().addPeers(peer.getRaftPeerProto()))
                        .build());
    }

    /** Moves all logs aside, and creates an empty one. It exists before the identity names it, so a missing log is always damage. */
    public static void create(Path storage, Identity identity) throws IOException {
        Path made = format(begin(storage, identity));
        putOthersAside(storage, null);
        finish(storage, made, identity);
    }

    private static Path format(Path group) throws IOException {
        Files.createDirectories(group.resolve("current"));
        Files.createDirectories(group.resolve("sm"));
        CommitMark.raise(group, -1);
        MetadataCheck.writeVote(group, 0, "");
        return group;
    }

    /** Makes the folder of a cluster that begins with the state of a backup; returns the other nodes whose data it refers to. */
    public static Set<Long> seed(Path storage, Identity identity, Path backup, StateMachine machine)
            throws IOException {
        Path made = format(begin(storage, identity));
        Set<Long> others =
                SnapshotFile.convertBackup(backup, made.resolve("sm/snapshot.0_0"), machine, identity.nodeId());
        finish(storage, made, identity);
        return others;
    }

    private static Path begin(Path storage, Identity identity) throws IOException {
        Path made = storage.resolve("log.new");
        Folders.delete(made);
        return OwnerOnly.createDirectory(made);
    }

    private static void finish(Path storage, Path made, Identity identity) throws IOException {
        IdentityFile.storeCopy(made, identity);
        Directories.createDurably(logs(storage));
        Files.move(made, logs(storage).resolve(identity.clusterText()));
        Disk.REAL.force(logs(storage));
    }

    /**
     * Moves away what belongs to other clusters than that of this node: Ratis would start a server for each.
     *
     * @param cluster null if this disk belongs to none yet
     */
    public static void putOthersAside(Path storage, UUID cluster) throws IOException {
        if (!Files.isDirectory(logs(storage))) {
            return;
        }
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(logs(storage))) {
            for (Path folder : folders) {
                if (Files.isDirectory(folder) && (cluster == null || !folder.endsWith(cluster.toString()))) {
                    Path aside = storage.resolve("former").resolve(folder.getFileName());
                    Folders.delete(aside);
                    OwnerOnly.createDirectory(aside.getParent());
                    Files.move(folder, aside);
                    LOG.warn("Moved a Raft log that this node no longer uses aside to {}", aside);
                }
            }
        }
    }
}
