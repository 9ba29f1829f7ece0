package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.ClassArchive;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;

/** A node on the data directory of a build that had not finalized its update. {@code FinalizationTest} has the countdown. */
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

    @Test
    void aNodeThatWaitsForItsClusterKeepsItsLevelThroughAShutdown() throws Exception {
        Path data = Files.createDirectories(directory.resolve("node1/data"));
        ClassArchive.lendBundles(data);
        Path level = Files.writeString(data.resolve("level"), "level=7\nsince=1\n");
        try (ClusterNodes nodes = new ClusterNodes(directory, 2)
                .bootTimeout("1h")
                .brokerKey("plugins.default_startups", "['rmqtt-cluster-raft', 'rmqtt-http-api']")) {
            nodes.launch(1);
            nodes.await(1, "HTTP API listening");
            nodes.node(1).awaitLine(line -> line.contains("to form a cluster"));
            List<String> status = Jvm.rmqttd("cluster", "status", "--data-dir", data.toString());
            assertThat(Tools.execute(directory, "", status).output())
                    .contains("waits: this node does not serve clients at this level");

            assertThat(nodes.node(1).terminate()).isZero();

            assertThat(level).content().startsWith("level=7\n");
        }
    }
}
