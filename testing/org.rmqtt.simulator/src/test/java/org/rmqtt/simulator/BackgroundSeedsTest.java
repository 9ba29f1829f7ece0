package org.rmqtt.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Seeds 51 to 200, after those of {@link SimulationTest}. They run at the lowest priority, so they use the CPU while the tests of other
 * modules wait.
 */
@Tag("long")
class BackgroundSeedsTest {
    private static final String RUNS = System.getProperty("rmqtt.background.seeds", "150");

    private static String simulate(String... arguments) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(List.of("nice", "-n", "19", java, "-ea", "-XX:+UseSerialGC", "-Xmx1g"));
        if (Integer.parseInt(RUNS) < 200) {
            // the optimizing compiler would cost more than it saves
            command.add("-XX:TieredStopAtLevel=1");
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Simulate.class.getName()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @Test
    void thePromisesHoldUnderTheDefaultFaults() throws Exception {
        assertThat(simulate("--seed", "51", "--runs", RUNS))
                .containsPattern("\n" + RUNS + " runs, 0 failed, trace [0-9a-f]{16}");
    }

    @Test
    @Tag("soak")
    void thePromisesHoldDuringMaintenance() throws Exception {
        assertThat(simulate(
                        "--runs",
                        "25",
                        "--with",
                        "terminate,update,storage-restart,full-disk",
                        "--without",
                        "crash,power,pause,partition"))
                .contains("\n25 runs, 0 failed");
    }
}
