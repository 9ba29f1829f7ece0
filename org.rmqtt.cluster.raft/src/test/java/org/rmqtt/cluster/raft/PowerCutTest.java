package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disks of running members are copied, harmed as a power cut harms them, and used again. */
@Tag("long")
class PowerCutTest {
    @TempDir
    Path folder;

    private static Path openSegment(Path disk) throws IOException {
        try (Stream<Path> files = Files.walk(disk)) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_inprogress_"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Where the entries of a segment end. */
    private static long end(Path segment) throws IOException {
        AtomicLong end = new AtomicLong("RaftLog1".length());
        LogSegment.readSegmentFile(
                segment.toFile(),
                LogSegmentPath.matchLogSegment(segment).getStartEnd(),
                SizeInBytes.valueOf("8MB"),
                CorruptionPolicy.EXCEPTION,
                null,
                entry -> {
                    int size = entry.getSerializedSize();
                    end.addAndGet(size + (size < 128 ? 1 : size < 16384 ? 2 : 3) + Integer.BYTES);
                });
        return end.get();
    }

    /** Half an entry where the next one would be; or, with a gap, a later part of one. */
    private static void tear(Path disk, int gap) throws IOException {
        Path segment = openSegment(disk);
        long end = end(segment);
        byte[] part = new byte[700];
        new Random(gap).nextBytes(part);
        part[0] = 0x7F;
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(end + gap);
            file.write(part);
        }
    }

    /** A cluster on copies of the disks as they are now. */
    private Cluster afterwards(Cluster cluster) throws IOException {
        Cluster after = new Cluster(folder.resolve("after"), cluster.ports.size());
        after.ports.putAll(cluster.ports);
        for (long id : cluster.ports.keySet()) {
            Damage.copy(cluster.disk(id), after.disk(id));
        }
        return after;
    }

    @Test
    void allNodesLosePowerInTheMiddleOfAWriteAndGoOnWithAllThatWasCommitted() throws IOException {
        Cluster after;
        try (Cluster cluster =
                new Cluster(folder.resolve("before"), 3).startAll().awaitLogs()) {
            for (int i = 0; i < 10; i++) {
                cluster.leader().commit("command " + i);
            }
            cluster.awaitEqual(10);
            after = afterwards(cluster);
        }
        try (after) {
            tear(after.disk(1), 0);
            tear(after.disk(2), 512);
            tear(after.disk(3), 3);
            after.startAll().awaitLogs();
            after.awaitEqual(10);
            after.follower().commit("later");
            after.awaitEqual(11);
        }
    }

    @Test
    void aNodeWhoseDiskHasLostWhatWasCommittedStaysOut() throws IOException {
        Cluster after;
        try (Cluster cluster =
                new Cluster(folder.resolve("before"), 1).startAll().awaitLogs()) {
            for (int i = 0; i < 10; i++) {
                cluster.get(1).commit("command " + i);
            }
            after = afterwards(cluster);
        }
        try (after) {
            Path segment = openSegment(after.disk(1));
            try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
                long place = end(segment) - 6;
                file.seek(place);
                int before = file.read();
                file.seek(place);
                file.write(before ^ 1);
            }
            Member member = after.start(1);
            until("it is said", () -> member.node.status().reason().contains("No leader is reachable"));
            assertThat(member.node.status().reason())
                    .contains(segment + " is corrupt at log entry", "preserve the storage directories of all nodes");
            assertThat(member.state.applied()).isZero();
        }
    }
}
