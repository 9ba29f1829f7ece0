package org.rmqtt.bench.neighbors;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReportTest {
    private static final Topology SINGLE = new Topology(false, 1);
    private static final Troublemaker STORM =
            Troublemaker.named(List.of("connect-storm")).get(0);

    private final AtomicLong clock = new AtomicLong();
    private final Waits quiet = new Waits(clock::get);
    private final Waits waits = new Waits(clock::get);
    private final Report report = new Report();

    @ParameterizedTest
    @CsvSource({"1, 260, true", "1, 261, false", "3, 1010, true", "3, 1011, false"})
    void comparesTheLongestWaitWithTheQuietMedianOfItsOperation(int nodes, int millis, boolean passes) {
        sample(quiet, Operation.CONNECT, 5, 10, 900);
        sample(quiet, Operation.PASSWORD_LOGIN, 100, 100, 100);
        sample(waits, Operation.CONNECT, 1, millis, 1);

        String line = report.add(new Topology(false, nodes), measurement(1000), quiet);

        assertThat(line).endsWith(passes ? " ok" : "FAILED: CONNECT +" + (millis - 10) + " ms");
        assertThat(report.hasPassed()).isEqualTo(passes);
    }

    @ParameterizedTest
    @CsvSource({"25, true", "26, false"})
    void rejectsASlowBaseline(int millis, boolean passes) {
        sample(quiet, Operation.PUBACK, millis);

        report.add(SINGLE, new Measurement(Troublemaker.QUIET, quiet, 0, List.of(), "", 0), quiet);

        assertThat(report.hasPassed()).isEqualTo(passes);
    }

    @Test
    void failsOnARefusalHoweverFast() {
        assertThat(waits.time(Operation.CONNECT, CompletableFuture.failedFuture(new IOException("return code 3"))))
                .isDone();

        assertThat(measurement(1000).violations(quiet, SINGLE)).containsExactly("1 CONNECT refused (return code 3)");
    }

    @Test
    void countsAPendingOperationAsLostWithItsWait() {
        assertThat(waits.time(Operation.DELIVERY, new CompletableFuture<>())).isNotDone();
        clock.addAndGet(10_000);
        waits.finish();

        assertThat(measurement(1000).violations(quiet, SINGLE))
                .containsExactly("DELIVERY +10000 ms", "1 DELIVERY lost");
    }

    @Test
    void failsIfATroublemakerGetsTooLittleDone() {
        assertThat(measurement(559).violations(quiet, SINGLE))
                .containsExactly("the troublemaker got 559 CONNACKs, expected at least 1000");
        assertThat(Troublemaker.all()).allMatch(troublemaker -> troublemaker.minimumWork() > 0);
    }

    @Test
    void reportsTheHealthOfTheNodes() {
        String log = """
                GC(7) Pause Young (Allocation Failure) 140M->21M(491M) 31.402ms
                GC(8) Concurrent Mark Cycle 900.100ms
                WARN Liveness Node 3 is declared down: no Raft contact for 5012 ms
                """;
        Measurement measurement = new Measurement(STORM, waits, 1000, List.of("2 readiness probes failed"), log, 4);

        assertThat(report.add(SINGLE, measurement, quiet))
                .isEqualToNormalizingWhitespace(
                        "1 node connect-storm 0 0 31 4 1,000 CONNACKs FAILED: 2 readiness probes failed; Node 3 is declared down");
        assertThat(report.summary()).endsWith("FAILED: connect-storm on 1 node");
    }

    @Test
    void showsMosquittoWithoutJudgingIt() {
        sample(waits, Operation.PUBACK, IntStream.rangeClosed(1, 200).toArray());
        report.add(SINGLE, measurement(1000), quiet);
        sample(waits, Operation.PUBACK, 5000);
        report.add(Topology.MOSQUITTO, measurement(1000), quiet);

        assertThat(report.summary()).isEqualTo("""
                | p99 / longest wait, ms | 1 node | Mosquitto |
                |---|---|---|
                | `connect-storm` | 198 / 200 | 199 / 5,000 (missed) |

                PASSED""");
    }

    private Measurement measurement(long work) {
        return new Measurement(STORM, waits, work, List.of(), "", 0);
    }

    private void sample(Waits target, Operation operation, int... millis) {
        for (int wait : millis) {
            CompletableFuture<String> reply = new CompletableFuture<>();
            CompletableFuture<String> timed = target.time(operation, reply);
            clock.addAndGet(wait);
            reply.complete("done");
            assertThat(timed).isCompleted();
        }
    }
}
