package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.recovery.MemoryJournal;

class PurgeTest {
    private static final long INBOX = 7;

    private final TestInboxes process = new TestInboxes();
    private final Inbox inbox = process.newInbox(INBOX);

    private InboxEntry append(int packetId) {
        InboxEntry entry =
                inbox.hold(TestInboxes.message(QoS.AT_LEAST_ONCE, packetId), QoS.AT_LEAST_ONCE, false, null, null);
        inbox.append(entry, packetId, true);
        entry.write();
        return entry;
    }

    private static void runBackgroundWork(TestInboxes some) {
        some.sync();
        some.loop.reach(0);
        some.sync();
        some.sync();
    }

    @Test
    void aCrashAtAnyMomentLeavesAllPurgedEntriesOrNoneAndRecoveryFinishesThePurge() {
        InboxEntry inFlight = append(1);
        IntStream.rangeClosed(2, 4).forEach(this::append);
        process.sync();
        process.disk.watch();

        inbox.purge(List.of(inFlight), () -> {});
        append(5);
        runBackgroundWork(process);

        Set<List<Integer>> outcomes = new HashSet<>();
        for (MemoryJournal moment : process.disk.moments()) {
            TestInboxes next = new TestInboxes(moment, 2);
            Inbox recovered = new Inbox(next.shared, false);
            List<Integer> packetIds = next.restore(recovered, INBOX).entries().stream()
                    .map(InboxEntry::packetId)
                    .toList();
            runBackgroundWork(next);

            outcomes.add(packetIds);
            assertThat(recovered.log().records().size()).isEqualTo(packetIds.size());
        }
        assertThat(outcomes).containsExactlyInAnyOrder(List.of(1, 2, 3, 4), List.of(1), List.of(1, 5));
    }
}
