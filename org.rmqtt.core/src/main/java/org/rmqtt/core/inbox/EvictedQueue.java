package org.rmqtt.core.inbox;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.codec.WireMessages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The queued messages of a session that are only in the journal, the oldest first. Confined to the session's loop. */
public final class EvictedQueue {
    private static final Logger LOG = LoggerFactory.getLogger(EvictedQueue.class);

    private static final int MARK_BYTES = 64;

    /** So many records of a session that has ended are dropped each millisecond. */
    private static final int DISCARD_AT_ONCE = 4096;

    private final Inbox inbox;

    /** The messages that a scan has passed. They precede the others. */
    private NumberQueue scanned = new NumberQueue();

    private NumberQueue numbers = new NumberQueue();

    /** The messages that {@link #read} has removed and not yet passed on; null if there are none. */
    private @Nullable NumberQueue loading;
    /** The QoS 0 messages that have moved here with the session; null if there were none. */
    private @Nullable Set<Long> qos0;

    private long weight;
    private boolean hasShares;
    private boolean isReadCancelled;
    long recoveredBytes;
    boolean isRecoveredSizeExact;

    /** The record and the {@linkplain QueuePositions position} of a message. */
    public record Slot(long number, int position) {}

    /** An empty queue for a persistent inbox. */
    public EvictedQueue(Inbox inbox) {
        this.inbox = inbox;
    }

    /** How many messages there are. */
    public int size() {
        return scanned.size() + numbers.size();
    }

    /** The size of the topics and payloads that recovery has left in the journal. */
    public long recoveredBytes() {
        return Math.max(0, recoveredBytes);
    }

    /** Whether {@link #recoveredBytes} is the sum of their sizes. After a failover it may be an estimate. */
    public boolean isRecoveredSizeExact() {
        return isRecoveredSizeExact;
    }

    /** Whether there is no message. */
    public boolean isEmpty() {
        return size() == 0;
    }

    /** Whether any message may have come by a shared subscription. */
    public boolean hasShares() {
        return hasShares;
    }

    /**
     * Evicts a message from memory; false if the journal does not have it durably.
     *
     * @param isFirst whether it is older than all messages here, and not newer
     */
    public boolean add(InboxEntry entry, int position, boolean isFirst) {
        long number = entry.evict();
        if (number != 0 && isFirst) {
            front().addFirst(number, position);
            hasShares |= entry.share() != null;
            weigh();
        } else if (number != 0) {
            addLast(number, position, entry.share() != null);
        }
        return number != 0;
    }

    void addLast(long number, boolean isBySharedSubscription) {
        addLast(number, inbox.positions().nextOdd(), isBySharedSubscription);
    }

    private void addLast(long number, int position, boolean isBySharedSubscription) {
        numbers.addLast(number, position);
        hasShares |= isBySharedSubscription;
        weigh();
    }

    void markQos0(long number) {
        qos0 = qos0 == null ? new HashSet<>() : qos0;
        qos0.add(number);
        weigh();
    }

    /** How many are known to have QoS 0. */
    public int qos0Count() {
        return qos0 == null ? 0 : qos0.size();
    }

    private void unmark(long number) {
        if (qos0 != null) {
            qos0.remove(number);
        }
    }

    /** Adds listed entries, without some that are gone. */
    void addAll(NumberRuns backlog, long sharedUpTo, NavigableSet<Long> gone) {
        hasShares |= backlog.first() <= sharedUpTo;
        backlog.forEachRun((first, end) -> {
            long from = first;
            for (long gap : gone.subSet(first, end)) {
                addRange(from, gap);
                from = gap + 1;
            }
            addRange(from, end);
        });
        weigh();
    }

    private void addRange(long first, long end) {
        int count = (int) (end - first);
        numbers.addLast(first, inbox.positions().nextOdd(count), count);
    }

    /**
     * How many of the oldest messages can be read now, up to a limit: an absent one must be backfilled first.
     *
     * @param whenMore runs when there may be more, if there is none now
     */
    public int readable(int max, Runnable whenMore) {
        RecordSet records = inbox.log().records();
        int count = front().countLeading(max, number -> {
            RecordRef record = records.get(number);
            return record == null || record.kind() != RecordKind.ABSENT;
        });
        return count > 0 || isEmpty() || inbox.log().awaitBackfill(whenMore) ? count : Math.min(max, size());
    }

