package org.rmqtt.itest.bridge;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.test.support.Seeds;

/** Linked sites go through subscriptions, retained writes, outages, restarts and edits in a seeded order. */
@Tag("soak")
@Execution(ExecutionMode.SAME_THREAD)
class LinkHistoryIT {

    private static LinkMesh mesh;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        mesh = new LinkMesh();
        mesh.start(directory);
    }

    @AfterAll
    static void stop() {
        mesh.close();
    }

    static Stream<Arguments> histories() {
        return Seeds.rounds("rmqtt.link.seeds", 1).stream()
                .flatMap(seed -> Stream.of(Arguments.of(seed, 2), Arguments.of(seed, 3)));
    }

    @ParameterizedTest(name = "seed {0} with {1} sites")
    @MethodSource("histories")
    void afterHealingNothingIsMissingRetainedValuesAgreeAndNothingHasLeftItsGrant(long seed, int sites) {
        LinkHistory history = new LinkHistory(mesh, seed, sites);
        try {
            history.run();
        } catch (Exception | AssertionError e) {
            throw new AssertionError(e.getMessage() + "\nafter these steps:\n" + history.describe(), e);
        }
    }
}
