package org.rmqtt.core.inbox;

import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.MessageHeader;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.journal.Payload;
import org.rmqtt.core.limits.memory.StateWeight;
import org.rmqtt.wire.CopyRecordProto;
import org.rmqtt.wire.KeptCopyProto;
import org.rmqtt.wire.KeptInheritedProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.codec.WireEntries;

/**
 * One replica of an inbox on this node: its records in the journal, and in memory where they are needed or no journal exists.
 * Primaries and followers use the same class. Not thread-safe.
 *
 * <p>Each record in the journal carries the name of its set. One more record, the <em>mark</em>, says that the set is complete and
 * who owns it. So a crash leaves either the old or the new set of a replica that is being replaced, and a session enters or leaves a
 * cluster by writing one new mark.
 *
 * <p>A set may know entries of the backlog by their numbers only, until they are backfilled. It {@linkplain #inherit inherits} those
 * that its predecessor on this node has: they stay where they are in the journal, and the mark names them.
 */
public final class RecordSet {
    /** No record has this number. */
    public static final long NONE = RecordTable.NONE;

    /** One listing has the numbers of so many entries at most. */
    private static final int MAX_LISTED = 16_384;

    /** Records are reported as packed in steps of so many. The others are charged like any record of the journal. */
    private static final int REPORT_STEP = 16;

    private static final long[] NO_NUMBERS = {};

    private final NodeJournal node;
    private RecordTable table = new RecordTable();
    private long nameInbox;
    private long nameSet;

    /** Null while the set is incomplete. */
    private Owner owner;

    private long mark;

    /** The journal to which the locations of the records refer; null if there has been none. */
    private JournalAttachment journal;

    /** How often the journal had found damage before it got the first of these records. */
    private int earlierLosses;

    private boolean hasLostRecords;
    private List<KeptInheritedProto> inherited = List.of();
    /** See {@link #wasDroppedEarlier}; ascending. */
    private long[] droppedEarlier = NO_NUMBERS;
    /** Null unless absent entries have been written to the journal. */
    private AbsentBlocks absent;

    // what the journal has been told of the table
    private int reportedRecords;
    private long reportedWeight;

    /** An incomplete set without records. */
    public RecordSet(NodeJournal node) {
        this.node = node;
        use(node.current());
        rename();
    }

    /** A set that an earlier process has written. */
    RecordSet(NodeJournal node, JournalAttachment journal, long nameInbox, long nameSet) {
        this.node = node;
        use(journal);
        this.nameInbox = nameInbox;
        this.nameSet = nameSet;
    }

    /** A complete set without records. Its mark is written with the first record. */
    public static RecordSet empty(NodeJournal node, Owner owner) {
        RecordSet set = new RecordSet(node);
        set.owner = owner;
        return set;
    }

    private void use(JournalAttachment newJournal) {
        journal = newJournal;
        reportedRecords = 0;
        reportedWeight = 0;
        earlierLosses = newJournal == null ? 0 : (int) newJournal.losses();
    }

    /** Whether the journal has found a damaged record that may be one of these. A later read would not report it again. */
    public boolean mayBeDamaged() {
        return journal != null && (int) journal.losses() != earlierLosses;
    }

    /** Even values are reserved for sets of release b10a2f72. */
    private void rename() {
        inherited = List.of();
        nameInbox = 0;
        nameSet = node.env().randomLong() | 1;
    }

    void recovered(
            RecordTable records,
            Owner itsOwner,
            long itsMark,
            List<KeptInheritedProto> itsInherited,
            List<Long> dropped) {
        table = records;
        owner = itsOwner;
        mark = itsMark;
        inherited = itsInherited;
        droppedEarlier = dropped.isEmpty()
                ? NO_NUMBERS
                : dropped.stream().mapToLong(Long::longValue).toArray();
        report();
    }

    /** The client state that the index of these records is charged on a single node; 0 for a few records. */
    public long indexWeight() {
        return reportedWeight;
    }

