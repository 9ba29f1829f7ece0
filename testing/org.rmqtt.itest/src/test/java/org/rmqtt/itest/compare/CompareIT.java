package org.rmqtt.itest.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.compare.Workload.Link;
import org.rmqtt.itest.compare.Workload.Transport;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.test.support.SourceTree;
import org.rmqtt.test.support.load.HeavyLoad;

/** A fixed selection of the workloads of {@code run/compare}. */
@Tag("long")
@HeavyLoad
class CompareIT {
    /** Grouped by configuration, so that the next broker starts while the longest workloads wait. */
    private static final List<Workload> SELECTION = LongStream.of(
                    22, 20, 21, 25, 126, 207, 10, 14, 15, 171, 1, 2, 6, 675, 8, 197)
            .mapToObj(Workload::of)
            .toList();

    /** {@code .ci/soak} is strict. */
    private static final Tolerance TOLERANCE =
            Boolean.getBoolean("rmqtt.compare.strict") ? Tolerance.STRICT : Tolerance.MACHINE_PAUSES;

    @Test
    void ordinaryClientsFareAtLeastAsWellAsWithMosquitto(@TempDir Path directory) throws Exception {
        Build build = new Build("this build", SourceTree.root(), Jvm.rmqttd());
        try (Comparison comparison = new Comparison(directory, List.of(build), SELECTION.size(), TOLERANCE)) {
            List<Result> results = comparison.run(SELECTION, result -> {});

            assertThat(results.stream().filter(Result::hasFailed).map(result -> result.report("")))
                    .isEmpty();
        }
    }

    /** A new kind of client changes what the seeds mean. */
    @Test
    void theSelectionHasEveryOption() {
        assertThat(SELECTION).extracting(Workload::kind).contains(ClientKind.values());
        assertThat(SELECTION).extracting(Workload::configuration).contains(Configuration.values());
        assertThat(SELECTION).extracting(Workload::transport).contains(Transport.values());
        assertThat(SELECTION).extracting(Workload::link).contains(Link.values());
        assertThat(SELECTION).extracting(Workload::qos).contains(0, 1, 2);
        assertThat(SELECTION)
                .as("a burst whose PUBACKs meet a closed socket")
                .anyMatch(each -> each.kind() == ClientKind.SEND_AND_CLOSE && each.qos() == 1 && each.level() == 4);
        assertThat(SELECTION)
                .as("a parallel consumer with a Receive Maximum")
                .anyMatch(each -> each.kind() == ClientKind.PARALLEL && each.level() == 5);
    }

    @Test
    void aReportNamesTheDefectsAndTheReplayCommand() {
        Outcome outcome = new Outcome();
        outcome.expect(4);
        IntStream.of(0, 2, 1, 2).forEach(outcome::received);
        outcome.willReceived();

        Result result = new Result(Workload.of(7), List.of("ours", "theirs"), List.of(outcome, new Outcome()));

        assertThat(result.report(" --with v1"))
                .containsIgnoringWhitespaces("ours 3/4 1 1 1/0 0 0")
                .contains("WORSE than theirs: [LOST, DUPLICATES, REORDERED, WILLS]")
                .endsWith("run/compare --seed 7 --workloads 1 --with v1");
    }
}
