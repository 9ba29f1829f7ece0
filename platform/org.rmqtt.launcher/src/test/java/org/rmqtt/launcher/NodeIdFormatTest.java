package org.rmqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class NodeIdFormatTest {
    @FormatSample(file = "node-id-and-discovery/node-id.txt", writers = AutomaticNodeId.class)
    void nodeId(Sample sample, @TempDir Path fresh, @TempDir Path restored) throws IOException {
        Files.writeString(Files.createDirectory(restored.resolve("sessions")).resolve("node-id"), "7\n");
        assertThat(AutomaticNodeId.of(restored)).isEqualTo("7");
        sample.addFiles(restored);

        String id = AutomaticNodeId.of(fresh);
        sample.mask("[1-9][0-9]{8}", "<nine digits>");
        sample.addFiles(fresh);
        assertThat(AutomaticNodeId.of(fresh)).isEqualTo(id);
    }
}
