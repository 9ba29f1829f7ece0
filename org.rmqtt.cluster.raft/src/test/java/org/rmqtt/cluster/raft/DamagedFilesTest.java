package org.rmqtt.cluster.raft;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.cluster.raft.disk.Folders;
import org.rmqtt.test.support.Ports;
import org.rmqtt.test.support.Seeds;

/** Every Raft file with every kind of damage. The node is alone, so it must either have all its data or refuse to start. */
@Tag("long")
class DamagedFilesTest {
    private static final List<String> COMMANDS = List.of("a", "b", "c", "d", "e", "f");

    private Cluster cluster;
    private Path disk;
    private Path intact;
    private Path earlier;
    private String identity;
    private long term;
    private final List<CompletableFuture<Void>> closing = new ArrayList<>();
    private final Random random = new Random(Seeds.first());

    /** Leaves two snapshots, a purged log, and closed segments and an open one after the snapshots. */
    @BeforeEach
    void writeHistory(@TempDir Path directory) throws IOException {
        cluster = new Cluster(directory, 1);
        cluster.extra.put("raft_heartbeat", "10ms");
        cluster.extra.put("raft_snapshot__interval", "1s");
        disk = cluster.disk(1);
        intact = directory.resolve("intact");
        earlier = directory.resolve("earlier");
        for (String command : COMMANDS.subList(0, 3)) {
            Member member = cluster.startAll().awaitLogs().get(1);
            member.commit(command);
            if (command.equals("c")) {
                until(
                        "the log is purged",
                        () -> member.node.status().figures().getOrDefault("log_start_index", 0L) > 0);
            }
            cluster.stop(1);
        }
        cluster.extra.remove("raft_snapshot__interval");
        for (String command : COMMANDS.subList(3, 6)) {
            Damage.copy(disk, earlier);
            Member member = cluster.startAll().awaitLogs().get(1);
            Path segment = Damage.openSegment(disk);
            Files.copy(segment, earlier.resolve(disk.relativize(segment)));
            member.commit(command);
            term = member.node.status().term();
            cluster.crash(1);
        }
        Damage.copy(disk, intact);
        identity = Files.readString(disk.resolve("raft/identity"));
        Files.writeString(earlier.resolve("raft/identity"), identity.replaceAll("(?s)cluster=.*", "cluster=\n"));
    }

    @AfterEach
    void stop() {
        cluster.close();
        closing.forEach(CompletableFuture::join);
    }

    @Test
    void onlyDamageToTheLogNeedsOtherNodes() throws IOException {
        List<Path> files = Damage.files(intact, ".*");
        assertThat(files).hasSizeGreaterThanOrEqualTo(16);
        Path oldestSegment = Damage.files(intact, "log_\\d+-.*").stream()
                .min(Comparator.comparingLong(
                        file -> Long.parseLong(file.getFileName().toString().replaceAll(".*-", ""))))
                .orElseThrow();
        for (Path file : files) {
            for (Damage damage : Damage.values()) {
                boolean looksPurged = file.equals(oldestSegment) && damage == Damage.MISSING;
                check(List.of(file), damage, file.getFileName().toString().startsWith("log_") && !looksPurged);
            }
        }
    }

    @Test
    void aFileThatIsLostTogetherWithItsCopyStopsTheNode() throws IOException {
        for (String names : List.of(
                "identity.*",
                "raft-meta(.copy)?",
                "raft-meta.conf.*",
                "committed.*",
                "snapshot.*",
                "log_.*",
                "(?!identity$).*")) {
            check(Damage.files(intact, names), Damage.MISSING, true);
            check(Damage.files(intact, names), Damage.EMPTY, true);
        }
        for (Damage damage : Damage.values()) {
            check(Damage.files(intact, "committed|log_inprogress.*"), damage, true);
        }
        newDisk();
        Folders.delete(disk.resolve("raft/log"));
        checkStart("no log directory", true);
    }

    @Test
    void theDirectoriesOfEarlierReleasesAreIntact() throws IOException {
        check(Damage.files(intact, ".*copy"), Damage.MISSING, false);
        closing.forEach(CompletableFuture::join);
        assertThat(Damage.files(disk, ".*copy")).hasSize(4);
        check(Damage.files(intact, ".*copy|committed"), Damage.MISSING, false);
        // as after a rollback
        check(Damage.files(intact, ".*copy"), Damage.STALE, false);
    }

    private void check(List<Path> files, Damage damage, boolean refuses) throws IOException {
        assertThat(files).isNotEmpty();
        newDisk();
        boolean changed = false;
        for (Path file : files) {
            changed |= damage.apply(disk.resolve(file), earlier.resolve(file), random);
        }
        if (changed) {
            checkStart(damage + " " + files, refuses);
        }
    }

    private void newDisk() throws IOException {
        disk = intact.resolveSibling("case" + closing.size());
        Damage.copy(intact, disk);
    }

    private void checkStart(String what, boolean refuses) {
        cluster.ports.put(1L, new int[] {Ports.free(), Ports.free()});
        Member member = new Member(1, disk, cluster.keys());
        cluster.members.put(1L, member);
        until(what, () -> member.log != null || member.isDamaged());
        assertThat(member.isDamaged()).as("%s: %s", what, member.node.status()).isEqualTo(refuses);
        if (!refuses) {
            assertThat(member.state.texts()).as(what).isEqualTo(COMMANDS);
            assertThat(member.node.status().term()).as(what).isGreaterThan(term);
            assertThat(disk.resolve("raft/identity"))
                    .as(what)
                    .content(ISO_8859_1)
                    .contains(identity.lines().skip(1).toList());
        }
        // Ratis idles for a second while it closes
        closing.add(CompletableFuture.runAsync(cluster.members.remove(1L)::close, task -> new Thread(task).start()));
    }
}
