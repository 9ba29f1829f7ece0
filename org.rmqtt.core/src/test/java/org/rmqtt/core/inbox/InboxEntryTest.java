package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.PendingMessage;
import org.rmqtt.core.journal.SessionNumbers;
import org.rmqtt.core.recovery.MemoryJournal;

class InboxEntryTest {
    private static final long INBOX = 7;
    private static final Message MESSAGE = TestInboxes.message(QoS.EXACTLY_ONCE, 77);

    private final TestInboxes process = new TestInboxes();
    private final Inbox inbox = process.newInbox(INBOX);
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicInteger sendable = new AtomicInteger();

    /** Routes the message to the inbox. */
    private InboxEntry route() {
        PendingMessage pending = new PendingMessage(inbox.journal(), acknowledged::incrementAndGet);
        assertThat(inbox.admit(MESSAGE, null, false)).isTrue();
        InboxEntry entry = new InboxEntry(inbox, MESSAGE, QoS.EXACTLY_ONCE, false, null, null, pending);
        inbox.append(entry, 5, true);
        pending.done(inbox.journal());
        return entry;
    }

    private static List<InboxEntry> recoveredEntries(TestInboxes next) {
        return next.restore(new Inbox(next.shared, false), INBOX).entries();
    }

    @Test
    void aQos2MessageIsNeitherAcknowledgedNorSentBeforeItIsCommitted() {
        InboxEntry entry = route();
        assertThat(entry.maySend(sendable::incrementAndGet)).isFalse();
        process.loop.runTasks();
        assertThat(acknowledged).hasValue(0);
        assertThat(sendable).hasValue(0);

        process.sync();

        assertThat(acknowledged).hasValue(1);
        assertThat(sendable).hasValue(1);
        assertThat(recoveredEntries(process.crash()))
                .extracting(InboxEntry::packetId)
                .containsExactly(5);
    }

    @Test
    void anEntryIsWrittenAgainToAJournalThatReplacesItsOwn() {
        route();
        process.sync();
        MemoryJournal other = new MemoryJournal();

        process.node.use(
                new JournalAttachment(new SeededEnvironment(1), other), (clientId, epoch) -> SessionNumbers.NOT_KEPT);
        inbox.log().records().attach();
        other.write();

        assertThat(recoveredEntries(new TestInboxes(other.crash(), 2))).hasSize(1);
    }

    /** The queue that holds the entry may be changing at that moment. */
    @Test
    void aWaitingSenderIsNotCalledFromInsideTheRemovalOfItsEntry() {
        InboxEntry entry = route();
        entry.maySend(sendable::incrementAndGet);

        entry.settle();
        assertThat(sendable).hasValue(0);
        process.loop.runTasks();
        assertThat(sendable).hasValue(1);
    }

    @Test
    void aPublisherIsAcknowledgedOnceIfTheEntryIsRemovedDuringItsFsync() {
        InboxEntry entry = route();
        process.loop.runTasks();

        entry.settle();
        assertThat(acknowledged).hasValue(1);
        process.sync();
        assertThat(acknowledged).hasValue(1);
    }

    /** Its sender may bring it again to each later primary. */
    @Test
    void aMessageRecoveredAfterPubrecIsStillADuplicateAfterPubcomp() {
        InboxEntry entry = route();
        process.sync();
        entry.received(() -> {});
        process.sync();

        TestInboxes second = process.crash();
        RecoveredContent content = second.restore(new Inbox(second.shared, false), INBOX);
        assertThat(content.entries()).isEmpty();
        assertThat(content.released()).hasSize(1);
        content.released().get(0).settle();
        second.sync();

        TestInboxes third = second.crash();
        Inbox last = new Inbox(third.shared, false);
        assertThat(third.restore(last, INBOX).released()).isEmpty();
        assertThat(last.admit(MESSAGE, null, false)).isFalse();
    }
}
