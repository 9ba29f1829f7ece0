package org.rmqtt.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.simulator.world.Coverage;

/** The first 50 seeds. They are fixed, so the same commit gives the same result; {@code .ci/soak} runs new ones. */
class SimulationTest {
    private static List<String> simulate(int exitCode, String... arguments) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int status = Simulate.run(new PrintStream(bytes, true, UTF_8), arguments);
        assertThat(status).as(bytes.toString(UTF_8)).isEqualTo(exitCode);
        return bytes.toString(UTF_8).lines().toList();
    }

    private static String last(List<String> lines) {
        return lines.get(lines.size() - 1);
    }

    private static int runsReaching(String path, List<String> lines) {
        return lines.stream()
                .filter(line -> line.endsWith(path))
                .mapToInt(line -> Integer.parseInt(line.replace(path, "").strip()))
                .sum();
    }

    @Test
    void aSeedDecidesTheWholeRunWhetherItIsNarratedOrNot() {
        String first = last(simulate(0, "--seed", "7", "--runs", "3"));

        assertThat(last(simulate(0, "--seed", "7", "--runs", "3", "--verbose"))).isEqualTo(first);
        assertThat(last(simulate(0, "--seed", "8", "--runs", "3"))).isNotEqualTo(first);
    }

    @Test
    @Tag("long")
    void thePromisesHoldAndTheFaultsReachTheRarePaths() {
        List<String> lines = simulate(0, "--runs", "50", "--coverage");

        assertThat(last(lines)).matches("50 runs, 0 failed, trace [0-9a-f]{16}");
        assertThat(String.join("\n", lines))
                .contains(
                        "is declared down",
                        "has declared this node down",
                        "was paused or isolated",
                        "relaying through node",
                        "not trusted as a replica",
                        "Clock offset changed",
                        Coverage.DEATH_IN_DIRECTORY_CHANGE,
                        Coverage.REFUSAL,
                        TransferCheck.MEASURED,
                        AbsenceCheck.REACHED,
                        Founding.REACHED,
                        GroupWorkload.REACHED,
                        PurgeWorkload.REACHED,
                        Coverage.PACKET_ID_WRAP,
                        Coverage.RETRANSMISSIONS,
                        Coverage.UNWRITABLE,
                        Coverage.SLOW_DELIVERY,
                        Coverage.counted(Counter.DROPPED_QUEUE_FULL),
                        Coverage.counted(Counter.KEEP_ALIVE_TIMEOUT),
                        "publishers of its topics are rejected",
                        "The session storage is full",
                        "handing persistent sessions over",
                        "withdraws from the cluster",
                        IsolationProbe.MEASURED_UNDER_FAULT);
        for (String path : List.of(
                Coverage.COMPACTION, Coverage.EVICTION, Coverage.MULTI_PART_MOVE, Coverage.MULTI_PART_CATCH_UP)) {
            assertThat(runsReaching(path, lines)).as(path).isGreaterThan(20);
        }
    }

    @Test
    @Tag("long")
    void thePromisesHoldForWorkQueues() {
        List<String> lines = simulate(0, "--queues", "--runs", "6", "--coverage");

        assertThat(last(lines)).startsWith("6 runs, 0 failed");
        assertThat(String.join("\n", lines)).contains("[queue: redelivered]", "[queue: dead_lettered]");
    }

    @Test
    @Tag("long")
    void twoZonesAreLostInTurn() {
        assertThat(last(simulate(0, "--zones", "--runs", "4"))).startsWith("4 runs, 0 failed");
    }

    /** The clients of a node that has left its cluster miss messages. */
    @Test
    @Tag("long")
    void aFailureIsShrunkAndReplaysFromItsCommand() {
        List<String> lines = simulate(1, "--runs", "200", "--stop-after", "1", "--with", "detach");
        String failure = lines.get(1);
        String kind = failure.substring(0, failure.indexOf(':', failure.indexOf(':') + 1));
        String replay = lines.get(2);

        assertThat(last(lines)).contains(", 1 failed");
        assertThat(replay).contains("--skip");
        assertThat(simulate(1, replay.substring(replay.indexOf("--seed")).split(" ")))
                .anyMatch(line -> line.startsWith(kind));
    }
}
