package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;

/** A single node on the data directory of a build that had not finalized its update. {@code FinalizationTest} has the countdown. */
@Tag("long")
class FinalizeIT {
    @TempDir
    Path directory;

    @Test
    void oldDataIsRaisedAtTheStartAndLeavesNothingToFinalize() throws Exception {
        Path data = directory.resolve("data");
        Files.writeString(Files.createDirectories(data.resolve("bundles")).resolve(".build"), "another build");
        Files.writeString(data.resolve("level"), "level=6\nsince=1\n");
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .unpacking()
                .key("node.finalize_after", "'7d'")
                .plugin("rmqtt-http-api", "")
                .start()) {
            assertThat(data.resolve("level")).content().startsWith("level=8\n");
            JsonObject update = new Api(broker).get("/cluster/update").object();
            assertThat(update.get("level").getAsInt()).isEqualTo(8);
            assertThat(update.get("finalized").getAsBoolean()).isTrue();
            assertThat(update.get("finalizes_at").isJsonNull()).isTrue();

            assertThat(broker.command("", "cluster", "status", "--data-dir", data.toString()))
                    .contains("finalized; an earlier level needs a backup");
            assertThat(broker.command("", "cluster", "finalize", "--data-dir", data.toString()))
                    .contains("level 8");
        }
    }
}
