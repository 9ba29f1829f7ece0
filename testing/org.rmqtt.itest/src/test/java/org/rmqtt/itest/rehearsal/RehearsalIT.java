package org.rmqtt.itest.rehearsal;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.load.HeavyLoad;

/** A fixed sequence of {@code run/rehearse} in the Compose layout. It does not judge waiting times. */
@Tag("long")
@HeavyLoad
class RehearsalIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void aSecuredClusterSurvivesItsOperatorAndARestore() throws Exception {
        play(List.of("set-by-shell", "update-topic-tree", "spread-over-zones", "restore"));
    }

    @Test
    @Tag("soak")
    void aSecuredClusterSurvivesGreedyClientsAndEdits() throws Exception {
        play(List.of("greedy-clients", "toggle-plugin", "delete-bridge", "edit-listener", "sighup", "restore"));
    }

    @Test
    @Tag("soak")
    void aSecuredClusterSurvivesRestartsAndARestore() throws Exception {
        play(List.of("reconfigure-follower", "restart-cluster-bundle", "restore"));
    }

    private void play(List<String> steps) throws Exception {
        try (Rehearsal rehearsal =
                new Rehearsal(new Site(Deployment.COMPOSE, directory, Map.of()), new Random(1), Await.TIMEOUT)) {
            rehearsal.start(BrokerProcess.root());
            for (String step : steps) {
                rehearsal.perform(Step.named(step));
            }
        }
    }
}
