package org.rmqtt.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class ConsolePasswordFormatTest {
    @FormatSample(file = "console-password/hash.txt", writers = ConsolePassword.class)
    void hash(Sample sample, @TempDir Path data) throws IOException {
        Path file = Files.writeString(
                data.resolve("password"),
                "pbkdf2:1000:000102030405060708090a0b0c0d0e0f:25eb86acc76e43018f18b9a8f90c2fed462d1c799e83d48ae3d7c69046a60b67\n");
        ConsolePassword stored = ConsolePassword.read(file);
        assertThat(stored.matches("password")).isTrue();
        stored.write(file);
        sample.add("with a fixed salt", Files.readString(file));

        sample.mask(":[0-9a-f]{32}:[0-9a-f]{64}", ":<salt>:<hash>");
        ConsolePassword.ofGenerated("password").write(file);
        sample.add("generated", Files.readString(file));
    }
}
