package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.core.cluster.Countdown;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class LevelFormatTest {
    @FormatSample(file = "files-that-earlier-releases-ignore/level.txt", writers = LevelFile.class)
    void level(Sample sample, @TempDir Path data) throws IOException {
        LevelFile file = new LevelFile(data, Runnable::run, 1000);
        file.persist(6).toCompletableFuture().join();
        sample.addFiles(data);
        Countdown countdown = new Countdown(5000, 4000);
        file.persist(countdown).toCompletableFuture().join();
        sample.addFiles(data);
        assertThat(new LevelFile(data, Runnable::run, 2000).countdown()).isEqualTo(countdown);
    }

    @FormatSample(
            file = "files-that-earlier-releases-ignore/connection-number.txt",
            writers = ConnectionNumberFile.class)
    void connectionNumber(Sample sample, @TempDir Path data) throws IOException {
        ConnectionNumberFile file = new ConnectionNumberFile(data, Runnable::run);
        assertThat(file.read()).isZero();
        file.write(1_800_000_000_000_000L);
        file.write(7);
        sample.addFiles(data);
        assertThat(new ConnectionNumberFile(data, Runnable::run).read()).isEqualTo(1_800_000_000_000_000L);
    }
}
