package org.rmqtt.core.recovery;

import org.rmqtt.core.limits.memory.StateWeight;
import org.rmqtt.core.limits.memory.StoreSize;
import org.rmqtt.wire.KeptProto;

/** Estimates the heap that a journal record needs once it is recovered. */
final class RecordWeights {

    /** The index entry of a retained message, or the timer of a delayed one. */
    private static final int MESSAGE_ENTRY = 400;

    /** A record of an inbox or a shared payload, if many queues are interleaved. */
    private static final int PACKED_RECORD = 12;

    private RecordWeights() {}

    /** The same as {@link #add} for a record of an inbox. */
    static boolean addOfInbox(StoreSize.Scan size) {
        return size.add(PACKED_RECORD, 0);
    }

    /** Adds a record to the size of its journal; false if the heap is exhausted. */
    static boolean add(KeptProto record, StoreSize.Scan size) {
        long state = StateWeight.JOURNAL_RECORD;
        long pinned = 0;
        switch (record.getKindCase()) {
            case CLIENT -> {
                pinned = record.getClient().getWill().getSerializedSize();
                state += StateWeight.SESSION
                        + StateWeight.client(record.getClient().getClientId(), true, (int) pinned)
                        + StateWeight.lastConnect(
                                record.getClient().getLastConnect().getSerializedSize());
            }
            case SUBSCRIPTION ->
                state += StateWeight.newSubscription(
                        record.getSubscription().getFilter().getText());
            case MESSAGE, COPY -> state = PACKED_RECORD;
            case WILL, DELAYED -> pinned = (long) MESSAGE_ENTRY + record.getSerializedSize();
            case RETAINED, TOMBSTONE -> pinned = MESSAGE_ENTRY;
            default -> {
                // only its index entry stays in memory
            }
        }
        return size.add(state, pinned);
    }
}
