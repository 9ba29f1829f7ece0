package org.rmqtt.http.api.figures;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.http.api.http.Json;

class HistoryReplicasTest {
    private static final Duration RETENTION = Duration.ofDays(1);
    private static final JsonObject QUERY = Json.of("kind", "metrics", "since", 0, "limit", 10, "window", 0);

    @TempDir
    Path directory;

    private long now = 1_700_000_000_000L;
    private HistoryReplicas replicas;

    private HistoryReplicas open() {
        return new HistoryReplicas(directory, () -> RETENTION, () -> now);
    }

    @BeforeEach
    void replicateTwoSamples() {
        replicas = open();
        History peer = new History(directory.resolve("peer"), RETENTION, () -> now);
        replicas.add(2, peer.latest());
        for (long published = 1; published <= 2; published++) {
            now += 5000;
            peer.add(Map.of("connections.count", 7L), Map.of("messages.publish", published));
            replicas.add(2, peer.latest());
            replicas.add(2, peer.latest());
        }
    }

    private static List<Long> published(HistoryReplicas from) {
        JsonObject history = (JsonObject) from.fillIn(Map.of(2L, "down"), QUERY).get(2L);
        assertThat(history.get("error").getAsString()).isEqualTo("down");
        return Json.rows(history.get("data"))
                .map(row -> row.get("messages.publish").getAsLong())
                .toList();
    }

    @Test
    void aReplicaStandsInForAnUnreachableNode() {
        assertThat(published(replicas)).containsExactly(1L, 2L);
        assertThat(published(open())).as("one a minute is persisted").containsExactly(1L);
        Map<Long, Object> others = Map.of(2L, Json.of("count", 0), 3L, "never seen");
        assertThat(replicas.fillIn(others, QUERY)).isEqualTo(others);
    }

    @Test
    void aReplicaIsDeletedAfterTheRetentionPeriod() throws IOException {
        Path file = Files.setLastModifiedTime(directory.resolve("http-api-history-node-2"), FileTime.fromMillis(0));
        replicas.deleteExpired();
        open().deleteExpired();
        assertThat(file).as("written before a step of the system clock").exists();
        now += RETENTION.toMillis() + 1;
        replicas.deleteExpired();
        assertThat(file).doesNotExist();
        assertThat(replicas.fillIn(Map.of(2L, "down"), QUERY)).containsEntry(2L, "down");
    }
}
