package org.rmqtt.core.journal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.recovery.MemoryJournal;

class PayloadStoreTest {
    private static final MessageHeader HEADER = new MessageHeader(1, 2, 3, false, 4);
    private static final JournalRecord RECORD = () -> new byte[] {1};

    @Test
    void aPayloadThatMayBeDamagedIsNotSharedAgain() {
        MemoryJournal journal = new MemoryJournal();
        PayloadStore store = new PayloadStore(new SeededEnvironment(1), journal);
        Payload old = store.acquire(HEADER, () -> RECORD);

        journal.reportLoss();
        Payload repaired = store.acquire(HEADER, () -> RECORD);
        store.release(old);

        assertThat(repaired.number()).isNotEqualTo(old.number());
        assertThat(store.acquire(HEADER, () -> RECORD)).isSameAs(repaired);
        journal.write();
        assertThat(journal.kept()).containsOnlyKeys(repaired.number());
    }
}
