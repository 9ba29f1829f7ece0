package org.rmqtt.cluster.raft.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.rmqtt.cluster.raft.disk.DamagedStorageException;
import org.rmqtt.cluster.raft.disk.Disk;

/**
 * The file {@code discovery} in the storage directory: the ballot on the first line, then one address per line.
 *
 * @param ballot see {@link Bootstrap}
 * @param addresses the node ports of the members, which serve as further seeds after a restart
 */
record DiscoveryFile(String ballot, List<String> addresses) {
    private static final String NAME = "discovery";

    static Optional<DiscoveryFile> load(Path storage) throws IOException {
        Path file = storage.resolve(NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        List<String> lines = new String(Files.readAllBytes(file), UTF_8).lines().toList();
        if (lines.isEmpty()
                || !lines.get(0).matches("\\d+-\\w+/[\\w-]+")
                || !lines.stream().skip(1).allMatch(line -> line.matches("\\S+:\\d{1,5}"))) {
            throw new DamagedStorageException(file + " is corrupt; delete it if the cluster has been formed");
        }
        return Optional.of(new DiscoveryFile(lines.get(0), lines.subList(1, lines.size())));
    }

    /** The file is durable when this returns. */
    void store(Path storage) throws IOException {
        Path temporary = Files.write(
                storage.resolve(NAME + ".tmp"),
                Stream.concat(Stream.of(ballot), addresses.stream()).toList());
        Disk.REAL.force(temporary);
        Disk.REAL.move(temporary, storage.resolve(NAME));
        Disk.REAL.force(storage);
    }
}
