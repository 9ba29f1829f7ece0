package org.rmqtt.core.inbox;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.core.delivery.MessageNumbers;
import org.rmqtt.core.journal.LongList;
import org.rmqtt.core.journal.MessageHeader;
import org.rmqtt.core.journal.PackedLongs;
import org.rmqtt.wire.KeptCheckpointProto;
import org.rmqtt.wire.KeptDelayedProto;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptOwedProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptSentProto;
import org.rmqtt.wire.codec.WireMessages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the records of one replica into the content of a session, after a restart or a failover. Messages for which there is no
 * memory stay in the journal. Used by one thread at a time.
 */
public final class InboxLoader {
    private static final Logger LOG = LoggerFactory.getLogger(InboxLoader.class);

    /** What a message takes in memory beside its bytes. */
    static final int OVERHEAD = 500;

    private final MemoryQuota quota;
    private final boolean isFailover;
    private final EntryIndex index = new EntryIndex();

    /** The entries that are in memory, by record. */
    private final Map<Long, Loaded> loaded = new HashMap<>();

    /** All records that are not entries. */
    private final SortedMap<Long, KeptProto> others = new TreeMap<>();

    private final Map<Long, KeptDelayedProto> delayed = new LinkedHashMap<>(0);
    /** The entries of which only the numbers are known; they follow those in flight, and precede all others. */
    private final List<NumberRuns> backlog = new ArrayList<>(0);

    /** Of topic and payload, for the entries in {@link #backlog}. */
    private int averageBytes;

    /** Those up to this number may have come by a shared subscription. */
    private long sharedUpTo;

    private long entryBytes;
    private final List<Long> unreadable = new ArrayList<>(0);

    /** Indexes of the entries in the order of the queue. */
    private LongList queue;

    /** About so many of the newest entries keep their filter numbers in the index. */
    private int exactFilterNumbers;

    /** The filter numbers of older entries; null if there are none. */
    private RecoveredWindows windows;

    private final LongConsumer addToWindows = this::addToWindows;

    /** How many of the oldest entries the client may have received. */
    private int mayBeSent;

    /** The size of the entries that have not been restored to memory. */
    private long unrestoredBytes;

    /** Whether that size includes averages, or entries that are gone. */
    private boolean isSizeEstimated;

    /** {@code payload} is null if the message is in the entry. */
    private record Loaded(KeptEntryProto entry, Message payload, boolean isShared) {}

    /**
     * A loader without records.
     *
     * @param isFailover whether senders may repeat any message of the inbox, and not only those that are delivered once
     */
    public InboxLoader(MemoryQuota quota, boolean isFailover) {
        this.quota = quota;
        this.isFailover = isFailover;
        this.exactFilterNumbers = isFailover ? DuplicateFilter.MAX_RECENT : PackedLongs.BLOCK;
    }

    /** Any entry may be removed before {@link #finish}, and the duplicate filter must then not have its number. */
    void expectRemovals() {
        exactFilterNumbers = Integer.MAX_VALUE;
    }

    /**
     * Adds a record.
     *
     * @param isInJournal whether its message can be read back later
     */
    public void add(StoredRecord record, boolean isInJournal) {
        if (record.backlog() != null) {
            backlog.add(record.backlog());
            return;
        }
        try {
            KeptProto proto = KeptProto.parseFrom(record.bytes());
            Message payload = record.payload();
            if (!proto.hasEntry()) {
                others.put(record.number(), proto);
                return;
            }
            entryBytes += record.size() + OVERHEAD;
            KeptEntryProto entry = proto.getEntry();
            index(
                    record.number(),
                    entry,
                    payload == null ? MessageHeader.parse(entry.getContent()) : MessageHeader.of(payload));
            if (quota.take(record.size() + OVERHEAD) || !isInJournal) {
                loaded.put(record.number(), new Loaded(entry, payload, record.isShared()));
            }
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            skip(record.number(), e);
        }
    }

    /** Adds a record from the scan of the journal; {@code payload} is the one that an entry refers to, or null. */
    void add(long number, KeptProto record, ScannedPayloads.Found payload) throws InvalidProtocolBufferException {
        if (!record.hasEntry()) {
            addOther(number, record);
            return;
        }
        KeptEntryProto entry = record.getEntry();
        entryBytes += (payload == null ? entry.getContent().size() : InboxEntry.LARGE) + OVERHEAD;
        if (payload == null) {
            index(number, entry, MessageHeader.parse(entry.getContent()));
        } else {
            index(number, entry, payload.onceNumber(), payload.onceNumber() != 0, payload.size());
        }

        Message itsMessage = payload == null ? null : payload.message();
        if ((payload == null || itsMessage != null)
                && quota.take(entry.getContent().size() + OVERHEAD)) {
            loaded.put(number, new Loaded(entry, itsMessage, payload != null));
        }
    }

