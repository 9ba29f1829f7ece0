package org.rmqtt.cluster.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.cluster.raft.disk.Disk;
import org.rmqtt.cluster.raft.disk.Folders;
import org.rmqtt.cluster.raft.disk.ForgetfulDisk;

/** The folder of a group as a crash leaves it at each step while Ratis puts a received snapshot in its place. */
@Tag("long")
class SnapshotCheckTest {
    private static final long OLD = 100;
    private static final long RECEIVED = 500;

    @TempDir
    Path group;

    private Path own;
    private Path renamed;
    private Path transfer;

    @BeforeEach
    void name() {
        own = group.resolve("sm");
        renamed = group.resolve("sm.tmp20260102030405");
        transfer = group.resolve("tmp/snapshot-5d2f");
    }

    private static void write(Path folder, long index) throws IOException {
        write(Disk.REAL, folder, folder, index);
    }

    private static void write(Disk disk, Path folder, Path temporary, long index) throws IOException {
        Files.createDirectories(folder);
        Path file = folder.resolve("snapshot.3_" + index);
        SnapshotFile.write(disk, file, temporary.resolve("written"), Compression.NONE, new StateMachine.Image() {
            @Override
            public long applied() {
                return index;
            }

            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write(new byte[1000]);
            }

            @Override
            public void close() {
                // nothing is held
            }
        });
    }

    /** What is there after a look at the folder: the snapshots, and nothing else. */
    private List<String> check(long needed) throws IOException {
        SnapshotCheck.run(group, needed);
        assertThat(Folders.list(group).stream().map(Path::getFileName).map(Path::toString))
                .as("nothing is left over")
                .isSubsetOf("sm", "tmp");
        assertThat(Folders.list(group.resolve("tmp"))).isEmpty();
        try (Stream<Path> files = Files.list(own)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.endsWith(".md5"))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void aTransferThatBrokeOffIsDeleted() throws IOException {
        write(own, OLD);
        Files.createDirectories(transfer);
        Files.write(transfer.resolve("snapshot.3_500"), new byte[200]);
        Files.write(group.resolve("tmp/snapshot.3_140.tmp"), new byte[200]);
        assertThat(check(OLD)).containsExactly("snapshot.3_100");
    }

    @Test
    void betweenTheRenamesTheSnapshotsFromBeforeAreTakenBack() throws IOException {
        write(renamed, 40);
        write(renamed, OLD);
        write(transfer, RECEIVED);
        assertThat(check(40)).containsExactly("snapshot.3_100", "snapshot.3_40");
    }

    @Test
    void theReceivedOneIsTakenIfTheLogFromBeforeIsGone() throws IOException {
        write(renamed, OLD);
        write(transfer, RECEIVED);
        assertThat(check(RECEIVED)).containsExactly("snapshot.3_100", "snapshot.3_500");
    }

    @Test
    void afterTheRenamesTheOldOnesGo() throws IOException {
        write(own, RECEIVED);
        write(renamed, OLD);
        Files.delete(renamed.resolve("snapshot.3_100.md5"));
        assertThat(check(-1)).containsExactly("snapshot.3_500");
    }

    @Test
    void aNodeWhoseLogBeginsLaterThanItsSnapshotsDoesNotBeginEmpty() throws IOException {
        write(own, OLD);
        write(transfer, RECEIVED);
        Files.write(transfer.resolve("snapshot.3_500"), new byte[10]);
        assertThatThrownBy(() -> check(RECEIVED))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("missing the entries up to 500, and no snapshot covers them");
        assertThat(transfer).as("it stays as it is").exists();
    }

    @Test
    void aPowerCutLeavesAWholeSnapshotOrTheOneBefore() throws IOException {
        int finished = 0;
        for (int seed = 1; seed <= 100; seed++) {
            Random random = new Random(seed);
            Path before = group.resolve("before" + seed);
            write(before.resolve("sm"), OLD);
            Files.createDirectories(before.resolve("tmp"));
            ForgetfulDisk disk = new ForgetfulDisk(before, random, random.nextInt(14));
            boolean done = false;
            try {
                write(disk, before.resolve("sm"), before.resolve("tmp"), RECEIVED);
                done = true;
                finished++;
            } catch (ForgetfulDisk.PowerCut e) {
                // the snapshot from before is still there
            }
            Path after = group.resolve("after" + seed);
            disk.remains(after);
            SnapshotCheck.run(after, OLD);
            SnapshotFile.check(after.resolve("sm/snapshot.3_" + OLD));
            Path written = after.resolve("sm/snapshot.3_" + RECEIVED);
            if (done || Files.exists(written)) {
                SnapshotFile.check(written);
            }
        }
        assertThat(finished).as("some come to their end").isBetween(10, 60);
    }

    @Test
    void anotherPowerCutWhileSnapshotsAreTakenBackDoesNoHarm() throws IOException {
        for (int seed = 1; seed <= 40; seed++) {
            Random random = new Random(seed);
            Path before = group.resolve("before" + seed);
            write(before.resolve("sm.tmp1"), OLD);
            write(before.resolve("tmp/snapshot-a"), RECEIVED);
            ForgetfulDisk disk = new ForgetfulDisk(before, random, random.nextInt(8));
            try {
                SnapshotCheck.run(before, RECEIVED, disk);
            } catch (ForgetfulDisk.PowerCut e) {
                // it is looked at again
            }
            Path after = group.resolve("after" + seed);
            disk.remains(after);
            SnapshotCheck.run(after, RECEIVED);
            SnapshotFile.check(after.resolve("sm/snapshot.3_" + RECEIVED));
        }
    }
}
