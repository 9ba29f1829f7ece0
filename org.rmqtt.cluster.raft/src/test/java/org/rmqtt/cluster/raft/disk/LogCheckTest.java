package org.rmqtt.cluster.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Segments are written by Ratis and read by Ratis; in between a disk model forgets what was not synced. */
@Tag("long")
class LogCheckTest {
    private static final int SECTOR = 512;
    private static final int ADVANCE = 16 * 1024;

    @TempDir
    Path group;

    private Path current;

    @BeforeEach
    void makeFolder() throws IOException {
        current = Files.createDirectories(group.resolve("current"));
    }

    private static LogEntryProto entry(long index, int size, Random random) {
        byte[] data = new byte[size];
        random.nextBytes(data);
        return LogEntryProto.newBuilder()
                .setTerm(1 + index / 40)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
                .build();
    }

    /** Writes entries as Ratis does; the result is where each one ends. */
    private static List<Integer> write(Path file, long first, int count, Random random) throws IOException {
        List<Integer> ends = new ArrayList<>(List.of(8));
        File target = file.toFile();
        SegmentedRaftLogOutputStream out =
                new SegmentedRaftLogOutputStream(target, false, 1 << 20, ADVANCE, ByteBuffer.allocateDirect(1 << 20));
        for (long index = first; index < first + count; index++) {
            LogEntryProto entry = entry(index, 1 + random.nextInt(900), random);
            out.write(entry);
            int length = entry.getSerializedSize();
            ends.add(ends.get(ends.size() - 1) + length + (length < 128 ? 1 : 2) + 4);
        }
        out.close();
        return ends;
    }

    /** The indexes that Ratis reads; it fails where it would not start. */
    private static List<Long> read(Path file) throws IOException {
        List<Long> read = new ArrayList<>();
        LogSegmentPath path = LogSegmentPath.matchLogSegment(file);
        if (path != null) {
            LogSegment.readSegmentFile(
                    file.toFile(),
                    path.getStartEnd(),
                    SizeInBytes.valueOf("1MB"),
                    CorruptionPolicy.EXCEPTION,
                    null,
                    entry -> read.add(entry.getIndex()));
        }
        return read;
    }

    private void mark(long index) throws IOException {
        try (CommitMark mark = new CommitMark(group)) {
            mark.applied(index);
        }
    }

    /** Some sectors of what was written after the last sync are on the disk, others have what was there before. */
    private static byte[] afterPowerCut(byte[] written, int synced, Random random) {
        byte[] disk = Arrays.copyOf(written, synced);
        disk = Arrays.copyOf(disk, written.length + random.nextInt(2) * ADVANCE);
        int kind = random.nextInt(3);
        int torn = synced + random.nextInt(written.length - synced + 1);
        for (int at = synced; at < written.length; at++) {
            boolean there = kind == 0 ? at < torn : new Random(31L * torn + at / SECTOR).nextInt(1 + kind) == 0;
            disk[at] = there ? written[at] : 0;
        }
        return disk;
    }

    @Test
    void aTornTailIsCutOffAndNothingThatWasSynced() throws IOException {
        for (long seed = 1; seed <= 200; seed++) {
            Random random = new Random(seed);
            long first = random.nextInt(2) * 700L;
            int count = 1 + random.nextInt(60);
            Path file = current.resolve("log_inprogress_" + first);
            List<Integer> ends = write(file, first, count, random);
            int synced = random.nextInt(count + 1);
            mark(first + random.nextInt(synced + 1) - 1);
            int syncedBytes = synced == 0 && random.nextBoolean() ? 0 : ends.get(synced);
            Files.write(file, afterPowerCut(Files.readAllBytes(file), syncedBytes, random));

            LogCheck.run(group);

            List<Long> left = read(file);
            assertThat(left).as("seed %d: no fewer than were synced", seed).hasSizeBetween(synced, count);
            for (int i = 0; i < left.size(); i++) {
                assertThat(left.get(i)).as("seed %d", seed).isEqualTo(first + i);
            }
            Files.deleteIfExists(file);
            Files.delete(group.resolve("committed"));
            Files.delete(group.resolve("committed.copy"));
        }
        assertThat(Folders.list(group.resolve("torn")))
                .as("the copies that are kept")
                .hasSize(5);
    }

