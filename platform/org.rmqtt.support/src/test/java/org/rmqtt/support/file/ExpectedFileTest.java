package org.rmqtt.support.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExpectedFileTest {
    private static Optional<String> lossAtStart(Path file) {
        ExpectedFile expected = new ExpectedFile(file, "lifts its bans", () -> false);
        expected.check();
        return expected.loss();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFileThatReturnsAfterTheStartEndsTheLossOnlyWithReplicas(boolean hasReplicas, @TempDir Path data)
            throws IOException {
        Path marker = Files.createFile(data.resolve("bans.expected"));
        ExpectedFile expected = new ExpectedFile(data.resolve("bans"), "", () -> hasReplicas);
        Files.createFile(data.resolve("bans"));
        expected.check();
        assertThat(expected.loss().isEmpty()).isEqualTo(hasReplicas);
        assertThat(lossAtStart(data.resolve("bans")).isEmpty()).isEqualTo(hasReplicas);

        Files.delete(marker);
        expected.check();
        expected.check();
        assertThat(expected.loss()).isEmpty();
        assertThat(lossAtStart(data.resolve("bans"))).isEmpty();
    }

    @Test
    void aFileIsLostFromItsRemovalUntilItReturnsOrItsMarkerIsDeleted(@TempDir Path data) throws IOException {
        Path file = data.resolve("bans");
        assertThat(lossAtStart(file)).isEmpty();
        Files.createFile(file);
        assertThat(lossAtStart(file)).isEmpty();

        Files.delete(file);
        assertThat(lossAtStart(file).orElseThrow())
                .contains(file + " has gone missing", "lifts its bans", "bans.expected");
        Files.createFile(file);
        assertThat(lossAtStart(file)).isEmpty();

        Files.delete(file);
        Files.delete(data.resolve("bans.expected"));
        assertThat(lossAtStart(file)).isEmpty();
    }
}
