package org.rmqtt.support.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpectedFileTest {
    private static Optional<String> lossAtStart(Path file) {
        ExpectedFile expected = new ExpectedFile(file, "its bans no longer apply");
        expected.check();
        return expected.loss();
    }

    @Test
    void aFileIsLostFromItsRemovalUntilItReturnsOrItsMarkerIsDeleted(@TempDir Path data) throws IOException {
        Path file = data.resolve("bans");
        assertThat(lossAtStart(file)).isEmpty();
        Files.createFile(file);
        assertThat(lossAtStart(file)).isEmpty();

        Files.delete(file);
        assertThat(lossAtStart(file).orElseThrow()).contains(file + " is missing, so its bans", "bans.expected");
        Files.createFile(file);
        assertThat(lossAtStart(file)).isEmpty();

        Files.delete(file);
        Files.delete(data.resolve("bans.expected"));
        assertThat(lossAtStart(file)).isEmpty();
    }
}
