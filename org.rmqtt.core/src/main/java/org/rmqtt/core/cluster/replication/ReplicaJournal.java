package org.rmqtt.core.cluster.replication;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.inbox.ReceivedRecord;
import org.rmqtt.core.inbox.RecordReader;
import org.rmqtt.core.inbox.RecordRef;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.inbox.StoredRecord;
import org.rmqtt.core.inbox.StoredReplicas;
import org.rmqtt.core.journal.Portion;
import org.rmqtt.core.journal.StorageIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recovers the replicas of a {@link ReplicaStore} from the journal, and looks after them when that comes and goes. Thread-safe. */
public final class ReplicaJournal implements StoredReplicas {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.copies.CopyJournal");
    private static final long READ_MILLIS = 20_000;

    /** The objects around the bytes of a record in memory. */
    private static final int RECORD_OVERHEAD_BYTES = 150;

    private final Environment env;
    private final ReplicaStore store;
    private final LongSupplier room;
    private final Runnable requestResend;
    private final StorageIdentity identity;

    /**
     * For an empty store.
     *
     * @param room how many bytes of memory are free for replicas while there is no journal; any thread
     * @param requestResend asks the primaries to send their replicas again
     */
    public ReplicaJournal(Environment env, ReplicaStore store, LongSupplier room, Runnable requestResend) {
        this.env = env;
        this.store = store;
        this.room = room;
        this.requestResend = requestResend;
        this.identity = new StorageIdentity(env);
    }

    @Override
    public StorageIdentity identity() {
        return identity;
    }

    @Override
    public void restore(long inbox, RecordSet records) {
        store.restore(new Replica(null, inbox, 0, records));
    }

    /** How many records this node has for each inbox of which it is a follower. */
    public Map<Long, Integer> recordCounts() {
        Map<Long, Integer> counts = new HashMap<>();
        store.held().forEach(replica -> counts.put(replica.id, replica.records.size()));
        return counts;
    }

    /** The records of this node's replica of an inbox; empty if it has none. */
    public List<RecordRef> records(long inbox) {
        List<RecordRef> records = new ArrayList<>();
        store.held().stream()
                .filter(replica -> replica.id == inbox)
                .forEach(replica -> store.relocate(replica, set -> records.addAll(set.all())));
        return records;
    }

    @Override
    public void attach() {
        boolean[] hasLost = new boolean[1];
        store.relocateAll(records -> {
            if (records.attach() != null) {
                records.evictAll();
            }
            if (records.hasLostRecords()) {
                hasLost[0] = true;
                // the next process must not take the rest for a complete replica
                records.disown();
            }
        });
        if (hasLost[0]) {
            LOG.warn(
                    "The journal has lost replicas of other nodes' sessions; requesting them again from their primaries");
            requestResend.run();
        }
    }

    @Override
    public void leave(Journal journal, boolean areNeeded) {
        long left = areNeeded ? room.getAsLong() / 2 : 0;
        for (Replica replica : store.held()) {
            if (left > 0) {
                left -= load(replica, journal, left);
            }
        }
    }

    /** At most so many records of a replica, from a number on. */
    private List<RecordRef> next(Replica replica, long from, int max) {
        List<RecordRef> records = new ArrayList<>();
        store.relocate(replica, set -> {
            for (RecordRef next = set.ceiling(from);
                    next != null && records.size() < max;
                    next = set.ceiling(next.number() + 1)) {
                records.add(next);
            }
        });
        return records;
    }

    /** Loads a replica into memory unless it has more than so many bytes; returns how many were read. */
    private long load(Replica replica, Journal journal, long maxBytes) {
        List<StoredRecord> read = new ArrayList<>();
        Portion portion = new Portion(env);
        long bytes = 0;
        List<RecordRef> records = next(replica, 1, portion.count());
        while (!records.isEmpty()) {
            CompletableFuture<List<StoredRecord>> found = new CompletableFuture<>();
            RecordReader.read(journal, records, found::complete);
            if (!env.await(found, READ_MILLIS)) {
                LOG.warn("Reading a replica from the journal timed out after {} ms", READ_MILLIS);
                return bytes;
            }
            List<StoredRecord> some = env.join(found);
            long more = some.stream().mapToLong(StoredRecord::size).sum();
            bytes += more + (long) some.size() * RECORD_OVERHEAD_BYTES;
            if (bytes > maxBytes) {
                return bytes;
            }
            read.addAll(some);
            portion.learn(records.size(), more);
            records = next(replica, records.getLast().number() + 1, portion.count());
        }
        store.relocate(
                replica,
                set -> read.forEach(record -> set.load(
                        record.number(), ReceivedRecord.of(record.toWire().build()))));
        return bytes;
    }
}
