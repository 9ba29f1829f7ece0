package org.rmqtt.config.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevisionsTest {
    private static long create(RevocationNode node, String name, String hash) {
        return new Revisions(node, () -> List.of(node), () -> new LocalKeys(List.of()))
                .create(
                        "ada",
                        "users",
                        Map.of("users/" + name, hash),
                        version -> CompletableFuture.runAsync(node::replicate, Runnable::run))
                .toCompletableFuture()
                .join();
    }

    @Test
    void ofTwoNodesThatCreateOneKeyAtOnceOneSucceeds(@TempDir Path directory) {
        RevocationNode.Cluster cluster = new RevocationNode.Cluster();
        RevocationNode first = new RevocationNode(directory.resolve("1"), cluster);
        RevocationNode second = new RevocationNode(directory.resolve("2"), cluster);

        assertThat(create(first, "pump", "first")).isEqualTo(1);
        assertThat(create(second, "pump", "second")).isEqualTo(Revisions.CONFLICT);
        assertThat(create(second, "pump", "second")).isZero();
        assertThat(create(second, "valve", "second")).isEqualTo(2);

        second.poll();
        assertThat(second.users).isEqualTo(Map.of("pump", "first", "valve", "second"));
    }
}
