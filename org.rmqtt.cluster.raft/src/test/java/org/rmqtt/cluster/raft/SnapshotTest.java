package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.MD5FileUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class SnapshotTest {
    @TempDir
    Path folder;

    private List<Path> snapshots(Cluster cluster, long id) throws IOException {
        try (Stream<Path> files = Files.walk(cluster.disk(id))) {
            return files.filter(file -> file.getFileName().toString().matches("snapshot\\.\\d+_\\d+"))
                    .sorted((a, b) -> Long.compare(index(b), index(a)))
                    .toList();
        }
    }

    private static long index(Path file) {
        return Long.parseLong(file.getFileName().toString().split("_")[1]);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zstd", "lz4", "zlib", "snappy", "none"})
    void aSnapshotIsReadByANodeWithAnotherCompression(String compression) throws IOException {
        try (Cluster cluster = new Cluster(folder, 1)) {
            cluster.extra.put("compression", compression);
            cluster.startAll().awaitLogs();
            cluster.get(1).commit("a");
            cluster.stop(1);
            assertThat(snapshots(cluster, 1)).hasSize(1);
            assertThat(Files.readString(snapshots(cluster, 1).get(0), java.nio.charset.StandardCharsets.ISO_8859_1))
                    .startsWith("RMQS")
                    .contains(compression);
            cluster.extra.put("compression", compression.equals("lz4") ? "zstd" : "lz4");
            cluster.startAll().awaitLogs();
            assertThat(cluster.get(1).state.texts()).containsExactly("a");
            assertThat(cluster.get(1).state.restores()).isEqualTo(1);
        }
    }

    @Test
    void aDamagedSnapshotIsPutAsideAndTheOneBeforeTaken() throws IOException {
        try (Cluster cluster = new Cluster(folder, 1)) {
            for (String command : List.of("a", "b")) {
                cluster.startAll().awaitLogs();
                cluster.get(1).commit(command);
                cluster.stop(1);
            }
            assertThat(snapshots(cluster, 1)).hasSize(2);
            Files.write(snapshots(cluster, 1).get(0), new byte[] {1, 2, 3});
            cluster.startAll().awaitLogs();
            assertThat(cluster.get(1).state.texts()).containsExactly("a", "b");
        }
    }

    /** As after a crash between the installation of the leader's snapshot and the purge of the log. */
    @Test
    void aSnapshotBeyondTheEndOfTheLogReplacesIt() throws IOException {
        try (Cluster cluster = new Cluster(folder, 1).startAll().awaitLogs()) {
            cluster.get(1).commit("a");
            Path earlier = folder.resolve("earlier");
            Damage.copy(cluster.disk(1), earlier);
            cluster.get(1).commit("b");
            cluster.stop(1);
            for (Path file : Damage.files(earlier, "log_.*|committed.*")) {
                Files.copy(earlier.resolve(file), cluster.disk(1).resolve(file), StandardCopyOption.REPLACE_EXISTING);
            }
            cluster.startAll().awaitLogs().get(1).commit("c");
            cluster.crash(1);
            assertThat(cluster.startAll().awaitLogs().get(1).state.texts()).containsExactly("a", "b", "c");
        }
    }

    @Test
    void aDamagedLogIsNamedAndTheNodeStaysDown() throws IOException {
        try (Cluster cluster = new Cluster(folder, 1).startAll().awaitLogs()) {
            for (int i = 0; i < 20; i++) {
                cluster.get(1).commit("command " + i);
            }
            cluster.stop(1);
            Path segment;
            try (Stream<Path> files = Files.walk(cluster.disk(1))) {
                segment = files.filter(file -> file.getFileName().toString().startsWith("log_"))
                        .findFirst()
                        .orElseThrow();
            }
            for (Path snapshot : snapshots(cluster, 1)) {
                Files.delete(snapshot);
            }
            byte[] bytes = Files.readAllBytes(segment);
            for (int i = 100; i < 160; i++) {
                bytes[i] ^= 0x55;
            }
            Files.write(segment, bytes);
            Member member = cluster.start(1);
            until(
                    "it is named",
                    () -> member.node
                            .status()
                            .reason()
                            .contains(segment.getFileName().toString()));
            assertThat(member.node.status().state()).isEqualTo("down");
        }
    }

    @Test
    void aSnapshotOfANewerReleaseIsLeftAloneAndNamed() throws IOException {
        try (Cluster cluster = new Cluster(folder, 1).startAll().awaitLogs()) {
            cluster.get(1).commit("a");
            cluster.stop(1);
            Path snapshot = snapshots(cluster, 1).get(0);
            byte[] bytes = Files.readAllBytes(snapshot);
            byte[] newer = bytes.clone();
            newer[4]++;
            write(snapshot, newer);
            Member member = cluster.start(1);
            until("it is named", () -> member.node.status().reason().contains("a newer release wrote it"));
            assertThat(snapshots(cluster, 1)).containsExactly(snapshot);
            write(snapshot, bytes);
            cluster.awaitLogs();
            assertThat(member.state.texts()).containsExactly("a");
        }
    }

    private static void write(Path snapshot, byte[] bytes) throws IOException {
        Files.write(snapshot, bytes);
        MD5FileUtil.saveMD5File(snapshot.toFile(), MD5FileUtil.computeMd5ForFile(snapshot.toFile()));
    }

    @Test
    void aCompleteLogReplacesTheOnlySnapshot() throws IOException {
        try (Cluster cluster = new Cluster(folder, 1).startAll().awaitLogs()) {
            cluster.get(1).commit("a");
            cluster.stop(1);
            Files.write(snapshots(cluster, 1).get(0), new byte[] {1, 2, 3});
            Member member = cluster.start(1);
            cluster.awaitLogs();
            assertThat(member.state.texts()).containsExactly("a");
        }
    }

    @Test
    void aNodeThatLacksWhatTheLogNoLongerHasGetsASnapshot() throws IOException {
        try (Cluster cluster = new Cluster(folder, 3)) {
            cluster.extra.put("raft_snapshot__interval", "1s");
            cluster.startAll().awaitLogs();
            long away = cluster.follower().id;
            cluster.stop(away);
            FileUtils.deleteFully(cluster.disk(away));
            Member leader = cluster.leader();
            String noise = new Random(1)
                    .ints(1_500_000, '!', '~')
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .toString();
            int[] count = {0};
            until("the log of the leader begins later", () -> {
                leader.commit(count[0]++ + noise);
                return leader.node.status().figures().get("log_start_index") > 0;
            });
            long start = leader.node.status().figures().get("log_start_index");
            Path snapshots = cluster.disk(leader.id)
                    .resolve("raft/log")
                    .resolve(leader.node.status().clusterId())
                    .resolve("sm");
            long older;
            try (Stream<Path> files = Files.list(snapshots)) {
                older = files.filter(file -> !file.toString().endsWith(".md5"))
                        .mapToLong(SnapshotTest::index)
                        .min()
                        .orElseThrow();
            }
            assertThat(start)
                    .as("the log has all that is after the older snapshot")
                    .isLessThanOrEqualTo(older + 1);
            Member back = cluster.start(away);
            cluster.awaitLogs();
            cluster.awaitEqual(count[0]);
            assertThat(back.state.restores()).isPositive();
        }
    }
}
