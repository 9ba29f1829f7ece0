package org.rmqtt.core.replication;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.inbox.RecordReader;
import org.rmqtt.core.inbox.RecordRef;
import org.rmqtt.core.inbox.StoredRecord;
import org.rmqtt.core.journal.Portion;

/** The records of a replica at one moment, read in portions for a new primary. Used by one thread at a time. */
public final class ReplicaSnapshot {
    private final ReplicaStore store;
    private final Replica replica;
    private final int version;
    private final List<RecordRef> records;
    private final Portion portion;
    private int from;

    /** Receives the records, the oldest first. */
    @FunctionalInterface
    public interface Taker {
        /** One portion; on any thread. */
        void take(List<StoredRecord> records, boolean isLast);
    }

    ReplicaSnapshot(ReplicaStore store, Replica replica, Portion portion) {
        this.portion = portion;
        this.store = store;
        this.replica = replica;
        this.version = replica.version;
        this.records = replica.records.all();
    }

    long inbox() {
        return replica.id;
    }

    boolean isOf(Replica current) {
        return current == replica && current.version == version;
    }

    /** The record with a number, or null. */
    public RecordRef get(long number) {
        int found = Collections.binarySearch(
                records, new RecordRef(number, 0, null, null), Comparator.comparingLong(RecordRef::number));
        return found < 0 ? null : records.get(found);
    }

    /** Reads the next portion. Nobody is called if the replica has changed meanwhile, or if its journal is away. */
    public void next(Taker taker) {
        int to = Math.min(records.size(), from + portion.count());
        List<RecordRef> some = records.subList(from, to);
        from = to;
        Journal journal = store.journal();
        if (journal != null || !RecordReader.needsJournal(some)) {
            RecordReader.read(journal, some, found -> {
                portion.learn(
                        some.size(),
                        found.stream().mapToLong(StoredRecord::size).sum());
                if (store.isValid(this)) {
                    taker.take(found, to == records.size());
                }
            });
        }
    }
}