    /** Tells the journal how much heap the table takes; to be called after each change. */
    private void report() {
        int records = (table.size() - table.absent()) / REPORT_STEP * REPORT_STEP;
        int rows = table.size() / REPORT_STEP * REPORT_STEP;
        long weight = rows == 0 ? 0 : StateWeight.packedRecords(rows, table.heapBytes());
        if (journal != null && (records != reportedRecords || weight != reportedWeight)) {
            journal.addPacked(records - reportedRecords, weight - reportedWeight);
            reportedRecords = records;
            reportedWeight = weight;
        }
    }

    /** The id of the cluster's inbox that owns the set; 0 if none does. */
    public long inbox() {
        return owner == null ? 0 : owner.inbox();
    }

    /** How many records there are. */
    public int size() {
        return table.size();
    }

    long lastNumber() {
        return table.lastNumber();
    }

    /** The record with a number, or null. */
    public RecordRef get(long number) {
        return table.get(number);
    }

    /** The first record whose number is not less than this one, or null. */
    public RecordRef ceiling(long number) {
        return table.ceiling(number);
    }

    /** The lowest number from this one on whose record is of a kind other than {@link RecordKind#OTHER}, or {@link #NONE}. */
    public long next(RecordKind kind, long number) {
        return table.next(kind, number);
    }

    /** The number of the oldest entry, absent or not; {@link #NONE} if there is none. */
    long firstEntry() {
        return Math.min(table.next(RecordKind.ENTRY, 1), table.next(RecordKind.ABSENT, 1));
    }

    /** The first records of a kind. */
    public List<RecordRef> first(RecordKind kind, int max) {
        List<RecordRef> found = new ArrayList<>();
        for (long number = next(kind, 1); number != NONE && found.size() < max; number = next(kind, number + 1)) {
            found.add(table.get(number));
        }
        return found;
    }

    /** Lists the entry with a number, which a range covers, and the covered entries that follow it directly. */
    public StoredRecord list(long number, BacklogRange range) {
        return StoredRecord.listing(table.covered(number, range, node.env().batchLimit(MAX_LISTED)));
    }

    /** All records, in order. */
    public List<RecordRef> all() {
        List<RecordRef> all = new ArrayList<>(table.size());
        table.forEach(all::add);
        return all;
    }

    /** Marks the set as complete and as the property of an owner. */
    public void assign(Owner newOwner) {
        JournalAttachment current = attach();
        if (!newOwner.equals(owner) || mark == 0) {
            owner = newOwner;
            if (current != null) {
                writeMark();
            }
        }
    }

    void writeMark() {
        writeAbsent();
        long before = mark;
        mark = journal.append(RawRecord.of(KeptProto.newBuilder()
                .setCopy(KeptCopyProto.newBuilder()
                        .setInbox(nameInbox)
                        .setSet(nameSet)
                        .addAllInherited(inherited)
                        .addAllDroppedEarlier(
                                Arrays.stream(droppedEarlier).boxed().toList())
                        .setOwnerInbox(owner.inbox())
                        .setOwnerSession(owner.session()))));
        if (before != 0) {
            journal.drop(before);
        }
    }

    void writeAbsent() {
        if (absent == null && table.next(RecordKind.ABSENT, 1) != NONE) {
            absent = new AbsentBlocks(
                    table,
                    journal,
                    runs -> RawRecord.of(KeptProto.newBuilder()
                            .setCopy(KeptCopyProto.newBuilder()
                                    .setInbox(nameInbox)
                                    .setSet(nameSet)
                                    .addAllAbsent(runs.encoded()))));
        }
    }

    /** Appends what another node has sent: a record, or the numbers of entries, which are absent for now. */
    public void add(CopyRecordProto received) {
        if (received.getBacklogCount() == 0) {
            add(received.getNumber(), ReceivedRecord.of(received), false);
        } else {
            assert owner == null && received.getNumber() > table.lastNumber();
            new NumberRuns(received.getBacklogList()).forEach(number -> table.add(RecordRef.absent(number)));
            report();
        }
    }

