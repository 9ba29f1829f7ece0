package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.core.cluster.Countdown;

class LevelFileTest {
    @Test
    void theCountdownIsAddedToWhatEarlierReleasesRead(@TempDir Path data) throws IOException {
        Files.writeString(data.resolve("level"), "level=6\nsince=1\n");
        LevelFile file = new LevelFile(data, Runnable::run, 2);
        assertThat(file.countdown()).isEqualTo(Countdown.NOT_STARTED);

        assertThat(file.persist(new Countdown(60, 40))).isCompleted();

        assertThat(new LevelFile(data, Runnable::run, 3).countdown()).isEqualTo(new Countdown(60, 40));
        assertThat(data.resolve("level")).content().startsWith("level=6\nsince=1\n");
    }

    @Test
    void theClockFileCountsFromLevel8(@TempDir Path data) throws IOException {
        Files.writeString(data.resolve("level"), "level=7\nsince=1\n");
        LevelFile file = new LevelFile(data, Runnable::run, 2);
        assertThat(file.isClockFileValid()).isFalse();

        assertThat(file.persist(8)).isCompleted();

        assertThat(new LevelFile(data, Runnable::run, 3).isClockFileValid()).isTrue();
    }
}
