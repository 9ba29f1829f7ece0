package org.rmqtt.test.support.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherFactory;
import org.rmqtt.test.support.Await;

class CostRecorderTest {
    static class StartsAJvm {
        public static void main(String[] arguments) throws IOException {
            System.in.readAllBytes();
        }

        @Test
        void run() throws Exception {
            int before = JvmStarts.count();
            Path java = Path.of(System.getProperty("java.home"), "bin", "java");
            Process child = new ProcessBuilder(
                            java.toString(),
                            "-cp",
                            "target/test-classes",
                            getClass().getName())
                    .start();
            Await.until("the start is counted", () -> JvmStarts.count() > before);
            child.getOutputStream().close();
            child.waitFor();
        }
    }

    @Test
    void recordsWallTimeCpuTimeAndJvmStartsOfAClass(@TempDir Path directory) throws IOException {
        String name = StartsAJvm.class.getName();

        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(request().selectors(selectClass(name)).build(), new CostRecorder(directory));

        assertThat(Files.readString(directory.resolve(name + "-junit-jupiter.tsv")))
                .startsWith(name)
                .matches("\\S+\t[1-9]\\d*\t[1-9]\\d*\t1\n");
    }

    @Test
    void cpuTimeIncludesChildrenThatHaveExited() {
        assertThat(CpuTime.parseStat("7 (a) b (c) S 1 7 7 0 -1 4194304 90 91 92 93 1000 200 30 4 20 0 1"))
                .isEqualTo(12_340);
    }
}