    /** Writes the record of an entry, if that is absent. */
    public void backfill(CopyRecordProto received) {
        long number = received.getNumber();
        JournalAttachment current = attach();
        RecordRef known = table.get(number);
        if (known == null || known.kind() != RecordKind.ABSENT) {
            return;
        }
        JournalRecord content = ReceivedRecord.of(received);
        if (current == null) {
            table.replace(new RecordRef(number, 0, null, content, RecordKind.ENTRY));
            return;
        }
        table.replace(evicted(write(number, content)));
        report();
        if (absent != null) {
            absent.filled(number);
        }
    }

    /**
     * Takes the entries that are absent here from the set that this one is about to replace, without writing them again.
     *
     * @param upTo up to this number, a record of the old set is the one that this set lacks
     */
    public void inherit(RecordSet old, long upTo) {
        assert owner == null;
        attach();
        old.attach();

        if (old.journal != journal && old.journal != null) {
            return;
        }
        earlierLosses = old.journal == null ? earlierLosses : old.earlierLosses;
        long known = Math.min(upTo, old.lastNumber());
        BacklogRange taken = table.inherit(old.table, upTo);
        report();
        old.report();
        // a primary drops the oldest entries
        droppedEarlier = first(RecordKind.ABSENT, MAX_LISTED).stream()
                .mapToLong(RecordRef::number)
                .filter(number -> number <= known && (old.get(number) == null || old.wasDroppedEarlier(number)))
                .toArray();
        // the mark names ranges, so the rest of this one must be gone before it is written
        long stale = old.next(RecordKind.ENTRY, taken.first());
        for (; stale <= taken.last(); stale = old.next(RecordKind.ENTRY, stale + 1)) {
            old.remove(stale);
        }
        KeptInheritedProto own = KeptInheritedProto.newBuilder()
                .setInbox(old.nameInbox)
                .setSet(old.nameSet)
                .setLast(NONE)
                .build();
        inherited = Stream.concat(Stream.of(own), old.inherited.stream())
                .map(part -> part.toBuilder()
                        .setFirst(Math.max(part.getFirst(), taken.first()))
                        .setLast(Math.min(part.getLast(), taken.last()))
                        .build())
                .filter(part -> part.getFirst() <= part.getLast())
                .toList();
    }

    /**
     * Whether the predecessor of this set had dropped an entry that is absent here. An earlier primary has then settled it without
     * committing that, so it is no loss if no node has it.
     */
    public boolean wasDroppedEarlier(long number) {
        return Arrays.binarySearch(droppedEarlier, number) >= 0;
    }

    /**
     * Appends a record. Records with the same or a higher number are removed: their primary does not have them.
     *
     * @param staysInMemory whether the content is held even if the journal has it
     */
    public void add(long number, JournalRecord content, boolean staysInMemory) {
        while (table.lastNumber() >= number && table.size() > 0) {
            remove(table.lastNumber());
        }
        if (attach() == null) {
            table.add(new RecordRef(number, 0, null, content, RecordKind.of(content)));
            return;
        }
        if (mark == 0 && owner != null) {
            writeMark();
        }
        RecordRef written = write(number, content);
        table.add(staysInMemory ? written : evicted(written));
        report();
    }

    private RecordRef evicted(RecordRef written) {
        return journal.mayEvict() ? written.withContent(null) : written;
    }

    private RecordRef write(long number, JournalRecord content) {
        MessageHeader header = content instanceof EntryRecord entry ? entry.sharedAs() : null;
        Payload payload = header == null ? null : journal.payloads().acquire(header, ((EntryRecord) content)::payload);
        long location = journal.append(new Envelope(nameInbox, number, nameSet, content, payload));
        return new RecordRef(number, location, payload, content, RecordKind.of(content));
    }

    private record Envelope(long inbox, long number, long set, JournalRecord content, Payload payload)
            implements JournalRecord {
        @Override
        public byte[] bytes() {
            return WireEntries.copy(
                    inbox,
                    number,
                    set,
                    payload == null ? content.bytes() : ((EntryRecord) content).bytes(payload.number()));
        }

        @Override
        public int weight() {
            return payload == null ? content.weight() : JournalRecord.super.weight();
        }
    }

