package org.rmqtt.cluster.raft.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.cluster.raft.disk.Disk;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;
import org.rmqtt.test.support.format.Stub;

class SnapshotFormatTest {
    @FormatSample(
            file = "snapshots/files.txt",
            writers = {SnapshotFile.class, Compression.class})
    void files(Sample sample, @TempDir Path directory) throws IOException {
        Stub.Answer write = call -> {
            ((OutputStream) call[0]).write("state".getBytes(UTF_8));
            return null;
        };
        for (Compression compression : Compression.values()) {
            Path file = directory.resolve(compression.label());
            SnapshotFile.write(
                    Disk.REAL,
                    file,
                    directory.resolve("tmp"),
                    compression,
                    Stub.of(StateMachine.Image.class, Map.of("writeTo", write)));

            ByteArrayOutputStream restored = new ByteArrayOutputStream();
            Stub.Answer restore = call -> ((InputStream) call[0]).transferTo(restored);
            SnapshotFile.read(file, Stub.of(StateMachine.class, Map.of("restore", restore)));
            assertThat(restored.toString(UTF_8)).isEqualTo("state");
        }
        sample.addFiles(directory);
    }
}
