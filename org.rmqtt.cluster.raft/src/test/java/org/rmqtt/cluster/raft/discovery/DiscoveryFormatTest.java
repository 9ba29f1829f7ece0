package org.rmqtt.cluster.raft.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class DiscoveryFormatTest {
    @FormatSample(
            file = "node-id-and-discovery/discovery.txt",
            writers = {DiscoveryFile.class, Announcement.class})
    void discovery(Sample sample, @TempDir Path storage) throws IOException {
        DiscoveryFile file = new DiscoveryFile("1-disk1/ballot", List.of("a:5363", "b:5363"));
        file.store(storage);
        sample.add("discovery", String.join("\n", Files.readAllLines(storage.resolve("discovery"))));
        assertThat(DiscoveryFile.load(storage)).contains(file);

        Identity identity = new Identity(2, "disk2", new UUID(1, 2), new TreeMap<>(Map.of(1L, "disk1")));
        Announcement announcement = new Announcement(identity, "b:5363", "b:6003", 3, file.ballot(), file.addresses());
        sample.add("announcement", announcement.toBytes());
        assertThat(Announcement.of(announcement.toBytes())).isEqualTo(announcement);
    }
}