    private NumberQueue front() {
        return scanned.size() > 0 ? scanned : numbers;
    }

    private void weigh() {
        long now = scanned.heapBytes() + numbers.heapBytes() + (long) MARK_BYTES * qos0Count();
        inbox.delivery().memory().weigh((int) (now - weight));
        weight = now;
    }

    private long removeFirst() {
        long number = front().removeFirst();
        unmark(number);
        weigh();
        return number;
    }

    /**
     * Removes the oldest messages and reads them back.
     *
     * @param journal without one, only what a backfill has brought into memory is found
     * @param taker gets them on the loop, without those that are lost
     */
    public void read(int count, @Nullable Journal journal, Consumer<List<InboxEntry>> taker) {
        RecordSet records = inbox.log().records();
        records.attachAsSource();
        List<RecordRef> wanted = new ArrayList<>(count);
        NumberQueue removed = new NumberQueue();
        loading = removed;
        for (int i = 0; i < count; i++) {
            removed.addLast(front().first(), front().firstPosition());
            RecordRef record = records.get(removeFirst());
            if (record != null && journal == null && record.content() == null) {
                inbox.log().drop(record.number());
            } else if (record != null) {
                wanted.add(record);
            }
        }
        RecordReader.read(
                journal,
                wanted,
                found -> inbox.journal().loop().execute(() -> taker.accept(load(removed, wanted, found))));
    }

    /** The pending {@link #read} finds nothing, and leaves its records to whoever drops them. No further read may follow. */
    public void cancelRead() {
        isReadCancelled = true;
    }

    private List<InboxEntry> load(NumberQueue removed, List<RecordRef> wanted, List<StoredRecord> found) {
        if (inbox.log().isHandedOver()) {
            // the hand-over reads these records itself, and may have dropped them
            return List.of();
        }
        loading = null;
        InboxLog log = inbox.log();
        if (log.isSurrendered() || isReadCancelled) {
            return List.of();
        }
        List<InboxEntry> entries = new ArrayList<>(found.size());
        Iterator<StoredRecord> rest = found.iterator();
        StoredRecord next = rest.hasNext() ? rest.next() : null;
        for (RecordRef record : wanted) {
            InboxEntry entry = null;
            if (next != null && next.number() == record.number()) {
                while (removed.first() != record.number()) {
                    removed.removeFirst();
                }
                entry = parse(next, removed.firstPosition());
                next = rest.hasNext() ? rest.next() : null;
            }
            if (entry == null) {
                log.drop(record.number());
            } else if (log.records().load(record.number(), entry)) {
                entries.add(entry);
            }
        }
        // the backfill of a session that has ended is over, and its messages are dropped anyway
        if (entries.size() < wanted.size() && (log.isOpen() || wanted.stream().allMatch(RecordRef::isAvailableEntry))) {
            LOG.error(
                    "Lost {} queued messages: their journal records are missing or damaged",
                    wanted.size() - entries.size());
        }
        return entries;
    }

