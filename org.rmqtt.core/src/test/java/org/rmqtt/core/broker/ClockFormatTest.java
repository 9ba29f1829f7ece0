package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.core.env.ClockCheckpoint;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class ClockFormatTest {
    private static void writeAndRead(Path data, ClockCheckpoint checkpoint) {
        ClockFile file = new ClockFile(data, SystemEnvironment.INSTANCE);
        file.persist(checkpoint);
        file.flush().join();
        file.close();
        assertThat(file.read()).contains(checkpoint);
    }

    @FormatSample(file = "clock-offset/clock.txt", writers = ClockFile.class)
    void clock(Sample sample, @TempDir Path data) throws IOException {
        writeAndRead(data, new ClockCheckpoint(1000, 7));
        writeAndRead(data, new ClockCheckpoint(1_800_000_000_000L, -2_592_000_000L));
        sample.addFiles(data);
    }

    @Test
    void aDamagedFileIsIgnoredAndReplaced(@TempDir Path data) throws IOException {
        Files.writeString(data.resolve("clock"), "system=12\noffs");

        assertThat(new ClockFile(data, SystemEnvironment.INSTANCE).read()).isEmpty();
        writeAndRead(data, new ClockCheckpoint(1000, 7));
    }
}
