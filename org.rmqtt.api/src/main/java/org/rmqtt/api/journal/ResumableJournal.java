package org.rmqtt.api.journal;

import java.util.List;
import java.util.SortedMap;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A journal that another instance can continue with the same record numbers. The broker buffers its changes while the plug-in is updated,
 * and replays them afterwards. Any other journal is rewritten from memory, and the node restarts if its content does not fit there.
 */
@ConsumerType
public interface ResumableJournal extends Journal {
    /**
     * The end of what a storage has persisted.
     *
     * @param storage names the directory or the server; it has no secret
     * @param number the last number that had been assigned when the last successful write began
     */
    record Position(String storage, long number) {}

    /**
     * What a suspended journal could not persist. A write that has failed may have reached the storage nevertheless.
     *
     * @param persisted everything up to this position is on stable storage
     * @param appended the later records, by number
     * @param dropped the numbers of dropped records, which may be among the appended ones
     * @param callbacks the actions of {@link Journal#whenKept} that this journal will never call, in order
     */
    record Handover(
            Position persisted,
            SortedMap<Long, JournalRecord> appended,
            List<Long> dropped,
            List<Runnable> callbacks) {}

    /**
     * Writes what the storage accepts, and stops until the next {@link #recover}. Blocks for a limited time. The caller makes no more
     * changes, and has no {@link #clear} pending.
     */
    Handover suspend();

    /** The position that {@link #recover} has found. */
    Position recoveredPosition();

    /** Gives the next record the number after this one. The caller ensures that no record has a higher number. */
    void continueAfter(long number);
}
