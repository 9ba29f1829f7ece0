package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.core.inbox.TestInboxes.append;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.wire.KeptProto;

class InboxLogTest {
    private static final Owner OWNER = Owner.ofInbox(7);

    private final TestInboxes process = new TestInboxes();
    private final InboxLog log = process.newLog(OWNER.inbox());
    private final List<String> committed = new ArrayList<>();

    private void await(InboxLog some, String name) {
        some.whenCommitted(() -> committed.add(name));
    }

    private static List<Long> numbers(RecordSet records) {
        return records.all().stream().map(RecordRef::number).toList();
    }

    @Test
    void aChangeDuringAnFsyncWaitsForTheNextOne() {
        append(log);
        await(log, "first");
        process.loop.runTasks();
        append(log);
        await(log, "second");
        assertThat(committed).isEmpty();

        process.sync();
        assertThat(committed).containsExactly("first");
        process.sync();
        assertThat(committed).containsExactly("first", "second");
        await(log, "unchanged");
        assertThat(committed).endsWith("unchanged");
    }

    @Test
    void aDropIsAChangeThatMustBeCommitted() {
        long first = append(log);
        long second = append(log);
        log.sync();
        process.sync();

        log.drop(first);
        await(log, "drop");
        assertThat(committed).isEmpty();
        process.sync();

        assertThat(committed).containsExactly("drop");
        assertThat(numbers(process.crash().recovered.get(OWNER).records())).containsExactly(second);
    }

    @Test
    void recordsOfOneReplicaAreNotCommittedBeforeAnFsync() {
        append(log);
        InboxLog next = InboxLog.uncommitted(log.surrender(), process.shared.journal());
        await(next, "initial");
        assertThat(committed).isEmpty();

        process.sync();
        assertThat(committed).containsExactly("initial");
        assertThat(append(next)).isEqualTo(2);
    }

    @Test
    void aSurrenderedLogReleasesItsWaitersAndNoLongerChangesItsRecords() {
        long number = append(log);
        await(log, "waiter");

        RecordSet records = log.surrender();
        log.drop(number);
        log.end();

        assertThat(committed).containsExactly("waiter");
        assertThat(append(log)).isZero();
        assertThat(numbers(records)).containsExactly(number);
        assertThat(log.surrender()).isNull();
    }

    @Test
    void anEndedLogLeavesNothingInTheJournal() {
        append(log);
        await(log, "waiter");
        process.disk.writeUntold();
        assertThat(process.disk.kept()).isNotEmpty();

        log.end();
        assertThat(committed).containsExactly("waiter");
        process.sync();
        assertThat(process.disk.kept()).isEmpty();
    }

    @Test
    void aCrashWhileAReplicaIsReplacedLeavesTheOldOrTheNewRecords() {
        append(log);
        append(log);
        RecordSet old = log.surrender();
        process.disk.watch();
        RecordSet incoming = new RecordSet(process.node);
        for (long number = 2; number <= 4; number++) {
            incoming.add(number, RawRecord.of(KeptProto.newBuilder().setTaken(number)), false);
        }
        incoming.assign(OWNER);
        old.clear();

        Set<List<Long>> found = new LinkedHashSet<>();
        for (MemoryJournal moment : process.disk.moments()) {
            TestInboxes next = new TestInboxes(moment, 2);
            next.sync();
            List<Long> numbers = numbers(next.recovered.get(OWNER).records());
            assertThat(moment.kept()).as("the records and their mark").hasSize(numbers.size() + 1);
            found.add(numbers);
        }
        assertThat(found).containsExactly(List.of(1L, 2L), List.of(2L, 3L, 4L));
    }
}
