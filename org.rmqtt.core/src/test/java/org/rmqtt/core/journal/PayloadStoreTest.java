package org.rmqtt.core.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.recovery.MemoryJournal;

class PayloadStoreTest {
    private static final MessageHeader HEADER = new MessageHeader(1, 2, 3, false, 4);
    private static final JournalRecord RECORD = () -> new byte[] {1};

    /** There are many more payloads than slots in the index. */
    @Test
    void aPayloadIsDroppedWithItsLastReferenceHoweverOldItIs() {
        MemoryJournal journal = new MemoryJournal();
        SeededEnvironment smallHeap = new SeededEnvironment(1) {
            @Override
            public long maxHeapBytes() {
                return 0;
            }
        };
        PayloadStore store = new PayloadStore(smallHeap, journal);
        Random random = new Random(1);
        List<Payload> references = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            for (int sessions = random.nextInt(4); sessions >= 0; sessions--) {
                references.add(store.acquire(new MessageHeader(i, 0, 0, i % 3 == 0, 0), () -> RECORD));
            }
            references.add(references.get(random.nextInt(references.size())));
            store.retain(references.getLast());
        }
        assertThat(store.size()).isEqualTo(10_000);

        Collections.shuffle(references, random);
        while (!references.isEmpty()) {
            for (int i = Math.min(5000, references.size()); i > 0; i--) {
                store.release(references.removeLast());
            }
            journal.write();
            assertThat(journal.kept()
                            .keySet()
                            .equals(references.stream().map(Payload::number).collect(Collectors.toSet())))
                    .isTrue();
        }
        assertThat(store.weight()).isLessThan(1000);
    }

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
