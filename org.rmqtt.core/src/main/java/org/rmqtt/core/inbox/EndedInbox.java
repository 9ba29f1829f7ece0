package org.rmqtt.core.inbox;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.journal.Portion;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptSentProto;
import org.rmqtt.wire.codec.WireMessages;

/**
 * The entries that a session has left at its end, the oldest first. They keep their mark, so a restart finds those that have not been
 * dropped. Confined to one loop.
 */
public final class EndedInbox {
    /** So many records are removed in one turn. */
    private static final int DROP_AT_ONCE = 4096;

    private final RecordSet records;
    private final LoopJournal journal;
    private final Portion portion;

    /** Null unless the session has ended in this process, whose backfill may still fetch absent entries. */
    private final @Nullable InboxLog log;

    /** Null unless the session has ended before a purge was finished. Its entries are dropped without being read. */
    private @Nullable Purge purge;

    /** Whether the QoS 2 entries that the client may have received are gone. */
    private boolean isSentSettled;

    /** The first entry that this replica lacks; {@link RecordSet#NONE} if there is none. */
    private long firstGap = RecordSet.NONE;

    /**
     * One message.
     *
     * @param share the filter of the shared subscription by which it came; empty if no other member may get it
     */
    public record Entry(long number, Message message, String share) {}

    /**
     * The oldest entries.
     *
     * @param upTo the last record that was read
     * @param unreadable how many of them are lost
     */
    public record Batch(List<Entry> entries, long upTo, int unreadable) {}

    /** A replica, or the records of an earlier process. */
    public EndedInbox(RecordSet records, LoopJournal journal) {
        this(records, journal, null);
    }

    EndedInbox(RecordSet records, LoopJournal journal, @Nullable InboxLog log) {
        this.records = records;
        this.journal = journal;
        this.log = log;
        this.portion = new Portion(journal.node().env());
        if (log != null) {
            // the session has settled what was in flight
            List<StoredRecord> boundaries = records.first(RecordKind.BOUNDARY, Integer.MAX_VALUE).stream()
                    .filter(record -> record.content() != null)
                    .map(StoredRecord::of)
                    .toList();
            findPurge(boundaries);
            dropBoundaries(boundaries);
        }
    }

    private void findPurge(List<StoredRecord> boundaries) {
        purge = Purge.lastOf(boundaries.stream().map(EndedInbox::protoOf).toList());
    }

    /** The record of a purge stays for the next process. */
    private void dropBoundaries(List<StoredRecord> known) {
        Set<Long> purges = known.stream()
                .filter(record -> Purge.isPurge(protoOf(record).getCheckpoint()))
                .map(StoredRecord::number)
                .collect(Collectors.toSet());
        for (RecordRef record : records.first(RecordKind.BOUNDARY, Integer.MAX_VALUE)) {
            if (!purges.contains(record.number())) {
                records.remove(record.number());
            }
        }
        isSentSettled = true;
    }

    /** As {@link RecordSet#next}, without purged entries. */
    private long next(RecordKind kind, long from) {
        long number = records.next(kind, from);
        while (purge != null && purge.covers(number)) {
            number = records.next(kind, purge.nextRemaining(number));
        }
        return number;
    }

    /** The oldest entries that are not purged, up to the first absent one. */
    private List<RecordRef> head(int max) {
        long absent = next(RecordKind.ABSENT, 1);
        List<RecordRef> head = new ArrayList<>();
        long number = next(RecordKind.ENTRY, 1);
        for (; number < absent && head.size() < max; number = next(RecordKind.ENTRY, number + 1)) {
            head.add(records.get(number));
        }
        return head;
    }

    /** Whether no entry is left. */
    public boolean isEmpty() {
        return records.firstEntry() == RecordSet.NONE;
    }

    /** Other replicas may have entries from this number on that this one lacks; {@link RecordSet#NONE} if it is complete. */
    public long firstGap() {
        return records.mayBeDamaged() || records.hasLostRecords() ? 1 : firstGap;
    }

    /** Persists the role of this node. */
    public void mark(Owner owner) {
        records.assign(owner);
    }

