package org.rmqtt.cluster.raft.formation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.UUID;
import org.rmqtt.api.config.Directories;
import org.rmqtt.cluster.raft.disk.DamagedStorageException;
import org.rmqtt.cluster.raft.disk.Disk;
import org.rmqtt.cluster.raft.disk.Folders;
import org.rmqtt.lib.ratis.VerifiedCopy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code identity} in the storage directory. The directory of the log has a {@link VerifiedCopy}, which ties the peer id to that log.
 * The copy is written first, and wins.
 */
public final class IdentityFile {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityFile.class);
    private static final String NAME = "identity";
    private static final String FOUNDER = "founder.";

    private final Path file;
    private final Disk disk;

    /** The file of a storage folder. */
    public IdentityFile(Path storage) {
        this(storage, Disk.REAL);
    }

    IdentityFile(Path storage, Disk disk) {
        file = storage.resolve(NAME);
        this.disk = disk;
    }

    /** The directory that has a subdirectory with the log of each cluster. */
    public static Path logs(Path storage) {
        return storage.resolve("log");
    }

    /**
     * Reads the identity, or creates one if there is no log either.
     *
     * @throws DamagedStorageException if there is a log whose peer id is lost
     * @throws IOException if it cannot be read, or belongs to another node
     */
    public Identity load(long nodeId) throws IOException {
        Optional<Identity> stored = Files.notExists(file) ? Optional.empty() : parse(Files.readAllBytes(file));
        List<UUID> clusters = clusters();
        if (clusters.isEmpty()) {
            if (stored.isPresent()) {
                return requireNode(stored.get(), nodeId);
            }
            if (Files.exists(file)) {
                LOG.warn("Replacing {}: it is corrupt, and this node has no Raft log", file);
            }
            Directories.createDurably(file.getParent());
            Identity fresh = Identity.fresh(nodeId);
            store(fresh);
            return fresh;
        }
        Optional<Identity> matching =
                stored.filter(each -> each.cluster() != null && clusters.contains(each.cluster()));
        UUID cluster = matching.map(Identity::cluster).orElse(clusters.get(0));
        Optional<Identity> copy = VerifiedCopy.read(group(cluster).resolve(NAME))
                .flatMap(IdentityFile::parse)
                .filter(each -> cluster.equals(each.cluster()));
        Identity identity = requireNode(
                copy.or(() -> matching)
                        .orElseThrow(() -> new DamagedStorageException(
                                file + " is missing, corrupt or stale, and has no valid copy")),
                nodeId);
        if (!copy.equals(stored)) {
            store(identity);
            if (copy.isPresent()) {
                LOG.warn("Restored {} from its copy: the file was missing, corrupt or stale", file);
            }
        }
        return identity;
    }

    /** The clusters that have a log here, the newest first. There are two only during a restore or a recovery. */
    public List<UUID> clusters() throws IOException {
        return Folders.list(logs(file.getParent())).stream()
                .sorted(Comparator.comparingLong(group -> -group.toFile().lastModified()))
                .map(group -> group.getFileName().toString())
                .filter(name -> name.matches("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"))
                .map(UUID::fromString)
                .toList();
    }

    private Path group(UUID cluster) {
        return logs(file.getParent()).resolve(cluster.toString());
    }

    private Identity requireNode(Identity identity, long nodeId) throws IOException {
        if (identity.nodeId() != nodeId) {
            throw new IOException(file + " belongs to node " + identity.nodeId() + ", but this is node " + nodeId
                    + "; give each node its own storage.dir");
        }
        return identity;
    }

    private static Optional<Identity> parse(byte[] bytes) {
        try {
            Properties properties = new Properties();
            properties.load(new ByteArrayInputStream(bytes));
            TreeMap<Long, String> founders = new TreeMap<>();
            for (String name : properties.stringPropertyNames()) {
                if (name.startsWith(FOUNDER)) {
                    founders.put(Long.parseLong(name.substring(FOUNDER.length())), properties.getProperty(name));
                }
            }
            String cluster = properties.getProperty("cluster", "");
            String disk = properties.getProperty("disk");
            if (disk == null) {
                return Optional.empty();
            }
            return Optional.of(new Identity(
                    Long.parseLong(properties.getProperty("node", "")),
                    disk,
                    cluster.isEmpty() ? null : UUID.fromString(cluster),
                    founders));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static byte[] format(Identity identity) {
        StringBuilder text = new StringBuilder("# Who this node is in its cluster. Do not copy to another node.\n");
        text.append("node=").append(identity.nodeId()).append('\n');
        text.append("disk=").append(identity.diskId()).append('\n');
        text.append("cluster=").append(identity.clusterText()).append('\n');
        identity.founders()
                .forEach((node, disk) -> text.append(FOUNDER)
                        .append(node)
                        .append('=')
                        .append(disk)
                        .append('\n'));
        return text.toString().getBytes(UTF_8);
    }

    /** Writes the copy into the directory of a log. */
    public static void storeCopy(Path group, Identity identity) throws IOException {
        VerifiedCopy.write(group.resolve(NAME), format(identity));
    }

    /** Writes it; it is on the disk when this returns. */
    public void store(Identity identity) throws IOException {
        if (identity.cluster() != null && Files.isDirectory(group(identity.cluster()))) {
            storeCopy(group(identity.cluster()), identity);
        }
        Path temporary = file.resolveSibling("identity.tmp");
        try (OutputStream out = disk.write(temporary)) {
            out.write(format(identity));
        }
        disk.force(temporary);
        disk.move(temporary, file);
        disk.force(file.getParent());
    }
}