    /** Adds a record that is not an entry. */
    void addOther(long number, KeptProto record) {
        others.put(number, record);
    }

    /** Adds an entry from the scan of the journal, without the message that is inside it. */
    void addUnread(long number, KeptEntryProto entry, MessageHeader header) {
        entryBytes += header.size() + OVERHEAD;
        index(number, entry, header);
    }

    /** Adds an entry from the scan of the journal, which stays there; {@code payload} is the one that it refers to, or null. */
    void addUnread(ScannedRecord entry, ScannedPayloads.Found payload) {
        entryBytes += (payload == null ? entry.contentBytes : InboxEntry.LARGE) + OVERHEAD;
        boolean isOnce = payload == null ? entry.isOnce : payload.onceNumber() != 0;
        long messageNumber = payload == null ? entry.messageNumber : payload.onceNumber();
        index.add(entry, filterNumber(messageNumber, entry.share, isOnce), isOnce);
        unrestoredBytes += payload == null ? entry.size : payload.size();
        index.removeFilterNumbers(exactFilterNumbers, addToWindows);
    }

    /** Adds the entries that another set of the scan has passed on; they stay in the journal. A checkpoint has their filter numbers. */
    void inherit(InboxLoader other, LongPredicate which) {
        int before = index.size();
        index.addAll(other.index, which);
        unrestoredBytes += other.unrestoredBytes / Math.max(1, other.index.size()) * (index.size() - before);
        isSizeEstimated = true;
    }

    private void index(long number, KeptEntryProto entry, MessageHeader header) {
        index(number, entry, header.number(), header.isOnce(), header.size());
    }

    private void index(long number, KeptEntryProto entry, long messageNumber, boolean isOnce, int size) {
        index.add(number, entry, filterNumber(messageNumber, entry.getShare(), isOnce), isOnce);
        unrestoredBytes += size;
        index.removeFilterNumbers(exactFilterNumbers, addToWindows);
    }

    private void addToWindows(long filterNumber) {
        windows = windows == null ? new RecoveredWindows(quota) : windows;
        windows.add(filterNumber);
    }

    /** The index of the entry at a place in the queue. */
    private int entryAt(int place) {
        return (int) queue.get(place);
    }

    private long filterNumber(long messageNumber, String share, boolean isOnce) {
        return isOnce || isFailover ? MessageNumbers.of(messageNumber, share) : 0;
    }

    /** Whether any entry has come by a shared subscription. */
    public boolean hasShares() {
        return index.hasShares();
    }

    private void skip(long number, Exception cause) {
        LOG.error("Lost record {} of an inbox, which cannot be parsed: {}", number, cause.getMessage());
        unreadable.add(number);
        isSizeEstimated = true;
    }

    /**
     * All records have been added: reads the messages that may be in flight, whatever the memory.
     *
     * @param existing finds a record by its number; null if it has been removed
     * @param done runs on any thread; never if the journal goes away meanwhile
     */
    public void finish(LongFunction<RecordRef> existing, Journal journal, Runnable done) {
        LongFunction<RecordRef> records = applyPurge(existing);
        queue = index.inOrder(number -> records.apply(number) != null);
        others.keySet().removeIf(number -> records.apply(number) == null);
        mayBeSent = sentCount();
        List<RecordRef> wanted = new ArrayList<>();
        for (int place = 0; place < mayBeSent; place++) {
            long number = index.record(entryAt(place));
            if (!loaded.containsKey(number)) {
                wanted.add(records.apply(number));
            }
        }
        if (wanted.isEmpty()) {
            done.run();
            return;
        }
        if (journal == null && RecordReader.needsJournal(wanted)) {
            return;
        }
        RecordReader.read(journal, wanted, found -> {
            for (StoredRecord record : found) {
                try {
                    KeptEntryProto entry = KeptProto.parseFrom(record.bytes()).getEntry();
                    loaded.put(record.number(), new Loaded(entry, record.payload(), record.isShared()));
                } catch (InvalidProtocolBufferException e) {
                    skip(record.number(), e);
                }
            }
            done.run();
        });
    }

    private int sentCount() {
        KeptSentProto last = null;
        for (KeptProto record : others.values()) {
            last = record.hasSent() ? record.getSent() : last;
        }
        int head = headCount();
        if (last == null || last.getWindow() > 0) {
            return last == null ? 0 : Math.min(last.getWindow(), head);
        }
        for (int i = 0; i < head && last.getPacketId() != 0; i++) {
            if (index.packetId(entryAt(i)) == last.getPacketId()) {
                return i + 1;
            }
        }
        // the last one that was sent may be absent, or its write was still deferred
        return Math.min(last.getCount(), head);
    }