    /**
     * Reads the oldest entries, which stay until {@link #dropUpTo}.
     *
     * @param taker gets them on the loop; the batch may be empty
     * @return false if nothing can be read now, because the journal is absent or a backfill is in progress
     */
    public boolean read(Consumer<Batch> taker) {
        records.attach();
        if (!isSentSettled) {
            return read(records.first(RecordKind.BOUNDARY, Integer.MAX_VALUE), found -> settleSent(found, taker));
        }
        List<RecordRef> wanted = head(portion.count());
        if (wanted.isEmpty()) {
            return skipAbsent(next(RecordKind.ABSENT, 1), taker);
        }
        return read(wanted, found -> {
            portion.learn(
                    found.size(), found.stream().mapToLong(StoredRecord::size).sum());
            List<Entry> entries = new ArrayList<>(found.size());
            found.forEach(record -> parse(record, entries));
            taker.accept(new Batch(entries, wanted.getLast().number(), wanted.size() - entries.size()));
        });
    }

    private boolean read(List<RecordRef> wanted, Consumer<List<StoredRecord>> taker) {
        Journal source = journal.node().readable();
        if (source == null && RecordReader.needsJournal(wanted)) {
            return false;
        }
        RecordReader.read(source, wanted, found -> journal.loop().execute(() -> taker.accept(found)));
        return true;
    }

    /** Without a backfill, absent entries are left to the replicas that have them. If there is no first one, all entries are purged. */
    private boolean skipAbsent(long first, Consumer<Batch> taker) {
        if (first != RecordSet.NONE && log != null && log.awaitBackfill(() -> {})) {
            return false;
        }
        firstGap = Math.min(firstGap, first);
        long upTo = first == RecordSet.NONE ? records.lastNumber() : next(RecordKind.ENTRY, first) - 1;
        journal.loop().execute(() -> taker.accept(new Batch(List.of(), upTo, 0)));
        return true;
    }

    /** No other member gets a QoS 2 message that may have been sent [MQTT5-4.8.2-5]. The rule is that of the {@link InboxLoader}. */
    private void settleSent(List<StoredRecord> boundaries, Consumer<Batch> taker) {
        KeptSentProto sent = boundaries.stream()
                .map(EndedInbox::protoOf)
                .filter(KeptProto::hasSent)
                .map(KeptProto::getSent)
                .reduce(KeptSentProto.getDefaultInstance(), (older, newer) -> newer);
        findPurge(boundaries);
        List<RecordRef> head = head(Math.max(sent.getWindow(), sent.getCount()));
        Batch none = new Batch(List.of(), 0, 0);
        boolean isReading = read(head, found -> {
            dropBoundaries(boundaries);
            for (StoredRecord record : found) {
                KeptEntryProto entry = protoOf(record).getEntry();
                if (!entry.getShare().isEmpty()
                        && (entry.getFlags() & InboxEntry.QOS_MASK) == QoS.EXACTLY_ONCE.value()) {
                    records.remove(record.number());
                }
                if (sent.getWindow() == 0 && entry.getPacketId() == sent.getPacketId()) {
                    break;
                }
            }
            taker.accept(none);
        });
        if (!isReading) {
            taker.accept(none);
        }
    }

    private static KeptProto protoOf(StoredRecord record) {
        try {
            return KeptProto.parseFrom(record.bytes());
        } catch (InvalidProtocolBufferException e) {
            // an entry is then counted as unreadable
            return KeptProto.getDefaultInstance();
        }
    }

    private static void parse(StoredRecord record, List<Entry> entries) {
        KeptProto proto = protoOf(record);
        KeptEntryProto entry = proto.getEntry();
        try {
            if (proto.hasEntry()) {
                Message message = record.payload() == null ? WireMessages.decode(entry.getContent()) : record.payload();
                boolean isQos0 = (entry.getFlags() & InboxEntry.QOS_MASK) == 0;
                entries.add(new Entry(record.number(), message, isQos0 ? "" : entry.getShare()));
            }
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            // the batch counts it as unreadable
        }
    }

    /** Drops the entries up to a number; true if there are more of them, for the next turn. */
    public boolean dropUpTo(long number) {
        // until then, the place of an entry says whether it may have been sent
        if (!isSentSettled) {
            return false;
        }
        for (int left = journal.node().env().batchLimit(DROP_AT_ONCE); left > 0; left--) {
            long first = records.firstEntry();
            if (first > number) {
                return false;
            }
            records.remove(first);
        }
        return true;
    }

    /** Ends the backfill, and removes all records over the next turns. */
    public void clear() {
        if (log != null) {
            log.endDrain();
        }
        clearSome();
    }

    private void clearSome() {
        if (records.clear(journal.node().env().batchLimit(DROP_AT_ONCE))) {
            journal.loop().afterInput(this::clearSome);
        }
    }
}
