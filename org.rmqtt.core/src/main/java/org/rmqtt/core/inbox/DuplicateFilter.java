package org.rmqtt.core.inbox;

import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.delivery.MessageNumbers;
import org.rmqtt.core.limits.memory.StateBudget;
import org.rmqtt.wire.KeptProto;

/**
 * Recognises the messages that a session has already accepted. The QoS 2 messages of one connection are numbered in sequence, so
 * one {@link SequenceWindow} covers them; a will or a delayed message has a sequence of its own. Confined to the session's loop.
 */
final class DuplicateFilter {
    /** A filter may always have so many windows; more only while its loop has memory for them. */
    static final int GUARANTEED_WINDOWS = 256;

    static final int MAX_WINDOWS = 65_536;
    static final int MAX_RECENT = 65_536;

    /** The newest numbers are the ones that senders repeat, so some are held even if the node's allowance is used up. */
    private static final int MIN_RECENT = 16;

    private static final int RECENT_BYTES = 80;

    /** For so long after a failover a sender may still repeat a message. */
    private static final long RECENT_MINUTES = 2;

    private final LoopInboxes loop;

    /** By the high bits of the numbers; the least recently used comes first. */
    private final Map<Long, Sequence> sequences = new LinkedHashMap<>(2, 0.75f, true);

    /** Messages of any QoS that have followed the session from its previous node; null if there are none. */
    private Set<Long> recent;

    /** See {@link #received}; 0 if there is none. */
    private long lastReceived;

    private static final class Sequence {
        final SequenceWindow window = new SequenceWindow();

        /** The highest number that the record covers: later messages may not be written yet. */
        long recorded;

        long record;
        /** Whether the window has numbers that the record lacks. */
        boolean isDirty;

        /** Whether the record is known to match the window up to {@link #recorded}. */
        boolean isCovered;
    }

    /** Encoded only when it is written: under load, most are replaced before that. */
    private record Taken(long number, ByteString missing) implements JournalRecord {
        @Override
        public byte[] bytes() {
            return KeptProto.newBuilder()
                    .setTaken(number)
                    .setMissing(missing)
                    .build()
                    .toByteArray();
        }

        @Override
        public int weight() {
            return JournalRecord.super.weight() + missing.size();
        }
    }

    DuplicateFilter(LoopInboxes loop) {
        this.loop = loop;
    }

    static long key(long number) {
        return number >>> MessageNumbers.ROW_BITS;
    }

    /**
     * Whether the session has accepted a message.
     *
     * @param isOnce whether the number belongs to a sequence
     */
    boolean contains(long number, boolean isOnce) {
        if (recent != null && recent.contains(number)) {
            return true;
        }
        Sequence sequence = isOnce ? sequences.get(key(number)) : null;
        if (sequence == null) {
            return false;
        }
        // only a paused node of a cluster repeats a message that is older than the window
        return sequence.window.isBefore(number) ? loop.journal().node().isReplicated() : sequence.window.has(number);
    }

    /** Whether a later message of the same sequence was accepted before this one. */
    boolean isOvertaken(long number) {
        Sequence sequence = sequences.get(key(number));
        return sequence != null && !sequence.window.isNewest(number);
    }

    /** Notes a message of a sequence, in memory. {@code log} is null for a session that is not persistent. */
    void add(long number, InboxLog log) {
        Sequence sequence = sequence(number, log);
        sequence.window.add(number);
        sequence.isDirty = true;
        sequence.isCovered &= number > sequence.recorded;
    }

    /** Notes a message that another sender may bring again soon. */
    void addRecent(long number) {
        if (recent == null) {
            recent = new LinkedHashSet<>();
            loop.journal().loop().schedule(this::forgetRecent, RECENT_MINUTES, TimeUnit.MINUTES);
        }
        if (!recent.add(number)) {
            return;
        }
        boolean fits = budget().addFailoverBytes(RECENT_BYTES);
        if (recent.size() > (fits ? MAX_RECENT : MIN_RECENT)) {
            recent.remove(recent.iterator().next());
            budget().addFailoverBytes(-RECENT_BYTES);
            loop.countForgottenWindow();
        }
    }

    /** The client has sent PUBREC for a message, and all earlier entries are written. The next record may cover it in advance. */
    void received(long number) {
        lastReceived = number;
    }

    /** Persists that the client has a message whose entry is about to be dropped; all earlier entries must be written. */
    void record(long number, InboxLog log) {
        Sequence sequence = sequence(number, log);
        if (sequence.isCovered && number <= sequence.recorded && sequence.window.has(number)) {
            return;
        }
        long upTo = key(lastReceived) == key(number) ? Math.max(lastReceived, number) : number;
        sequence.window.add(number);
        sequence.window.add(upTo);
        sequence.recorded = sequence.recorded == 0 ? upTo : Math.max(sequence.recorded, upTo);
        write(sequence, log);
    }

    /** Persists all windows, so that recovery does not need the entries; all of those must be written. */
    void recordAll(InboxLog log) {
        for (Sequence sequence : sequences.values()) {
            if (sequence.isDirty) {
                sequence.isDirty = false;
                sequence.recorded = sequence.window.newest();
                write(sequence, log);
            }
        }
    }

    private static void write(Sequence sequence, InboxLog log) {
        long before = sequence.record;
        sequence.isCovered = true;
        sequence.record = log.append(new Taken(sequence.recorded, sequence.window.missing(sequence.recorded)));
        log.drop(before);
    }

    /** Restores a record that {@link #record} has written. */
    void restore(long record, KeptProto proto, InboxLog log) {
        Sequence sequence = sequence(proto.getTaken(), log);
        sequence.window.add(proto.getTaken(), proto.getMissing());
        log.drop(sequence.record);
        sequence.recorded = proto.getTaken();
        sequence.record = record;
    }

    private Sequence sequence(long number, InboxLog log) {
        Sequence sequence = sequences.get(key(number));
        if (sequence != null) {
            return sequence;
        }
        if (sequences.size() >= GUARANTEED_WINDOWS) {
            if (sequences.size() >= MAX_WINDOWS || loop.hasTooManyWindows()) {
                forgetOldest(log);
            } else {
                loop.addExtraWindows(1);
            }
        }
        sequence = new Sequence();
        sequences.put(key(number), sequence);
        return sequence;
    }

    private void forgetOldest(InboxLog log) {
        Iterator<Sequence> oldest = sequences.values().iterator();
        long record = oldest.next().record;
        oldest.remove();
        if (record != 0) {
            log.drop(record);
        }
        loop.countForgottenWindow();
    }

    /** The session is gone from this node. */
    void clear() {
        loop.addExtraWindows(-Math.max(0, sequences.size() - GUARANTEED_WINDOWS));
        sequences.clear();
        forgetRecent();
    }

    private void forgetRecent() {
        if (recent != null) {
            budget().addFailoverBytes((long) -RECENT_BYTES * recent.size());
            recent = null;
        }
    }

    private StateBudget budget() {
        return loop.delivery().memory().budget().state();
    }
}
