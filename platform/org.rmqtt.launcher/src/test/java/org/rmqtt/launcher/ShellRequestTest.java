package org.rmqtt.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShellRequestTest {
    @Test
    void namesTheOptionThatSelectsAnotherNode(@TempDir Path data) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream output = new PrintStream(bytes, true, UTF_8);

        assertThat(new ShellRequest("kick laptop", "").send(data, output, output))
                .isOne();
        assertThat(bytes.toString(UTF_8)).contains(data.toString(), "--data-dir");
    }
}
