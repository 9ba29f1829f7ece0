package org.rmqtt.core.cluster.replication;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.core.cluster.flow.BulkWindow;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.inbox.BacklogRange;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.inbox.RecordRef;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.inbox.StoredRecord;
import org.rmqtt.core.journal.LongList;
import org.rmqtt.core.journal.Portion;
import org.rmqtt.wire.CopyChangeProto;

/** One life of a node that receives the records of an inbox, and how far it has come. Confined to the session's loop. */
final class Follower {
    /** More records follow. */
    static final long MORE = -1;

    /** More records follow, and are being read from the journal. */
    static final long LATER = -2;

    private static final int FEW_RECORDS = 16;
    private static final int FEW_BYTES = 16 * 1024;
    private static final int MAX_DROPS_PER_CHANGE = 16_384;

    final long node;
    final long incarnation;

    /** The position up to which the node has synced everything; -1 if that is not known. */
    long matchPosition = -1;

    /** The node has synced all entries of the backlog below this number. */
    long presentBelow;
    /** The oldest entries that it lacked when it last replied to the {@link Backfill}. */
    List<Long> absent = List.of();

    /** The entries of which it gets only the numbers. */
    private final BacklogRange backlog;
    /** The records up to this number are sent as a bulk transfer. */
    private final long bulkUpTo;
    /** How the first change begins; 0 once that is sent. */
    private int begin;

    /** Records from this number on have not been sent. */
    private long nextNumber;

    private long sentPosition = -1;
    /** The removed records that it has been sent; null if there are none. A purge may add millions while the node is unresponsive. */
    private LongList dropped;

    /** How many of these it has been told of. */
    private int sentDrops;

    /** Records that were read from the journal, by number; a damaged one has no value. */
    private Map<Long, StoredRecord> read = Map.of();

    private boolean isReading;
    private final Portion portion;
    private final int maxDrops;

    private Follower(long node, long incarnation, int begin, InboxLog log, boolean backfills, Environment env) {
        boolean hasBacklog = backfills && log.hasBacklog();
        this.backlog = hasBacklog && begin == ReplicaStore.ANEW ? log.backlog() : BacklogRange.NONE;
        this.presentBelow = hasBacklog ? 0 : RecordSet.NONE;
        this.portion = new Portion(env);
        this.maxDrops = env.batchLimit(MAX_DROPS_PER_CHANGE);
        this.node = node;
        this.incarnation = incarnation;
        this.begin = begin;
        this.nextNumber = begin == ReplicaStore.ANEW ? 1 : log.lastNumber() + 1;
        this.bulkUpTo = hasUnsentBytes(log, env.batchLimit(BulkWindow.SMALL_TRANSFER_BYTES)) ? log.lastNumber() : 0;
    }

    /** A follower that has exactly the records that the log has now. */
    static Follower inSync(long node, long incarnation, InboxLog log, boolean backfills, Environment env) {
        return new Follower(node, incarnation, ReplicaStore.FOLLOW, log, backfills, env);
    }

    /** A follower whose replica is replaced as a whole. */
    static Follower fromScratch(long node, long incarnation, InboxLog log, boolean backfills, Environment env) {
        return new Follower(node, incarnation, ReplicaStore.ANEW, log, backfills, env);
    }

    boolean mayLackEntries() {
        return presentBelow != RecordSet.NONE;
    }

    /** A record has been removed from the log. */
    void dropped(long number) {
        if (number < nextNumber) {
            dropped = dropped == null ? new LongList() : dropped;
            dropped.add(number);
        }
    }

    boolean hasUnsentRecords(InboxLog log) {
        return log.records().ceiling(nextNumber) != null;
    }

    boolean hasUnsentDrops() {
        return dropped != null;
    }

    boolean hasNews(InboxLog log) {
        return sentPosition < log.position();
    }

    /** Whether the unsent records are few and small. */
    boolean hasLittleNews(InboxLog log) {
        return log.lastNumber() - nextNumber < FEW_RECORDS && !hasUnsentBytes(log, FEW_BYTES);
    }

    private boolean hasUnsentBytes(InboxLog log, int limit) {
        long bytes = 0;
        for (RecordRef next = log.records().ceiling(nextNumber);
                next != null && bytes < limit;
                next = log.records().ceiling(next.number() + 1)) {
            bytes += next.content() == null ? limit : next.content().weight();
        }
        return bytes >= limit;
    }

    /** Whether it still lacks records that are older than itself, of an inbox that is not small. */
    boolean needsBulkTransfer() {
        return sentPosition < 0 && nextNumber <= bulkUpTo;
    }

    /** Adds what is new to a change, as far as it fits. Returns the position that the change completes, {@link #MORE} or {@link #LATER}. */
    long write(CopyChangeProto.Builder change, int maxBytes, ReplicaSet replicas) {
        if (begin != 0) {
            change.setClientId(replicas.clientId()).setBegin(begin);
            begin = 0;
        }
        RecordSet records = replicas.log().records();
        int bytes = 0;
        RecordRef next = records.ceiling(nextNumber);
        for (; next != null && bytes < maxBytes; next = records.ceiling(nextNumber)) {
            if (backlog.covers(next.number(), next.kind())) {
                StoredRecord listing = records.list(next.number(), backlog);
                bytes += listing.size();
                change.addRecords(listing.toWire());
                nextNumber = listing.backlog().last() + 1;
                continue;
            }
            if (next.content() == null && !read.containsKey(next.number())) {
                read(replicas);
                return LATER;
            }
            StoredRecord record = next.content() == null ? read.remove(next.number()) : StoredRecord.of(next);
            if (record != null) {
                bytes += record.size();
                change.addRecords(record.toWire());
            }
            nextNumber = next.number() + 1;
        }
        // no drops earlier: the record that replaces a dropped one may be among the last
        if (next != null || !writeDrops(change)) {
            return MORE;
        }

        change.setWhole(true);
        read = Map.of();
        sentPosition = replicas.log().position();
        return sentPosition;
    }

    /** False if more drops follow. */
    private boolean writeDrops(CopyChangeProto.Builder change) {
        if (dropped == null) {
            return true;
        }

        for (int end = Math.min(dropped.size(), sentDrops + maxDrops); sentDrops < end; sentDrops++) {
            change.addDropped(dropped.get(sentDrops));
        }
        if (sentDrops == dropped.size()) {
            dropped = null;
            sentDrops = 0;
        }
        return dropped == null;
    }

    private void read(ReplicaSet replicas) {
        if (isReading) {
            return;
        }
        RecordSet records = replicas.log().records();
        records.attachAsSource();
        List<RecordRef> wanted = new ArrayList<>();
        for (RecordRef next = records.ceiling(nextNumber);
                next != null && wanted.size() < portion.count();
                next = records.ceiling(next.number() + 1)) {
            if (backlog.covers(next.number(), next.kind())) {
                break;
            } else if (next.content() == null) {
                wanted.add(next);
            }
        }
        isReading = replicas.read(wanted, found -> {
            isReading = false;
            read = new HashMap<>();
            wanted.forEach(record -> read.put(record.number(), null));
            found.forEach(record -> read.put(record.number(), record));
            portion.learn(
                    wanted.size(), found.stream().mapToLong(StoredRecord::size).sum());
        });
    }

    /** The journal has been replaced: a read from the previous one may never finish. */
    void readAgain() {
        isReading = false;
    }
}
