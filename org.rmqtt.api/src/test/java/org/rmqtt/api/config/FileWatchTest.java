package org.rmqtt.api.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileWatchTest {
    @TempDir
    Path directory;

    private static List<Boolean> pollTwice(FileWatch watch) {
        return List.of(watch.isDue(), watch.isDue());
    }

    @Test
    void aKeyThatBecomesReadableIsDue() throws IOException {
        Path key = Files.writeString(directory.resolve("key"), "k");
        Path certificate = Files.writeString(directory.resolve("certificate"), "c");
        Set<Path> readable = new HashSet<>(Set.of(certificate));
        FileWatch watch = new FileWatch(List.of(certificate, key), readable::contains);
        watch.markRead();
        assertThat(pollTwice(watch)).containsExactly(false, false);

        readable.add(key);

        assertThat(pollTwice(watch)).containsExactly(false, true);
    }

    @Test
    void aFileIsNotDueWhileItGrows() throws IOException {
        Path file = directory.resolve("file");
        FileWatch watch = new FileWatch(List.of(file));
        assertThat(pollTwice(watch)).containsExactly(false, false);
        for (String content : List.of("a", "ab", "abc")) {
            Files.writeString(file, content);
            assertThat(watch.isDue()).isFalse();
        }
        assertThat(watch.isDue()).isTrue();
        watch.markRead();
        assertThat(watch.isDue()).isFalse();
    }
}
