package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.limits.memory.StateWeight;
import org.rmqtt.wire.KeptCopyProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptSentProto;
import org.rmqtt.wire.codec.WireEntries;

class InboxScanTest {
    private static final int SETS = 3;
    private static final int ENTRIES = 1200;
    private static final int IN_FLIGHT = 2;
    /** Of the topic and payload of {@link TestInboxes#message}. */
    private static final int MESSAGE_BYTES = 11;

    private final TestInboxes process = new TestInboxes();

    /** The quota and the staging area end in the middle of the journal, or are none or unlimited. */
    @ParameterizedTest
    @CsvSource({"0, 0", "0, 7", "0, 2000", "10000, 7", "10000, 2000", "10000000, 2000"})
    void recoversInterleavedInboxesWhateverItsMemory(long quota, int stagedRows) {
        long useless = writeJournal();
        JournalAttachment journal = process.node.current();
        InboxScan scan =
                new InboxScan(process.node, journal, new MemoryQuota(quota), stagedRows * StagedRecords.ROW_BYTES);

        process.disk.kept().forEach((location, bytes) -> {
            if (!scan.take(location, ScannedRecord.parse(bytes))) {
                journal.drop(location);
            }
        });
        scan.finish().forEach(found -> process.recovered.put(found.owner(), found));

        for (int set = 1; set <= SETS; set++) {
            Inbox inbox = new Inbox(process.shared, false);
            RecoveredContent content = process.restore(inbox, set);
            assertThat(content.sent()).isEqualTo(IN_FLIGHT);
            assertThat(content.lastPacketId()).isEqualTo(ENTRIES);
            // the numbers of the older entries have left the index during the scan
            assertThat(IntStream.rangeClosed(ENTRIES - SequenceWindow.SPAN + 1, ENTRIES))
                    .noneMatch(i -> inbox.admit(TestInboxes.message(QoS.EXACTLY_ONCE, i), null, false));
            assertThat(packetIds(content))
                    .isEqualTo(IntStream.rangeClosed(1, ENTRIES).boxed().toList());
        }
        assertThat(process.disk.kept()).doesNotContainKey(useless);
    }

    @Test
    void theRecordsOfALongQueueAreDroppedOverSeveralTurnsWhenItsSessionEnds() {
        Inbox inbox = process.newInbox(1);
        EvictedQueue queue = new EvictedQueue(inbox);
        for (int i = 0; i < 10_000; i++) {
            queue.addLast(TestInboxes.append(inbox.log()), false);
        }
        RecordSet records = inbox.log().records();

        queue.discard(/* keepsNewest= */ true);
        assertThat(queue.size()).isOne();
        assertThat(records.size()).isBetween(5000, 9999);

        while (!process.loop.isIdle(1)) {
            process.loop.reach(1);
            process.loop.runTasks();
        }
        assertThat(records.all()).extracting(RecordRef::number).containsExactly(10_000L);
        queue.drop(1);
        assertThat(process.node.current().indexWeight(StateWeight.JOURNAL_RECORD))
                .isEqualTo(StateWeight.JOURNAL_RECORD);
    }

    /** Returns the location of a record that repeats the number of another. */
    private long writeJournal() {
        byte[] sent = KeptProto.newBuilder()
                .setSent(KeptSentProto.newBuilder().setWindow(IN_FLIGHT))
                .build()
                .toByteArray();
        for (int set = 1; set <= SETS; set++) {
            append(KeptProto.newBuilder()
                    .setCopy(KeptCopyProto.newBuilder().setSet(set).setOwnerInbox(set))
                    .build()
                    .toByteArray());
            append(WireEntries.copy(0, 1, set, sent));
        }
        for (int i = 1; i <= ENTRIES; i++) {
            for (int set = 1; set <= SETS; set++) {
                append(WireEntries.copy(0, 1 + i, set, entry(i)));
            }
        }
        long useless = append(WireEntries.copy(0, ENTRIES, 1, entry(ENTRIES + 1)));
        process.sync();
        return useless;
    }

    private static byte[] entry(int i) {
        QoS qos = QoS.EXACTLY_ONCE;
        return WireEntries.entry(0, qos.value(), i, null, null, i, TestInboxes.message(qos, i));
    }

    private long append(byte[] record) {
        return process.disk.append(() -> record);
    }

    private List<Integer> packetIds(RecoveredContent content) {
        List<InboxEntry> entries = new ArrayList<>(content.entries());
        EvictedQueue evicted = content.evicted();
        if (evicted != null) {
            assertThat(evicted.recoveredBytes()).isEqualTo((long) evicted.size() * MESSAGE_BYTES);
            evicted.read(evicted.size(), process.disk, entries::addAll);
            process.sync();
        }
        return entries.stream().map(InboxEntry::packetId).toList();
    }
}
