package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.Ports;

/** {@code storage.dir} changes on running nodes. */
@Tag("long")
class StorageDirectoryTest {
    @TempDir
    Path directory;

    private static Map<String, Object> keys(Cluster cluster, Path storage) {
        Map<String, Object> keys = cluster.keys();
        keys.put("storage_dir", storage.toString());
        return keys;
    }

    private static void awaitStarts(Member member, long starts) {
        until(
                "node " + member.id + " has started its Raft server " + starts + " times",
                () -> member.node.status().figures().getOrDefault("server_starts", 0L) >= starts);
    }

    /** Nodes whose addresses change do not wait for their turn, so all three change their directory together. */
    @Test
    void allNodesMoveAtOnceAndKeepTheirLogs() {
        try (Cluster cluster = new Cluster(directory, 3).startAll().awaitLogs()) {
            cluster.get(1).commit("before");
            String clusterId = cluster.get(1).node.status().clusterId();

            cluster.ports.replaceAll((id, ports) -> new int[] {ports[0], Ports.free()});
            cluster.all().forEach(member -> member.update(keys(cluster, directory.resolve("moved" + member.id))));
            cluster.all().forEach(member -> awaitStarts(member, 2));

            cluster.get(2).commit("after");
            cluster.awaitEqual(2);
            assertThat(cluster.all()).allSatisfy(member -> {
                assertThat(directory.resolve("moved" + member.id + "/log/" + clusterId))
                        .isNotEmptyDirectory();
                assertThat(cluster.disk(member.id).resolve("raft")).isEmptyDirectory();
            });
        }
    }

    @Test
    void aNodeKeepsItsLogWhetherTheMoveFailsOrSucceeds() throws IOException {
        Path occupied = Files.createDirectories(directory.resolve("occupied"));
        Path foreign = Files.writeString(occupied.resolve("identity"), "foreign");
        Path moved = directory.resolve("moved");
        try (Cluster cluster = new Cluster(directory, 1).startAll().awaitLogs()) {
            Member member = cluster.get(1);
            Path insideLog = cluster.disk(1).resolve("raft/log/nested");
            int commands = 0;
            for (Path target : List.of(occupied, foreign.resolve("below a file"), insideLog, moved)) {
                member.commit("command " + commands++);
                member.update(keys(cluster, target));
                awaitStarts(member, 1L + commands);
            }
            cluster.stopAll();

            cluster.extra.put("storage_dir", moved.toString());
            cluster.startAll().awaitLogs().awaitEqual(commands);
            assertThat(foreign).hasContent("foreign");
        }
    }
}
