package org.rmqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataLockTest {
    @TempDir
    Path data;

    @Test
    void aFolderHasOneNode() throws IOException {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream err = new PrintStream(said, true, "UTF-8");
        DataLock.take(data, 0, err);
        assertThat(said.size()).isZero();
        String message = "another node has locked the data directory " + data + ": this process";
        assertThatThrownBy(() -> DataLock.take(data, 0, err))
                .isInstanceOf(IOException.class)
                .hasMessage(message);
        assertThat(said.toString("UTF-8")).startsWith("rmqttd: " + message + "; waiting up to");
    }
}
