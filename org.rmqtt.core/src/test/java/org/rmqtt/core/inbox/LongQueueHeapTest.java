package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.MessageNumbers;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.MessageHeader;
import org.rmqtt.core.limits.memory.StateWeight;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.wire.KeptProto;

/** The live heap of a million queued messages, during a start and after it. The journal's records are generated, and never stored. */
class LongQueueHeapTest {
    private static final int ENTRIES = 1_000_000;
    private static final int PUBLISHERS = 20;

    /** For what else the JVM allocates meanwhile. */
    private static final long SLACK_BYTES = 1 << 20;

    private final TestInboxes process = new TestInboxes();
    private final JournalAttachment journal = new JournalAttachment(
            new SeededEnvironment(1) {
                @Override
                public long maxHeapBytes() {
                    // the smallest index of recent payloads
                    return 0;
                }
            },
            new MemoryJournal());

    private final Random random = new Random(1);
    private long location;

    enum Backlog {
        ONE_SESSION(1, false, QoS.AT_LEAST_ONCE, 2),
        QOS_2_OF_SEVERAL_PUBLISHERS(1, false, QoS.EXACTLY_ONCE, 2),
        INTERLEAVED_SESSIONS(100, false, QoS.AT_LEAST_ONCE, 4),
        SHARED_BY_TWO_SESSIONS(2, true, QoS.AT_LEAST_ONCE, 4);

        final int sessions;
        final boolean isShared;
        final QoS qos;
        final long maxBytesPerEntry;

        Backlog(int sessions, boolean isShared, QoS qos, long maxBytesPerEntry) {
            this.sessions = sessions;
            this.isShared = isShared;
            this.qos = qos;
            this.maxBytesPerEntry = maxBytesPerEntry;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aQueuedMessageTakesAFewBytesWhichAreCharged(Backlog backlog) {
        long before = liveHeap();
        InboxScan scan = scan(backlog);
        Collection<InboxScan.Recovered> recovered = scan.finish();
        List<EvictedQueue> queues = new ArrayList<>();
        for (InboxScan.Recovered found : recovered) {
            found.loader().finish(found.records()::get, journal, () -> {});
            InboxLog log = InboxLog.committed(found.records(), process.shared.journal());
            queues.add(
                    new Inbox(process.shared, false).open(log, found.loader()).evicted());
        }
        long peak;
        try {
            peak = liveHeap() - before;
        } finally {
            Reference.reachabilityFence(scan);
            Reference.reachabilityFence(recovered);
        }

        assertThat(queues.stream().mapToInt(EvictedQueue::size).sum()).isEqualTo(ENTRIES);
        assertThat(peak).isLessThan(backlog.maxBytesPerEntry * ENTRIES + SLACK_BYTES);
        assertThat(journal.indexWeight(StateWeight.JOURNAL_RECORD))
                .isBetween(peak - SLACK_BYTES, 2 * backlog.maxBytesPerEntry * ENTRIES);
    }

    private static long liveHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private InboxScan scan(Backlog backlog) {
        InboxScan scan = new InboxScan(process.node, journal, new MemoryQuota(-1));
        for (int set = 1; set <= backlog.sessions; set++) {
            ScannedRecord mark = new ScannedRecord(new byte[0]);
            mark.set = set;
            mark.ownerInbox = set;
            scan.take(++location, mark);
        }

        long[] lastNumbers = new long[backlog.sessions];
        long[] publishers =
                random.longs(PUBLISHERS).map(MessageNumbers::inOwnRow).toArray();
        ScannedRecord entry = new ScannedRecord(new byte[0]);
        entry.isEntry = true;
        entry.flags = backlog.qos.value();
        entry.isOnce = backlog.qos == QoS.EXACTLY_ONCE;
        for (int i = 0; i < ENTRIES; i++) {
            int session = backlog.isShared ? i % backlog.sessions : random.nextInt(backlog.sessions);
            entry.messageNumber = publishers[random.nextInt(PUBLISHERS)]++;
            entry.size = 10 + random.nextInt(100);
            if (backlog.isShared && session == 0) {
                entry.payloadLocation = ++location;
                scan.take(location, payload(entry));
            }

            entry.set = session + 1L;
            entry.number = ++lastNumbers[session];
            entry.order = entry.number;
            entry.packetId = (int) (entry.number % 0xFFFF) + 1;
            scan.take(++location, entry);
        }
        return scan;
    }

    private static RecordSummary payload(ScannedRecord entry) {
        return new RecordSummary(
                new MessageHeader(entry.messageNumber, 0, 0, entry.isOnce, entry.size),
                KeptProto.newBuilder().setMessage(ByteString.EMPTY).build());
    }
}
