package org.rmqtt.support.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two processes and one folder. */
class FolderLockTest {
    private static final long PATIENCE_MILLIS = 60_000;

    @TempDir
    Path folder;

    private Process other;

    /** A process that takes a folder and keeps it until its standard input ends. */
    static final class Holder {
        private Holder() {}

        /** The folder. */
        public static void main(String[] args) throws IOException {
            FolderLock lock = FolderLock.take(Path.of(args[0]), "lock", 0);
            System.out.println("taken");
            while (System.in.read() >= 0) {
                // whoever started this says when it ends
            }
            lock.close();
        }
    }

    private void startOther() throws IOException {
        other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Holder.class.getName(),
                        folder.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String line = new BufferedReader(new InputStreamReader(other.getInputStream(), "US-ASCII")).readLine();
        assertThat(line).isEqualTo("taken");
    }

    @AfterEach
    void endOther() throws InterruptedException {
        if (other != null) {
            other.destroyForcibly().waitFor();
        }
    }

    @Test
    void saysWhichProcessHasIt() throws IOException {
        startOther();
        assertThatThrownBy(() -> FolderLock.take(folder, "lock", 0))
                .isInstanceOf(FolderLock.InUseException.class)
                .hasMessage("the directory " + folder + " is in use by process " + other.pid());
    }

    @Test
    void waitsForAProcessThatEnds() throws Exception {
        startOther();
        CompletableFuture<FolderLock> next = CompletableFuture.supplyAsync(() -> {
            try {
                return FolderLock.take(folder, "lock", PATIENCE_MILLIS);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
        other.getOutputStream().close();
        next.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS).close();
    }

    @Test
    void anAttemptOfTheSameProcessLeavesItToTheFirst() throws IOException {
        try (FolderLock first = FolderLock.take(folder, "lock", 0)) {
            assertThatThrownBy(() -> FolderLock.take(folder, "lock", 0)).hasMessageEndingWith("by this process");
            assertThat(first.isInPlace()).isTrue();
            ProcessBuilder second = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-cp",
                    System.getProperty("java.class.path"),
                    Holder.class.getName(),
                    folder.toString());
            other = second.redirectErrorStream(true).start();
            assertThat(new String(other.getInputStream().readAllBytes()))
                    .contains("is in use by process " + ProcessHandle.current().pid());
        }
        FolderLock.take(folder, "lock", 0).close();
    }

    @Test
    void noticesThatTheFolderIsAnotherOne() throws IOException {
        try (FolderLock first = FolderLock.take(folder, "lock", 0)) {
            Files.delete(folder.resolve("lock"));
            assertThat(first.isInPlace()).isFalse();
            Files.createFile(folder.resolve("lock"));
            Files.createFile(folder.resolve("one.more"));
            assertThat(first.isInPlace()).isFalse();
        }
    }
}
