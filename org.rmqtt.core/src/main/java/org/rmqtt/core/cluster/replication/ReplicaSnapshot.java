package org.rmqtt.core.cluster.replication;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.inbox.BacklogRange;
import org.rmqtt.core.inbox.RecordKind;
import org.rmqtt.core.inbox.RecordReader;
import org.rmqtt.core.inbox.RecordRef;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.inbox.StoredRecord;
import org.rmqtt.core.journal.Portion;

/**
 * Reads a replica in portions for a new primary. Nobody is called once the replica has changed, or while its journal is away. Used by
 * one thread at a time.
 */
public final class ReplicaSnapshot {
    private final ReplicaStore store;
    private final Replica replica;
    private final int version;
    private final Portion portion;
    /** Null until the records that delimit the backlog have been read. */
    private BacklogRange backlog;

    private long nextNumber = 1;

    /** Receives the records, the oldest first. */
    @FunctionalInterface
    public interface Taker {
        /** One portion; on any thread. */
        void take(List<StoredRecord> records, boolean isLast);
    }

    ReplicaSnapshot(ReplicaStore store, Replica replica, Portion portion, boolean listsBacklog) {
        this.portion = portion;
        this.store = store;
        this.replica = replica;
        this.version = replica.version;
        this.backlog = listsBacklog ? null : BacklogRange.NONE;
    }

    long inbox() {
        return replica.id;
    }

    boolean isOf(Replica current) {
        return current == replica && current.version == version;
    }

    /** Tests the records under the store's lock; false if they have changed. */
    private boolean test(Predicate<RecordSet> test) {
        return store.access(replica.id, current -> isOf(current) && test.test(current.records));
    }

    private boolean access(Consumer<RecordSet> action) {
        return test(records -> {
            action.accept(records);
            return true;
        });
    }

    /** The record with a number; null if there is none, or the replica has changed. */
    public RecordRef get(long number) {
        RecordRef[] found = new RecordRef[1];
        access(records -> found[0] = records.get(number));
        return found[0];
    }

    /** Whether the journal has a record. */
    public boolean isInJournal(long number) {
        RecordRef record = get(number);
        return record != null && record.location() != 0;
    }

    /** Reads the next portion. */
    public void next(Taker taker) {
        access(RecordSet::attachAsSource);
        if (backlog == null) {
            findBacklog(taker);
            return;
        }
        List<RecordRef> wanted = new ArrayList<>();
        List<StoredRecord> listed = new ArrayList<>();
        if (access(records -> select(records, wanted, listed))) {
            read(wanted, found -> {
                List<StoredRecord> all = new ArrayList<>(found);
                all.addAll(listed);
                all.sort(Comparator.comparingLong(StoredRecord::number));
                portion.learn(
                        all.size(), all.stream().mapToLong(StoredRecord::size).sum());
                if (test(records -> true)) {
                    taker.take(all, nextNumber == RecordSet.NONE);
                }
            });
        }
    }

    private void findBacklog(Taker taker) {
        List<RecordRef> boundaries = new ArrayList<>();
        access(records -> {
            // a replica that small is not worth another read
            if (records.size() > portion.count() || records.next(RecordKind.ABSENT, 1) != RecordSet.NONE) {
                boundaries.addAll(records.first(RecordKind.BOUNDARY, Integer.MAX_VALUE));
            }
        });
        read(boundaries, found -> {
            if (access(records -> backlog = BacklogRange.of(records, found))) {
                next(taker);
            }
        });
    }

    private void select(RecordSet records, List<RecordRef> wanted, List<StoredRecord> listed) {
        RecordRef next = records.ceiling(nextNumber);
        while (next != null && wanted.size() + listed.size() < portion.count()) {
            long last = next.number();
            if (backlog.covers(last, next.kind())) {
                StoredRecord listing = records.list(last, backlog);
                listed.add(listing);
                last = listing.backlog().last();
            } else {
                wanted.add(next);
            }
            next = records.ceiling(last + 1);
        }
        nextNumber = next == null ? RecordSet.NONE : next.number();
    }

    private void read(List<RecordRef> records, Consumer<List<StoredRecord>> taker) {
        Journal journal = store.journal();
        if (journal != null || !RecordReader.needsJournal(records)) {
            RecordReader.read(journal, records, taker);
        }
    }
}
