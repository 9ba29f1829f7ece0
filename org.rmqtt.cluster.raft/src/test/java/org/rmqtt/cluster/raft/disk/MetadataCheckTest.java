package org.rmqtt.cluster.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetadataCheckTest {
    @TempDir
    Path group;

    private Path vote;

    @BeforeEach
    void voteInTerm9() throws IOException {
        Files.createDirectories(group.resolve("current"));
        vote = group.resolve(MetadataCheck.VOTE);
        MetadataCheck.writeVote(group, 9, "2-b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"term=8\nvotedFor=2-b\n", "term=9\nvotedFor=\n", "term=9\nvotedFor=3-b\n", "term=9\nvotedFor="})
    void restoresAVoteOfWhichTheLogHasNoTrace(String damaged) throws IOException {
        Files.writeString(vote, damaged);
        MetadataCheck.checkVote(group, 8, "1-a");
        assertThat(vote).hasContent("term=9\nvotedFor=2-b");
    }

    @Test
    void keepsAVoteThatAnEarlierReleaseCastAfterARollback() throws IOException {
        Files.writeString(vote, "term=10\nvotedFor=3-c\n");
        MetadataCheck.checkVote(group, 9, "1-a");
        Files.delete(vote);
        MetadataCheck.checkVote(group, 9, "1-a");
        assertThat(vote).hasContent("term=10\nvotedFor=3-c");
    }

    @Test
    void rejectsACopyThatIsOlderThanTheLog() throws IOException {
        Files.delete(vote);
        assertThatThrownBy(() -> MetadataCheck.checkVote(group, 10, "1-a")).isInstanceOf(DamagedStorageException.class);
        assertThat(vote).doesNotExist();
    }

    @Test
    void abstainsInATermThatAFullDiskDidNotPersist() throws IOException {
        MetadataCheck.checkVote(group, 10, "1-a");
        assertThat(vote).hasContent("term=10\nvotedFor=1-a");
    }

    @Test
    void restoresEveryBitOfTheConfigurationButKeepsALaterOne() throws IOException {
        Path file = group.resolve(MetadataCheck.CONFIGURATION);
        LogEntryProto entry = configuration(300, "1-a");
        MetadataCheck.writeConfiguration(group, entry);
        for (int bit = 0; bit < 8 * entry.getSerializedSize(); bit++) {
            byte[] bytes = entry.toByteArray();
            bytes[bit / 8] ^= (byte) (1 << (bit % 8));
            Files.write(file, bytes);
            MetadataCheck.checkConfiguration(group, false);
            assertThat(file).as("bit %d", bit).hasBinaryContent(entry.toByteArray());
        }
        byte[] later = configuration(301, "2-b").toByteArray();
        Files.write(file, later);
        MetadataCheck.checkConfiguration(group, false);
        assertThat(file).hasBinaryContent(later);
    }

    private static LogEntryProto configuration(long index, String peer) {
        return LogEntryProto.newBuilder()
                .setTerm(9)
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addPeers(RaftPeer.newBuilder().setId(peer).build().getRaftPeerProto()))
                .build();
    }
}
