package org.rmqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterRequestTest {
    @TempDir
    Path data;

    private int send(String verb, Path dataDir) throws Exception {
        PrintStream ignored = new PrintStream(OutputStream.nullOutputStream());
        return new ClusterRequest(verb, data.resolve("state").toString()).send(dataDir, ignored, ignored);
    }

    @Test
    void saysThatNoNodeIsRunning() {
        assertThatThrownBy(() -> send("backup", data)).hasMessageStartingWith("no node is running");
        assertThatThrownBy(() -> send("restore", data.resolve("typo"))).hasMessageStartingWith("no node is running");
    }

    @Test
    void aStoppedNodeAcceptsOnlyACompleteBackupAndOnlyWithoutARaftLog() throws Exception {
        Files.createFile(data.resolve("state"));
        assertThatThrownBy(() -> send("restore", data)).hasMessageContaining("state.md5 does not exist");
        Files.createFile(data.resolve("state.md5"));
        assertThat(send("restore", data)).isZero();
        assertThat(Files.readAllLines(data.resolve("cluster.request"))).startsWith("at-start", "restore");

        Files.createDirectories(data.resolve("raft/log"));
        assertThatThrownBy(() -> send("restore", data)).hasMessageContaining("already has a Raft log");
    }

    @Test
    void aRestoredSessionStoreSuppliesTheIdOnlyToANodeWithoutOne() throws Exception {
        Path restored = Files.createDirectory(data.resolve("sessions")).resolve("node-id");
        Files.writeString(restored, "123456789\r\n");
        assertThat(AutomaticNodeId.of(data)).isEqualTo("123456789");
        Files.writeString(restored, "7\n");
        assertThat(AutomaticNodeId.of(data)).isEqualTo("123456789");
    }
}
