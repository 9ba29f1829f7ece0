package org.rmqtt.cluster.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class LogDirectoryFormatTest {
    /** Ratis defines the content of a segment. {@code LogCheck} only renames and truncates segments. */
    @FormatSample(
            file = "raft-log/directory.txt",
            writers = {CommitMark.class, LogCheck.class})
    void directory(Sample sample, @TempDir Path group) throws IOException {
        Path current = Files.createDirectory(group.resolve("current"));
        writeSegment(current, 5);
        Path last = writeSegment(current, 6);
        Files.write(last, new byte[] {1, 2, 3}, StandardOpenOption.APPEND);
        CommitMark.raise(group, 6);

        assertThat(LogCheck.run(group)).isEqualTo(new LogCheck.Extent(4, 6, 2, 6));
        sample.addFiles(group);
    }

    private static Path writeSegment(Path directory, long index) throws IOException {
        Path file = directory.resolve("log_inprogress_" + index);
        try (SegmentedRaftLogOutputStream out =
                new SegmentedRaftLogOutputStream(file.toFile(), false, 1024, 1024, ByteBuffer.allocateDirect(1024))) {
            out.write(LogEntryProto.newBuilder().setTerm(2).setIndex(index).build());
        }
        return file;
    }
}