    /** Removes a record; false if it does not exist. */
    public boolean remove(long number) {
        RecordRef removed = table.remove(number);
        report();
        if (removed != null && absent != null) {
            absent.removed(number);
        }
        if (removed != null && removed.location() != 0) {
            journal.drop(removed.location());
            if (removed.payload() != null) {
                journal.payloads().release(removed.payload());
            }
        }
        return removed != null;
    }

    /** Removes the set from the journal. */
    public void clear() {
        clear(Integer.MAX_VALUE);
    }

    /** Removes the mark and at most so many records; returns whether any are left. */
    public boolean clear(int max) {
        disown();
        table.removeAbsentChunks();
        report();
        RecordRef next = table.ceiling(1);
        for (int i = 0; i < max && next != null; i++) {
            remove(next.number());
            next = table.ceiling(next.number() + 1);
        }
        return next != null;
    }

    /** Removes the mark and the records that are in memory; the others can still be read until they are removed. */
    void clearLoaded() {
        disown();
        table.forEachLoaded(record -> remove(record.number()));
    }

    /** Removes the mark, so that the next process drops the set. */
    public void disown() {
        if (mark != 0) {
            journal.drop(mark);
        }
        if (absent != null) {
            absent.dropAll();
        }
        absent = null;
        mark = 0;
        owner = null;
    }

    // ---- memory

    /** Holds the content of a record in memory; false if the record does not exist. */
    public boolean load(long number, JournalRecord content) {
        RecordRef record = table.get(number);
        if (record != null) {
            table.replace(record.withContent(content));
            report();
        }
        return record != null;
    }

    /** Releases the content of a record; false if the journal does not have it. */
    boolean evict(long number) {
        attach();
        RecordRef record = table.get(number);
        boolean isStored = record != null && record.location() != 0 && journal.mayEvict();
        if (isStored) {
            table.replace(record.withContent(null));
            report();
        }
        return isStored;
    }

    /** Releases all content that the journal has, and every reference to the objects of a session. */
    public void evictAll() {
        boolean hasJournal = attach() != null && journal.mayEvict();
        table.forEachLoaded(record -> {
            if (hasJournal) {
                table.replace(record.withContent(null));
            } else if (record.content() instanceof InboxEntry entry) {
                table.replace(record.withContent(new RawRecord(UnsafeByteOperations.unsafeWrap(entry.bytes()))));
            }
        });
        report();
    }

    // ---- another journal replaces the current one

    /** Whether the locations of the records refer to the current journal, or there is none and has been none. */
    public boolean isCurrent() {
        return journal == node.current() && !hasLostRecords;
    }

    /** Whether records have been lost with a journal, and that has not been reported as damage. */
    public boolean hasLostRecords() {
        return hasLostRecords;
    }

    /**
     * {@linkplain #attach Attaches} a set that a session or another node is about to rely on. If it has lost records, the storage counts
     * as damaged from now on. A follower's set does not get here if its primary replaces it first.
     */
    public void attachAsSource() {
        if (attach() != null && hasLostRecords) {
            hasLostRecords = false;
            journal.reportIncompleteReplica();
        }
    }

    private void forgetLocation(RecordRef record) {
        hasLostRecords |= record.content() == null && record.location() != 0;
        table.replace(new RecordRef(record.number(), 0, null, record.content(), record.kind()));
    }

    /** Writes the set to the current journal if that does not have it yet; returns that journal, or null. */
    public JournalAttachment attach() {
        JournalAttachment current = node.current();
        if (current != null && current != journal) {
            use(current);
            absent = null;
            mark = 0;

            rename();
            // session numbers mean something else in another journal; the session assigns its new one
            owner = owner != null && owner.inbox() == 0 ? null : owner;
            table.forEach(this::forgetLocation);
            table.forEachLoaded(record -> table.replace(write(record.number(), record.content())));
            report();
            if (owner != null) {
                writeMark();
            }
        }
        return current;
    }
}
