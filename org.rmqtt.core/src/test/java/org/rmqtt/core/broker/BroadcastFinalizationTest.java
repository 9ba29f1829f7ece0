package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.core.cluster.Finalizer;

/** A node of a broadcast cluster finalizes its update only while its peers are up and updated. */
class BroadcastFinalizationTest {
    private static String obstacle(Finalizer finalizer) {
        return finalizer.status().toCompletableFuture().join().obstacle();
    }

    @Test
    void aPeerThatIsDownOrDoesNotShareItsClockPreventsIt(@TempDir Path data) throws IOException {
        Files.writeString(data.resolve("level"), "level=7\nsince=1\n");
        try (TestMesh mesh = new TestMesh(2)) {
            Finalizer finalizer = mesh.brokers.broker(1).cluster().finalizer();
            finalizer.setDelay(Duration.ofDays(1));
            finalizer.start(new LevelFile(data, Runnable::run, 1), 7);

            mesh.kill(2);
            until("node 2 is down", () -> obstacle(finalizer).equals("node 2 is down"));
            mesh.ignoreSubject("rmqtt.witness");
            mesh.start(2);
            until("node 2 counts as old", () -> obstacle(finalizer).equals("node 2 runs an earlier release"));
            assertThatThrownBy(finalizer.finalizeNow().toCompletableFuture()::join)
                    .hasMessageContaining("node 2 runs an earlier release");

            mesh.ignoreSubject("");
            until("node 2 answers", () -> obstacle(finalizer).isEmpty());
            assertThat(finalizer.finalizeNow().toCompletableFuture().join().isFinalized())
                    .isTrue();
        }
    }
}
