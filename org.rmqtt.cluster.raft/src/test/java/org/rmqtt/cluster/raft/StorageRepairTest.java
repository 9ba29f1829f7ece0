package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.cluster.raft.disk.Folders;

/** A node loses committed entries. With a lagging node, it could elect a leader that lacks them. */
@Tag("long")
class StorageRepairTest {
    @TempDir
    Path directory;

    @Test
    void aNodeWithAShortenedLogWaitsForTheIntactNode() throws IOException {
        try (Cluster cluster = new Cluster(directory, 3).startAll().awaitLogs()) {
            cluster.crash(3);
            cluster.get(2).commit("a");
            cluster.crash(2);
            cluster.crash(1);
            Path segment = Damage.openSegment(cluster.disk(2));
            Files.writeString(segment, "RaftLog1");

            cluster.start(3);
            awaitRefusal(cluster.start(2));
            assertThat(segment)
                    .as("the damaged log stays until it can be replaced")
                    .exists();

            cluster.start(1);
            cluster.awaitLogs().awaitEqual(1);
            cluster.awaitVoters(3, 3);
            cluster.stop(1);
            cluster.get(2).commit("the repaired node votes");
        }
    }

    @Test
    void aPeerRevealsThatTheWholeDirectoryIsStale() throws IOException {
        try (Cluster cluster = new Cluster(directory, 3).startAll().awaitLogs()) {
            cluster.crash(3);
            cluster.crash(2);
            Damage.copy(cluster.disk(2), directory.resolve("image"));
            cluster.start(2);
            // later appends tell node 1 that node 2 has committed the first command
            for (String command : List.of("a", "b", "c")) {
                cluster.awaitLogs().get(2).commit(command);
            }
            cluster.awaitEqual(3);
            cluster.crash(2);
            Damage.copy(directory.resolve("image"), cluster.disk(2));
            awaitRefusal(cluster.start(2));

            cluster.stopAll();
            awaitRefusal(cluster.start(2));
            cluster.start(1);
            cluster.start(3);
            cluster.awaitLogs().awaitEqual(3);
        }
    }

    @Test
    void aRunningNodeKeepsItsStateWhileItsLogIsReplaced() throws IOException {
        try (Cluster cluster = new Cluster(directory, 3)) {
            cluster.extra.put("raft_snapshot__interval", "1s");
            // a new term closes the first segment, which can then be purged
            cluster.startAll().awaitLogs().stopAll();
            Member member = cluster.startAll().awaitLogs().follower();
            until("all logs are purged", () -> {
                member.commit("command " + member.state.applied());
                return cluster.all().stream()
                        .allMatch(each -> each.node.status().figures().get("log_start_index") > 0);
            });
            cluster.extra.remove("raft_snapshot__interval");
            cluster.all().forEach(each -> each.update(cluster.keys()));
            member.commit("after the snapshots");
            int restores = member.state.restores();

            for (Path file : Folders.list(
                    member.data.resolve("raft/log/" + member.node.status().clusterId() + "/current"))) {
                if (file.getFileName().toString().startsWith("log_inprogress")) {
                    Files.delete(file);
                }
            }
            cluster.extra.put("worker__threads", 3);
            member.update(cluster.keys());
            until("the log is replaced", () -> Files.exists(member.data.resolve("raft/former")));
            member.commit("repaired");

            cluster.awaitEqual(member.state.applied());
            assertThat(member.state.restores())
                    .as("the leader's snapshot is older than the state")
                    .isEqualTo(restores);
            assertThat(member.offers).containsExactly("network", "log");
        }
    }

    private static void awaitRefusal(Member member) {
        until("it decides", () -> member.log != null || member.isRepairBlocked());
        assertThat(member.node.status().reason()).contains("were persisted but are missing");
    }
}