    private InboxEntry parse(StoredRecord record, int position) {
        try {
            KeptEntryProto proto = KeptProto.parseFrom(record.bytes()).getEntry();
            Message message = record.payload() == null ? WireMessages.decode(proto.getContent()) : record.payload();
            return InboxEntry.recovered(inbox, record.number(), position, proto, message, record.isShared());
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * The first messages behind those whose positions pass a test, including the ones that are being read.
     *
     * @param dropped so many of the oldest that are being read do not count
     */
    public List<Slot> after(IntPredicate isPassed, int dropped, int max) {
        List<Slot> slots = new ArrayList<>();
        if (loading != null) {
            loading.collectAfter(position -> false, slots, loading.size());
            slots.subList(0, dropped).clear();
            slots.removeIf(slot -> isPassed.test(slot.position()));
        }
        scanned.collectAfter(isPassed, slots, max);
        numbers.collectAfter(isPassed, slots, max);
        return slots.subList(0, Math.min(max, slots.size()));
    }

    /**
     * Reads copies of messages, which stay evicted.
     *
     * @param taker gets them on the loop by their numbers, without those that are gone
     * @return false if they cannot be read now: the journal is missing, or one has not been backfilled
     */
    public boolean peek(List<Slot> slots, Consumer<Map<Long, InboxEntry>> taker) {
        RecordSet records = inbox.log().records();
        Journal journal = inbox.journal().node().current();
        List<RecordRef> wanted = slots.stream()
                .map(slot -> records.get(slot.number()))
                .filter(Objects::nonNull)
                .toList();
        if (wanted.stream().anyMatch(record -> record.kind() == RecordKind.ABSENT)
                || (RecordReader.needsJournal(wanted) && (journal == null || !records.isCurrent()))) {
            return false;
        }
        RecordReader.read(
                journal,
                wanted,
                found -> inbox.journal().loop().execute(() -> {
                    Map<Long, InboxEntry> entries = new HashMap<>();
                    found.forEach(record -> entries.put(record.number(), parse(record, 0)));
                    taker.accept(entries);
                }));
        return true;
    }

    /** Messages that a scan has read. They are still queued. */
    public final class Page {
        private final Set<Long> wanted;
        private final Map<Long, StoredRecord> found = new HashMap<>();

        private Page(Set<Long> wanted, List<StoredRecord> records) {
            this.wanted = wanted;
            records.forEach(record -> found.put(record.number(), record));
        }

        /** False if some could not be read, for example before their backfill. */
        public boolean isComplete() {
            return found.size() == wanted.size();
        }

        /** Advances the scan, and takes out the messages that pass a test. */
        public List<InboxEntry> takeIf(Predicate<Message> test) {
            List<InboxEntry> taken = new ArrayList<>();
            while (inbox.log().isOpen() && numbers.size() > 0 && wanted.contains(numbers.first())) {
                int position = numbers.firstPosition();
                long number = numbers.removeFirst();
                StoredRecord record = found.get(number);
                InboxEntry entry = record == null ? null : parse(record, position);
                if (entry != null
                        && test.test(entry.message())
                        && inbox.log().records().load(number, entry)) {
                    taken.add(entry);
                    unmark(number);
                } else {
                    scanned.addLast(number, position);
                }
            }
            weigh();
            return taken;
        }
    }

    /**
     * Reads the next messages of a scan through the whole queue.
     *
     * @param taker gets them on the loop
     * @return false at the end, where nothing is read and the scan is rewound
     */
    public boolean scan(int count, Journal journal, Consumer<Page> taker) {
        if (numbers.size() == 0) {
            numbers = scanned;
            scanned = new NumberQueue();
            return false;
        }
        Set<Long> wanted = new LinkedHashSet<>();
        numbers.countLeading(count, wanted::add);
        RecordSet records = inbox.log().records();
        records.attachAsSource();
        RecordReader.read(
                journal,
                wanted.stream().map(records::get).filter(Objects::nonNull).toList(),
                found -> inbox.journal().loop().execute(() -> taker.accept(new Page(wanted, found))));
        return true;
    }

    /** Drops the oldest messages. */
    public void drop(int count) {
        for (int i = 0; i < count; i++) {
            inbox.log().drop(removeFirst());
        }
    }

    /**
     * The session is ending: drops its messages. Most records of a long queue are dropped in later turns, or by the next start.
     *
     * @param keepsNewest whether the newest message stays, so that it can be read
     */
    public void discard(boolean keepsNewest) {
        NumberQueue older = scanned;
        NumberQueue newer = numbers;
        forget();
        if (keepsNewest) {
            Slot newest = (newer.size() > 0 ? newer : older).last();
            addLast(newest.number(), newest.position(), /* isBySharedSubscription= */ false);
        }
        discard(older, newer, older.size() + newer.size() - size());
    }

    private void discard(NumberQueue older, NumberQueue newer, int count) {
        int now = Math.min(count, inbox.journal().node().env().batchLimit(DISCARD_AT_ONCE));
        for (int i = 0; i < now; i++) {
            inbox.log().drop((older.size() > 0 ? older : newer).removeFirst());
        }
        if (now < count) {
            inbox.journal().loop().schedule(() -> discard(older, newer, count - now), 1, TimeUnit.MILLISECONDS);
        }
    }

    /** Another node continues the session: forgets the messages, whose records stay. */
    public void forget() {
        scanned = new NumberQueue();
        numbers = new NumberQueue();
        qos0 = null;
        weigh();
    }
}
