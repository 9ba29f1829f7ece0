package org.rmqtt.core.inbox;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.MessageHeader;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.journal.SessionNumbers;
import org.rmqtt.wire.KeptCopyProto;
import org.rmqtt.wire.KeptInheritedProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.codec.WireMessages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the inboxes that an earlier process has left, in one pass over the journal. Used by one thread at a time.
 *
 * <p>It also migrates the single-node format of release b10a2f72, in place. Such records have no envelope: they become the set
 * (session, {@value #LEGACY_SET}), and are numbered by their location. An entry of a QoS 2 message counted only together with a
 * commit record. Entries that lack it are dropped; then the set gets a mark, after which all its entries count.
 */
public final class InboxScan {
    private static final Logger LOG = LoggerFactory.getLogger(InboxScan.class);

    /** A set of release b10a2f72 that is complete without a mark. */
    private static final long FIRST_SET = 0;

    private static final long LEGACY_SET = 2;
    private static final int LEGACY_CONDITIONAL = 8;

    private final NodeJournal node;
    private final JournalAttachment journal;
    private final MemoryQuota quota;
    private final List<Found> sets = new ArrayList<>();
    private final SetIndex<Found> byName = new SetIndex<>();

    private final int maxStaged;
    private StagedRecords staged = new StagedRecords();
    /** The sets that have got staged records. */
    private final List<Found> stagedSets = new ArrayList<>();

    private final ScannedPayloads payloads;

    /** The payloads that have a legacy commit record. */
    private final Set<Long> committed = new HashSet<>();

    private final List<Long> obsolete = new ArrayList<>();

    /** The record that was parsed last, and its bytes. Most sessions have the same <em>sent</em> record, and share this object. */
    private KeptProto parsed = KeptProto.getDefaultInstance();

    private byte[] parsedBytes = {};

    /** An inbox of an earlier process. */
    public record Recovered(Owner owner, RecordSet records, InboxLoader loader) {}

    private final class Found extends SetIndex.Named {
        /** The row of its newest staged record. */
        int lastStaged = StagedRecords.NONE;

        /** Null until {@link #unstage}, like {@link #runs}. */
        InboxLoader loader;
        /** Each in ascending order; backfilled records come after those with higher numbers. */
        List<RecordTable> runs;
        /** All records, once the scan is finished. */
        RecordTable table;

        List<NumberRuns> absent = List.of();
        List<KeptInheritedProto> inherited = List.of();
        List<Long> droppedEarlier = List.of();
        /** The payloads of legacy entries that need a commit record, by record. */
        Map<Long, Long> conditional = Map.of();

        Owner owner;
        long mark;
        long highestNumber;

        Found(long inbox, long set) {
            super(inbox, set);
        }

        /** Adds the staged records; before any other is added. */
        void unstage() {
            if (loader == null) {
                loader = new InboxLoader(quota, false);
                runs = new ArrayList<>(1);
            }
            staged.replay(lastStaged, (location, record, other) -> {
                if (!addStaged(this, location, record, other)) {
                    obsolete.add(location);
                }
            });
            lastStaged = StagedRecords.NONE;
        }

        boolean has(long number) {
            if (number > highestNumber) {
                return false;
            }
            for (RecordTable run : runs) {
                if (run.get(number) != null) {
                    return true;
                }
            }
            return false;
        }

        void add(RecordRef record) {
            highestNumber = Math.max(highestNumber, record.number());
            int i = 0;
            while (i < runs.size() && runs.get(i).lastNumber() > record.number()) {
                i++;
            }
            if (i == runs.size()) {
                runs.add(new RecordTable());
            }
            runs.get(i).add(record);
        }

        void mergeRuns() {
            unstage();
            table = runs.isEmpty() ? new RecordTable() : runs.get(0);
            for (int i = 1; i < runs.size(); i++) {
                table = table.union(runs.get(i));
            }
            runs.clear();
        }
    }

    /** Scans a journal, and loads messages into memory up to a quota. */
    public InboxScan(NodeJournal node, JournalAttachment journal, MemoryQuota quota) {
        this(node, journal, quota, 0);
    }

    /** The same, and faster with so many more bytes of memory during the scan. */
    public InboxScan(NodeJournal node, JournalAttachment journal, MemoryQuota quota, int stagingBytes) {
        this.maxStaged = stagingBytes / StagedRecords.ROW_BYTES;
        this.node = node;
        this.journal = journal;
        this.quota = quota;
        this.payloads = new ScannedPayloads(journal.payloads());
    }

    /** Takes the next record of the journal; false if it is of another kind or useless. */
    public boolean take(long location, KeptProto record) {
        return take(location, record, null);
    }

    /** The same for a record that has not been read; its message stays in the journal. */
    public boolean take(long location, RecordSummary summary) {
        return take(location, summary.rest(), summary.header());
    }

    /** The same for a record of an inbox. Once the quota is exhausted, messages are not decoded. */
    public boolean take(long location, ScannedRecord record) {
        Found set = set(record.inbox, record.set);
        if (record.number == 0) {
            setMark(set, location, record.ownerInbox, record.ownerSession);
            return true;
        }
        try {
            KeptProto inner = record.isEntry && quota.isExhausted() ? null : parse(record);
            if (inner != null && inner.hasEntry()) {
                return add(set, record.number, location, inner, null);
            }
            stage(set, location, record, inner);
            return true;
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return lose(location, e);
        }
    }

    private KeptProto parse(ScannedRecord record) throws InvalidProtocolBufferException {
        if (!Arrays.equals(parsedBytes, 0, parsedBytes.length, record.bytes, record.recordStart, record.recordEnd)) {
            byte[] bytes = Arrays.copyOfRange(record.bytes, record.recordStart, record.recordEnd);
            parsed = KeptProto.parseFrom(bytes);
            parsedBytes = bytes;
        }
        return parsed;
    }

    private void stage(Found set, long location, ScannedRecord record, KeptProto other) {
        if (set.lastStaged == StagedRecords.NONE) {
            stagedSets.add(set);
        }
        set.lastStaged = staged.add(set.lastStaged, location, record, other);
        if (staged.size() > maxStaged) {
            stagedSets.forEach(Found::unstage);
            stagedSets.clear();
            staged.clear();
        }
    }

    /** False if the record is useless. */
    private boolean addStaged(Found set, long location, ScannedRecord record, KeptProto other) {
        ScannedPayloads.Found payload = other == null ? payloads.at(record.payloadLocation) : null;
        if (other == null && record.payloadLocation != 0 && payload == null || set.has(record.number)) {
            return false;
        }
        if (other == null) {
            set.loader.addUnread(record, payload);
        } else {
            set.loader.addOther(record.number, other);
        }
        RecordKind kind = other == null ? RecordKind.ENTRY : RecordKind.of(other);
        addRecord(set, record.number, location, payload, kind);
        return true;
    }

    /** {@code omitted} is null if the record is complete. */
    private boolean take(long location, KeptProto record, MessageHeader omitted) {
        try {
            return switch (record.getKindCase()) {
                case MESSAGE -> addPayload(location, record.getMessage(), omitted);
                case COPY -> take(location, record.getCopy(), omitted);
                case ENTRY -> addLegacy(record.getEntry().getSession(), location, record);
                case RELEASED -> addLegacy(record.getReleased().getSession(), location, record);
                case SENT -> addLegacy(record.getSent().getSession(), location, record);
                case RECEIVED -> addLegacyCommit(location, record);
                default -> false;
            };
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return lose(location, e);
        }
    }

    private static boolean lose(long location, Exception cause) {
        LOG.error("Lost journal record {}, which cannot be parsed: {}", location, cause.getMessage());
        return false;
    }

    private boolean addPayload(long location, ByteString encoded, MessageHeader omitted)
            throws InvalidProtocolBufferException {
        Message message = omitted == null && quota.take(encoded.size()) ? WireMessages.decode(encoded) : null;
        MessageHeader header = omitted;
        if (header == null) {
            header = message == null ? MessageHeader.parse(encoded) : MessageHeader.of(message);
        }
        payloads.add(location, header, message);
        return true;
    }

    private Found set(long inbox, long set) {
        Found found = byName.get(inbox, set);
        if (found == null) {
            found = new Found(inbox, set);
            byName.add(found);
            sets.add(found);
        }
        return found;
    }

    private boolean take(long location, KeptCopyProto envelope, MessageHeader omitted)
            throws InvalidProtocolBufferException {
        Found set = set(envelope.getInbox(), envelope.getSet());
        if (envelope.getNumber() != 0) {
            return add(set, envelope.getNumber(), location, KeptProto.parseFrom(envelope.getRecord()), omitted);
        }
        if (envelope.getAbsentCount() > 0) {
            // the set writes its blocks again
            obsolete.add(location);
            set.absent = set.absent.isEmpty() ? new ArrayList<>() : set.absent;
            return set.absent.add(new NumberRuns(envelope.getAbsentList()));
        }
        setMark(set, location, envelope.getOwnerInbox(), envelope.getOwnerSession());
        set.inherited = List.copyOf(envelope.getInheritedList());
        set.droppedEarlier = List.copyOf(envelope.getDroppedEarlierList());
        return true;
    }

    private void setMark(Found set, long location, long ownerInbox, long ownerSession) {
        if (set.mark != 0) {
            obsolete.add(set.mark);
        }
        set.mark = location;
        set.owner =
                ownerInbox == 0 && ownerSession == 0 ? Owner.ofInbox(set.inbox) : new Owner(ownerInbox, ownerSession);
        set.inherited = List.of();
        set.droppedEarlier = List.of();
    }

    private boolean add(Found set, long number, long location, KeptProto record, MessageHeader omitted)
            throws InvalidProtocolBufferException {
        set.unstage();
        long payloadLocation = record.getEntry().getMessage();
        ScannedPayloads.Found payload = payloads.at(payloadLocation);
        if (payloadLocation != 0 && payload == null || set.has(number)) {
            return false;
        }
        if (omitted == null) {
            set.loader.add(number, record, payload);
        } else {
            set.loader.addUnread(number, record.getEntry(), omitted);
        }
        addRecord(set, number, location, payload, RecordKind.of(record));
        return true;
    }

    private void addRecord(Found set, long number, long location, ScannedPayloads.Found payload, RecordKind kind) {
        if (payload != null) {
            journal.payloads().retain(payload.payload());
        }
        set.add(new RecordRef(number, location, payload == null ? null : payload.payload(), null, kind));
    }

    private boolean addLegacy(long session, long location, KeptProto record) throws InvalidProtocolBufferException {
        Found set = set(session, LEGACY_SET);
        if ((record.getEntry().getFlags() & LEGACY_CONDITIONAL) != 0) {
            set.conditional = set.conditional.isEmpty() ? new HashMap<>() : set.conditional;
            set.conditional.put(location, record.getEntry().getMessage());
            set.unstage();
            set.loader.expectRemovals();
        }
        return add(set, location, location, record, null);
    }

    private boolean addLegacyCommit(long location, KeptProto record) throws InvalidProtocolBufferException {
        committed.add(record.getReceived().getMessage());
        if (record.getReceived().getSession() == SessionNumbers.NOT_KEPT) {
            obsolete.add(location);
            return true;
        }
        return addLegacy(record.getReceived().getSession(), location, record);
    }

    /**
     * All records have been taken, and the node may drop records. Drops incomplete and superseded sets, and returns the others.
     * Of several sets with one owner, the one with the newest mark counts.
     */
    public Collection<Recovered> finish() {
        Map<Owner, Recovered> winners = new LinkedHashMap<>();
        List<RecordSet> losers = new ArrayList<>();
        sets.sort(Comparator.comparingLong(found -> found.mark));
        sets.forEach(Found::mergeRuns);
        staged = null;
        // the newest first: an earlier set with a mark may name the same records
        sets.stream()
                .filter(found -> !found.inherited.isEmpty() || !found.absent.isEmpty())
                .filter(found -> found.mark != 0)
                .sorted(Comparator.comparingLong(found -> -found.mark))
                .forEach(this::completeBacklog);
        for (Found found : sets) {
            Recovered set = finish(found);
            Recovered loser = set.owner() == null ? set : winners.put(set.owner(), set);
            if (loser != null) {
                losers.add(loser.records());
            }
        }
        // not before every legacy set has its mark: a publisher's record may be the commit record of other sessions
        losers.forEach(RecordSet::clear);
        winners.values().forEach(winner -> winner.records().writeAbsent());
        obsolete.forEach(journal::drop);
        payloads.releaseAll();
        return winners.values();
    }

    /** Adds the entries that a set has inherited, and those that are absent. */
    private void completeBacklog(Found found) {
        for (KeptInheritedProto part : found.inherited) {
            Found old = byName.get(part.getInbox(), part.getSet());
            RecordTable taken = new RecordTable();
            long number = old == null ? RecordTable.NONE : old.table.next(RecordKind.ENTRY, part.getFirst());
            for (; number <= part.getLast(); number = old.table.next(RecordKind.ENTRY, number + 1)) {
                if (found.table.get(number) == null) {
                    taken.add(old.table.remove(number));
                }
            }
            if (taken.size() > 0 && found.owner.session() != 0) {
                found.loader.inherit(old.loader, each -> taken.get(each) != null);
            }
            found.table = found.table.union(taken);
        }
        RecordTable absent = new RecordTable();
        // a crash can leave two versions of a block, of which the earlier one lists more
        found.absent.stream()
                .sorted(Comparator.comparingLong(NumberRuns::first))
                .forEachOrdered(block -> block.forEach(number -> {
                    if (number > absent.lastNumber()) {
                        absent.add(RecordRef.absent(number));
                    }
                }));
        found.table = found.table.union(absent);
    }

    private Recovered finish(Found found) {
        boolean isUnmarkedLegacy = found.mark == 0 && found.set == LEGACY_SET;
        Owner owner = found.owner;
        if (isUnmarkedLegacy) {
            owner = Owner.ofSession(found.inbox);
        } else if (found.mark == 0 && found.set == FIRST_SET) {
            owner = Owner.ofInbox(found.inbox);
        }
        RecordSet records = new RecordSet(node, journal, found.inbox, found.set);
        records.recovered(found.table, owner, found.mark, found.inherited, found.droppedEarlier);
        if (isUnmarkedLegacy) {
            found.conditional.forEach((number, payload) -> {
                if (!committed.contains(payload)) {
                    records.remove(number);
                }
            });
            records.writeMark();
        }
        return new Recovered(owner, records, found.loader);
    }
}
