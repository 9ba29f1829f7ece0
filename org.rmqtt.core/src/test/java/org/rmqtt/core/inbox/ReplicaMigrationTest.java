package org.rmqtt.core.inbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.core.recovery.OldJournals;
import org.rmqtt.wire.KeptProto;

/**
 * Replicas that a cluster node of release b10a2f72 has written. The client of the inbox has completed one QoS 2 message, has sent
 * PUBREC for the next one, and has missed three more.
 */
class ReplicaMigrationTest {
    private static final long INBOX = 9;
    private static final long COMPLETED = 0x56574348FB000001L;

    private static TestInboxes open(Map<Long, byte[]> records) {
        return new TestInboxes(MemoryJournal.of(records, null), 1);
    }

    private static List<String> texts(RecoveredContent content) {
        return content.entries().stream()
                .map(entry -> new String(entry.message().payload(), UTF_8)
                        + entry.qos().value())
                .toList();
    }

    private static RecoveredContent restore(TestInboxes process) {
        return process.restore(new Inbox(process.shared, false), INBOX);
    }

    @ParameterizedTest
    @ValueSource(strings = {"primary", "second-follower"})
    void aReplicaOpensWholeAfterEachRestart(String name) throws IOException {
        TestInboxes process = open(OldJournals.read(name));
        for (int restart = 0; restart < 2; restart++, process = process.crash()) {
            Inbox inbox = new Inbox(process.shared, false);
            RecoveredContent content = process.restore(inbox, INBOX);

            assertThat(process.recovered).containsOnlyKeys(Owner.ofInbox(INBOX));
            assertThat(texts(content)).containsExactly("first#1", "second#2", "third#1");
            assertThat(content.entries()).extracting(InboxEntry::packetId).containsExactly(49_645, 49_646, 49_647);
            assertThat(content.released()).extracting(InboxEntry::packetId).containsExactly(49_644);
            assertThat(LongStream.range(0, 4).mapToObj(i -> inbox.duplicates().contains(COMPLETED + i, true)))
                    .containsExactly(true, true, true, false);
            process.sync();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"primary", "second-follower"})
    void aCrashAtAnyWriteOfTheFirstChangesLosesNothing(String name) throws IOException {
        MemoryJournal disk = MemoryJournal.of(OldJournals.read(name), null);
        disk.watch();
        TestInboxes process = new TestInboxes(disk, 1);
        Inbox inbox = new Inbox(process.shared, false);
        InboxEntry first = process.restore(inbox, INBOX).entries().get(0);
        Message fourth = new Message(
                "t",
                "fourth#".getBytes(UTF_8),
                QoS.AT_LEAST_ONCE,
                false,
                MessageProperties.NONE,
                first.message().origin(),
                1,
                5);
        inbox.append(inbox.hold(fourth, QoS.AT_LEAST_ONCE, false, null, null), 49_648, true);
        process.sync();
        first.settle();

        assertThat(disk.moments().stream()
                        .map(moment -> texts(restore(new TestInboxes(moment, 2))))
                        .distinct())
                .containsExactly(
                        List.of("first#1", "second#2", "third#1"),
                        List.of("first#1", "second#2", "third#1", "fourth#1"),
                        List.of("second#2", "third#1", "fourth#1"));
    }

    /** The crash came while the replica was being replaced; the new set has the first two queued messages. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSecondSetReplacesTheFirstOnlyIfItHasItsMark(boolean hasMark) throws IOException {
        TreeMap<Long, byte[]> records = OldJournals.read("primary");
        long mark = 7;
        OldJournals.read("second-follower")
                .subMap(2L, true, mark, hasMark)
                .forEach((number, record) -> records.put(100 + number, record));
        TestInboxes process = open(records);

        assertThat(texts(restore(process))).hasSize(hasMark ? 2 : 3);
        assertThat(process.disk.kept().values().stream()
                        .map(MemoryJournal::parse)
                        .filter(KeptProto::hasCopy)
                        .map(record -> record.getCopy().getSet() != 0))
                .containsOnly(hasMark);
    }
}