    @Test
    void whatIsCutOffIsKeptBesideTheLog() throws IOException {
        Path file = current.resolve("log_inprogress_0");
        List<Integer> ends = write(file, 0, 3, new Random(1));
        mark(1);
        byte[] bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(Arrays.copyOf(bytes, bytes.length - 5), bytes.length + ADVANCE));
        LogCheck.run(group);
        assertThat(Files.size(file)).isEqualTo(ends.get(2).longValue());
        assertThat(Files.readAllBytes(group.resolve("torn/log_inprogress_0.from-entry-2")))
                .isEqualTo(Arrays.copyOfRange(bytes, ends.get(2), bytes.length - 5));
    }

    @Test
    void anEntryThatWasSyncedAndIsDamagedKeepsTheNodeOut() throws IOException {
        for (long seed = 1; seed <= 100; seed++) {
            Random random = new Random(seed);
            Path file = current.resolve("log_inprogress_0");
            List<Integer> ends = write(file, 0, 30, random);
            int damaged = random.nextInt(30);
            mark(damaged + random.nextInt(30 - damaged));
            byte[] bytes = Files.readAllBytes(file);
            int from = ends.get(damaged);
            bytes[from + random.nextInt(ends.get(damaged + 1) - from)] ^= (byte) (1 << random.nextInt(8));
            Files.write(file, bytes);
            assertThatThrownBy(() -> LogCheck.run(group))
                    .as("seed %d", seed)
                    .isInstanceOf(DamagedStorageException.class)
                    .hasMessageContaining("log_inprogress_0 is corrupt at log entry " + damaged + ",");
            assertThat(Files.readAllBytes(file)).as("it stays as it is").isEqualTo(bytes);
        }
    }

    @Test
    void anEntryOfALaterSyncShowsDamageThoughTheMarkLagsBehind() throws IOException {
        Path file = current.resolve("log_inprogress_0");
        List<Integer> ends = write(file, 0, 200, new Random(5));
        mark(3);
        byte[] bytes = Files.readAllBytes(file);
        bytes[ends.get(60) + 3] ^= 1;
        Files.write(file, bytes);
        assertThatThrownBy(() -> LogCheck.run(group)).hasMessageContaining("corrupt at log entry 60,");
        bytes[ends.get(60) + 3] ^= 1;
        bytes[ends.get(72) + 3] ^= 1;
        Files.write(file, bytes);
        LogCheck.run(group);
        assertThat(read(file)).hasSize(72);
    }

    @Test
    void aLogWithoutAMarkLosesOnlyWhatHasNothingBehindIt() throws IOException {
        Path file = current.resolve("log_inprogress_0");
        List<Integer> ends = write(file, 0, 9, new Random(7));
        byte[] bytes = Files.readAllBytes(file);
        bytes[ends.get(4) + 3] ^= 1;
        Files.write(file, bytes);
        assertThatThrownBy(() -> LogCheck.run(group)).hasMessageContaining("corrupt at log entry 4,");
        Files.write(file, Arrays.copyOf(bytes, ends.get(5)));
        LogCheck.run(group);
        assertThat(read(file)).hasSize(4);
    }

    @Test
    void aClosedSegmentIsNeverCut() throws IOException {
        Path file = current.resolve("log_0-9");
        List<Integer> ends = write(file, 0, 10, new Random(3));
        write(current.resolve("log_inprogress_10"), 10, 2, new Random(4));
        assertThat(LogCheck.run(group).needed()).isEqualTo(-1);
        byte[] bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(bytes, ends.get(9)));
        assertThatThrownBy(() -> LogCheck.run(group)).hasMessageContaining("log_0-9 is corrupt at log entry 9,");
    }

    @Test
    void aSegmentWhoseNewNameWasNotSyncedIsClosed() throws IOException {
        write(current.resolve("log_inprogress_5"), 5, 3, new Random(3));
        write(current.resolve("log_inprogress_8"), 8, 2, new Random(4));
        assertThat(LogCheck.run(group).needed())
                .as("what a snapshot must reach")
                .isEqualTo(4);
        assertThat(read(current.resolve("log_5-7"))).containsExactly(5L, 6L, 7L);
        assertThat(read(current.resolve("log_inprogress_8"))).containsExactly(8L, 9L);
    }

    @Test
    void anotherPowerCutWhileTheTailIsCutOffDoesNoHarm() throws IOException {
        for (int seed = 1; seed <= 50; seed++) {
            Random random = new Random(seed);
            Path before = Files.createDirectories(group.resolve(seed + "/current"));
            Path file = before.resolve("log_inprogress_0");
            List<Integer> ends = write(file, 0, 6, random);
            byte[] bytes = Files.readAllBytes(file);
            Files.write(file, Arrays.copyOf(Arrays.copyOf(bytes, ends.get(5) + 4), bytes.length + ADVANCE));
            ForgetfulDisk disk = new ForgetfulDisk(before.getParent(), random, random.nextInt(9));
            try {
                LogCheck.run(before.getParent(), disk);
            } catch (ForgetfulDisk.PowerCut e) {
                // it is looked at again
            }
            Path after = group.resolve(seed + ".after");
            disk.remains(after);
            LogCheck.run(after);
            assertThat(read(after.resolve("current/log_inprogress_0")))
                    .as("seed %d", seed)
                    .hasSize(5);
        }
    }
}
