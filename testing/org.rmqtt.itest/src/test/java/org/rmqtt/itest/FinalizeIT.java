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

/** A single node on the data directory of another build. {@code run/rehearse} rolls back to the real previous release. */
@Tag("long")
class FinalizeIT {
    private static final String NEW_KEY = "listener.tcp.external.tls_coalesce_packets";

    @TempDir
    Path directory;

    @Test
    void anUpdateCanBeRolledBackUntilItIsFinalized() throws Exception {
        Path data = directory.resolve("data");
        Files.writeString(Files.createDirectories(data.resolve("bundles")).resolve(".build"), "another build");
        // the previous release had not finalized its own update, which began long ago
        Files.writeString(data.resolve("level"), "level=6\nsince=1\n");
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .unpacking()
                .key("node.zone", "'eu-1a'")
                .key("node.finalize_after", "'7d'")
                .key(NEW_KEY, "true")
                .plugin("rmqtt-http-api", "")
                .plugin("rmqtt-web-hook", "urls = ['file://log/alarms.log']")
                .start()) {
            Api api = new Api(broker);
            JsonObject update = api.get("/cluster/update").object();
            assertThat(update.get("level").getAsInt()).isEqualTo(6);
            assertThat(update.get("finalizes_at").isJsonNull()).isFalse();
            assertThat(newKeys(api)).containsExactly(NEW_KEY, "node.finalize_after", "node.zone", "urls");

            broker.configure(Files.readString(broker.config()).replace("'7d'", "'0s'"));
            api.await("/alarms", alarms -> alarms.text().contains("will be finalized within an hour"));
            assertThat(broker.command("", "cluster", "status", "--data-dir", data.toString()))
                    .contains("not finalized; it can be rolled back", "node.zone");

            assertThat(broker.command("", "cluster", "finalize", "--data-dir", data.toString()))
                    .contains("level 8");

            assertThat(data.resolve("level")).content().startsWith("level=8\n");
            assertThat(api.get("/cluster/update").object().get("finalized").getAsBoolean())
                    .isTrue();
            assertThat(newKeys(api)).containsExactly(NEW_KEY);
            assertThat(broker.command("", "cluster", "status", "--data-dir", data.toString()))
                    .contains("finalized; an earlier level needs a backup", NEW_KEY)
                    .doesNotContain("node.zone");
        }
    }

    private static List<String> newKeys(Api api) throws Exception {
        return api.get("/cluster/update").object().getAsJsonArray("new_keys").asList().stream()
                .map(key -> key.getAsJsonObject().get("key").getAsString())
                .toList();
    }
}
