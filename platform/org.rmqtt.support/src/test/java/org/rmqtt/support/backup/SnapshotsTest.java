package org.rmqtt.support.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.operation.Backup;

class SnapshotsTest {
    @TempDir
    Path data;

    private final List<Path> attempts = new ArrayList<>();

    private Path take(Predicate<Path> isFull) throws Exception {
        Backup store = directory -> {
            attempts.add(directory);
            return isFull.test(directory)
                    ? CompletableFuture.failedFuture(new IOException("No space left on device"))
                    : CompletableFuture.completedFuture(0);
        };
        return Snapshots.take(List.of(store), data.resolve(DataFiles.STAGING));
    }

    @Test
    void aFullDataDiskMovesThemToATemporaryDirectory() throws Exception {
        Path directory = take(path -> path.startsWith(data));
        try {
            assertThat(attempts).containsExactly(data.resolve(DataFiles.STAGING), directory);
            assertThat(Snapshots.isTemporary(directory, data)).isTrue();
            assertThat(Snapshots.isTemporary(data, data)).isFalse();
            assertThat(data).isEmptyDirectory();
        } finally {
            FileTrees.delete(directory);
        }
    }

    @Test
    void aFailureNamesBothPlacesAndLeavesNothing() {
        assertThatIOException()
                .isThrownBy(() -> take(path -> true))
                .withMessageContainingAll(data.toString(), "and to " + System.getProperty("java.io.tmpdir"));
        assertThat(attempts)
                .hasSize(2)
                .allSatisfy(directory -> assertThat(directory).doesNotExist());
    }

    @Test
    void aSnapshotInTheSharedDirectoryReplacesOnlyItsOwnFile(@TempDir Path data, @TempDir Path staging)
            throws IOException {
        Files.createDirectories(data.resolve("config"));
        Files.writeString(data.resolve("config/users"), "outdated");
        Path other = Files.writeString(data.resolve("config/other"), "");
        Path users = Files.writeString(
                Files.createDirectories(staging.resolve("config")).resolve("users"), "");

        try (Locks locks = new Locks()) {
            assertThat(Inventory.ofRunningNode(
                                    NodeLayout.current(data, null, null, "1"),
                                    staging,
                                    Inventory.ExternalFiles.OMIT,
                                    locks)
                            .entries())
                    .containsEntry("config/users", users)
                    .containsEntry("config/other", other);
        }
    }
}