    /** How many entries precede the listed backlog. */
    private int headCount() {
        if (backlog.isEmpty()) {
            return queue.size();
        }

        long first = backlog.get(0).first();
        int count = 0;
        while (count < queue.size() && index.record(entryAt(count)) < first) {
            count++;
        }
        return count;
    }

    /** Removes the entries of an unfinished purge from the backlog, and returns a lookup that does not find them. */
    private LongFunction<RecordRef> applyPurge(LongFunction<RecordRef> records) {
        Purge purge = Purge.lastOf(others.values());
        if (purge == null) {
            return records;
        }
        backlog.replaceAll(purge::remaining);
        backlog.removeIf(numbers -> numbers.encoded().isEmpty());
        // the size of the purged entries is unknown, and must not push later ones out
        unrestoredBytes = 0;
        isSizeEstimated = true;
        return number -> purge.covers(number) && !others.containsKey(number) ? null : records.apply(number);
    }

    // ---- on the session's loop

    /** Tells a log where its backlog is, before it gets followers. */
    public void prepare(InboxLog log) {
        log.setSentBound(mayBeSent);
        others.values()
                .forEach(record -> log.extendBacklog(record.getCheckpoint().getUpTo()));
    }

    RecoveredContent restore(Inbox inbox) {
        InboxLog log = inbox.log();
        prepare(log);
        unreadable.forEach(log::drop);
        List<InboxEntry> released = new ArrayList<>();
        List<KeptOwedProto> pendingRetained = new ArrayList<>();
        Set<Integer> releasedIds = new HashSet<>();
        long sentRecord = 0;
        KeptCheckpointProto checkpoint = KeptCheckpointProto.getDefaultInstance();
        for (Map.Entry<Long, KeptProto> each : others.entrySet()) {
            long number = each.getKey();
            KeptProto record = each.getValue();
            log.records().load(number, new RawRecord(record.toByteString()));
            switch (record.getKindCase()) {
                case RELEASED -> {
                    released.add(InboxEntry.released(inbox, number, record.getReleased()));
                    // a replica gets the drops of a change after all its records, and may have been cut off in between
                    log.drop(record.getReleased().getEntry());
                    if (record.getReleased().getEntry() == 0) {
                        releasedIds.add(record.getReleased().getPacketId());
                    }
                    if (record.getReleased().getNumber() != 0) {
                        inbox.duplicates().add(record.getReleased().getNumber(), log);
                    }
                }
                case OWED -> {
                    pendingRetained.add(record.getOwed());
                    log.drop(number);
                }
                case DELAYED -> delayed.put(number, record.getDelayed());
                case TAKEN -> inbox.duplicates().restore(number, record, log);
                case RECEIVED -> inbox.received().restore(number, record.getReceived());
                case CHECKPOINT -> {
                    if (Purge.isPurge(record.getCheckpoint())) {
                        Purge.of(record.getCheckpoint()).start(inbox, number, () -> {});
                    } else if (DroppedNumbers.isList(record.getCheckpoint())) {
                        record.getCheckpoint().getRecentList().forEach(dropped -> addRecent(inbox, dropped));
                        inbox.dropped().track(number);
                    } else {
                        inbox.checkpoints().restore(number);
                    }
                    checkpoint = record.getCheckpoint().getUpTo() > checkpoint.getUpTo()
                            ? record.getCheckpoint()
                            : checkpoint;
                }
                case SENT -> {
                    log.drop(sentRecord);
                    sentRecord = number;
                    inbox.setSent(number, record.getSent());
                }
                default -> LOG.warn("Ignored record {} of an inbox: unknown record type", number);
            }
        }
        if (windows != null) {
            windows.restore(inbox);
        }
        checkpoint.getRecentList().forEach(number -> addRecent(inbox, number));
        averageBytes = checkpoint.getAverageBytes();
        sharedUpTo = checkpoint.getSharedUpTo();
        inbox.noteShared(sharedUpTo);
        long lastOrder = queue.size() == 0 ? 0 : index.order(entryAt(queue.size() - 1));
        int lastPacketId = lastPacketId(released, checkpoint);
        inbox.restored(Math.max(lastOrder, checkpoint.getOrder()), lastPacketId, entryBytes);
        return restoreQueue(inbox, released, releasedIds, pendingRetained, lastPacketId);
    }

