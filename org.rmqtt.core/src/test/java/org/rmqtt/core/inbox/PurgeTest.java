package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

    /** Returns the numbers of the messages that a hand-over gets. */
    private static List<Long> passOn(EndedInbox ended, TestInboxes some) {
        List<Long> numbers = new ArrayList<>();
        for (int batches = 0; batches < 10 && !ended.isEmpty(); batches++) {
            ended.read(batch -> {
                batch.entries().forEach(entry -> numbers.add(entry.message().number()));
                assertThat(batch.unreadable()).isZero();
                ended.dropUpTo(batch.upTo());
            });
            runBackgroundWork(some);
        }
        assertThat(ended.isEmpty()).isTrue();
        return numbers;
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aSessionThatEndsDuringAPurgePassesOnNoPurgedEntry(boolean restarts, boolean hasLaterEntry) {
        append(1);
        InboxEntry inFlight = append(2);
        append(3);
        inbox.purge(List.of(inFlight), () -> {});
        if (hasLaterEntry) {
            append(4);
        }
        EndedInbox ended = inbox.log().handOver();
        runBackgroundWork(process);

        TestInboxes last = restarts ? process.crash() : process;
        if (restarts) {
            ended = new EndedInbox(last.recovered.get(Owner.ofInbox(INBOX)).records(), last.shared.journal());
        }

        assertThat(passOn(ended, last)).isEqualTo(hasLaterEntry ? List.of(2L, 4L) : List.of(2L));
    }

    @Test
    void aListingIsFilteredByRuns() {
        NumberRuns listed = new NumberRuns();
        listed.add(1, 10);
        listed.add(20, 2_000_000_000);

        NumberRuns rest = new Purge(1_000_000_000, List.of(0L, 2L, 3L, 15L, 20L)).remaining(listed);

        List<Long> bounds = new ArrayList<>();
        rest.forEachRun((first, end) -> bounds.addAll(List.of(first, end)));
        assertThat(bounds).containsExactly(2L, 4L, 20L, 21L, 1_000_000_001L, 2_000_000_020L);
    }
}
