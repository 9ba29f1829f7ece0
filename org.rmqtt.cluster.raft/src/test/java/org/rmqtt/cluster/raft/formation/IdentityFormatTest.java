package org.rmqtt.cluster.raft.formation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.lib.ratis.VerifiedCopy;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class IdentityFormatTest {
    private static final Identity IDENTITY =
            new Identity(2, "disk2", new UUID(1, 2), new TreeMap<>(Map.of(1L, "disk1", 2L, "disk2")));

    @FormatSample(
            file = "cluster-identity/files.txt",
            writers = {IdentityFile.class, VerifiedCopy.class})
    void files(Sample sample, @TempDir Path storage) throws IOException {
        Files.createDirectories(IdentityFile.logs(storage).resolve(IDENTITY.clusterText()));
        new IdentityFile(storage).store(IDENTITY);
        sample.addFiles(storage);
        assertThat(new IdentityFile(storage).load(2)).isEqualTo(IDENTITY);
    }

    @FormatSample(file = "cluster-identity/greeting.txt", writers = Greeting.class)
    void greeting(Sample sample) {
        for (Greeting greeting : List.of(
                new Greeting(IDENTITY, "1@a:1 2@b:2", 7, List.of("1-disk1", "2-disk2"), OptionalLong.of(300)),
                new Greeting(new Identity(3, "disk3", null, new TreeMap<>()), "3@c:3", 6))) {
            sample.add(Greeting.SUBJECT, greeting.toBytes());
            assertThat(Greeting.of(greeting.toBytes())).isEqualTo(greeting);
        }
    }
}
