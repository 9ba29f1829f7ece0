package org.rmqtt.itest.rehearsal;

import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.load.HeavyLoad;

/** The guide from one node to three and back, under traffic. It does not judge waiting times. */
@Tag("soak")
@HeavyLoad
class GrowthIT {
    @Test
    void oldDataOutlivesTheNodeThatStoredIt(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        try (Rehearsal rehearsal =
                new Rehearsal(new Site(Deployment.DEB, directory, Map.of()), new Random(1), Await.TIMEOUT)) {
            rehearsal.start(BrokerProcess.root());
            rehearsal.perform(Step.named("grow-from-one"));
        }
    }
}