    private int lastPacketId(List<InboxEntry> released, KeptCheckpointProto checkpoint) {
        int last = released.isEmpty() ? 0 : released.get(released.size() - 1).packetId();
        int head = headCount();
        for (int place = 0; place <= queue.size(); place++) {
            last = place == head && !backlog.isEmpty() ? checkpoint.getPacketId() : last;
            last = place == queue.size() || index.packetId(entryAt(place)) == 0 ? last : index.packetId(entryAt(place));
        }
        return last;
    }

    /** Queues the listed entries; returns the queue, which is null if it was and there are none. */
    private EvictedQueue queueBacklog(Inbox inbox, EvictedQueue evicted) {
        if (backlog.isEmpty()) {
            return evicted;
        }
        EvictedQueue all = evicted == null ? new EvictedQueue(inbox) : evicted;
        NavigableSet<Long> released = others.values().stream()
                .filter(KeptProto::hasReleased)
                .map(record -> record.getReleased().getEntry())
                .collect(Collectors.toCollection(TreeSet::new));
        int before = all.size();
        backlog.forEach(numbers -> all.addAll(numbers, sharedUpTo, released));
        unrestoredBytes += (long) (all.size() - before) * averageBytes;
        return all;
    }

    private RecoveredContent restoreQueue(
            Inbox inbox,
            List<InboxEntry> released,
            Set<Integer> releasedIds,
            List<KeptOwedProto> pendingRetained,
            int lastPacketId) {
        InboxLog log = inbox.log();
        int head = headCount();
        long highest = 0;
        int sent = 0;
        List<InboxEntry> entries = new ArrayList<>();
        EvictedQueue evicted = null;
        Map<Origin, Origin> origins = new HashMap<>();
        for (int place = 0; place < queue.size(); place++) {
            int i = entryAt(place);
            long number = index.record(i);
            evicted = place == head ? queueBacklog(inbox, evicted) : evicted;
            boolean isOutOfOrder = number < highest && index.packetId(i) != 0;
            highest = Math.max(highest, number);
            if (isOutOfOrder) {
                inbox.excludeFromCheckpoints(highest);
            }
            if (index.isBySharedSubscription(i)) {
                inbox.noteShared(number);
            }
            boolean isReleased = !released.isEmpty() && log.records().get(number) == null;
            if (isReleased || (place < mayBeSent && index.isQos2(i) && releasedIds.contains(index.packetId(i)))) {
                // a crash came between the record of the PUBREC, which earlier releases wrote without the entry's
                // number, and the drop
                log.drop(number);
                isSizeEstimated = true;
                continue;
            }
            addToFilter(inbox, i);
            Loaded found = loaded.isEmpty() ? null : loaded.remove(number);
            if (evicted != null || found == null) {
                evicted = evicted == null ? new EvictedQueue(inbox) : evicted;
                evicted.addLast(number, index.isBySharedSubscription(i));
                if (index.isQos0(i)) {
                    evicted.markQos0(number);
                }
                if (place < mayBeSent && index.isQos2(i) && index.packetId(i) != 0) {
                    inbox.addUnloadedInflight(number, index.packetId(i));
                }
                continue;
            }
            try {
                Message message = found.payload() != null
                        ? found.payload()
                        : WireMessages.decode(
                                found.entry().getContent(), origin -> origins.computeIfAbsent(origin, same -> same));
                InboxEntry entry = InboxEntry.recovered(
                        inbox, number, inbox.positions().nextOdd(), found.entry(), message, found.isShared());
                log.records().load(number, entry);
                entries.add(entry);
                unrestoredBytes -= MessageHeader.of(message).size();
                sent += place < mayBeSent ? 1 : 0;
            } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
                skip(number, e);
                log.drop(number);
            }
        }
        evicted = head == queue.size() ? queueBacklog(inbox, evicted) : evicted;
        if (evicted != null) {
            evicted.recoveredBytes = unrestoredBytes;
            evicted.isRecoveredSizeExact = !isSizeEstimated && backlog.isEmpty() && queue.size() == index.size();
        }
        return new RecoveredContent(released, entries, sent, evicted, lastPacketId, pendingRetained, delayed);
    }

    private void addToFilter(Inbox inbox, int i) {
        long number = index.filterNumber(i);
        if (number != 0 && index.isOnce(i)) {
            inbox.duplicates().add(number, inbox.log());
        } else if (number != 0) {
            addRecent(inbox, number);
        }
    }

    private void addRecent(Inbox inbox, long number) {
        if (isFailover) {
            inbox.duplicates().addRecent(number);
            inbox.noteRecent(number);
        }
    }
}
