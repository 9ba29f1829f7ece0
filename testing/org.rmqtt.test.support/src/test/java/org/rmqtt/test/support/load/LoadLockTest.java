package org.rmqtt.test.support.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherFactory;

class LoadLockTest {
    @TempDir
    static Path directory;

    private static String availableDuringTest;

    /** Prints the modes in which another process can lock a file. */
    static class Probe {
        public static void main(String[] arguments) throws IOException {
            for (String mode : new String[] {"shared", "exclusive"}) {
                try (FileChannel channel = FileChannel.open(Path.of(arguments[0]), READ, WRITE);
                        FileLock lock = channel.tryLock(0, 1, mode.equals("shared"))) {
                    System.out.print(lock == null ? "[]" : "[" + mode + "]");
                }
            }
        }

        @Test
        void run() throws IOException {
            availableDuringTest = available();
        }
    }

    @HeavyLoad
    static class Heavy extends Probe {}

    @FailureDetection
    static class Sensitive extends Probe {}

    private static String file() {
        return directory.resolve("lock").toString();
    }

    private static String available() throws IOException {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        Process probe = new ProcessBuilder(java.toString(), "-cp", "target/test-classes", Probe.class.getName(), file())
                .start();
        return new String(probe.getInputStream().readAllBytes(), UTF_8);
    }

    private static String availableDuring(Class<?> test) {
        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(request()
                        .selectors(selectClass(test))
                        .configurationParameter(LoadLock.FILE, file())
                        .build());
        return availableDuringTest;
    }

    @Test
    void onlyHeavyClassesShareTheLockAndItIsReleasedAfterEachClass() throws IOException {
        assertThat(availableDuring(Heavy.class)).isEqualTo("[shared][]");
        assertThat(availableDuring(Sensitive.class)).isEqualTo("[][]");
        assertThat(available()).isEqualTo("[shared][exclusive]");
    }
}
