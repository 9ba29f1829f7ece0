package org.rmqtt.core.inbox;

import java.util.Collection;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.wire.KeptCheckpointProto;
import org.rmqtt.wire.KeptProto;

/**
 * A position in an inbox, up to which an operator has deleted the entries. It is a record of the inbox, so it is replicated, and recovery skips
 * those entries. They are dropped in the background, and the record last. Confined to the session's loop once it has started.
 *
 * <p>The record is a checkpoint that covers no entry, which releases without this class ignore.
 */
final class Purge {
    private static final int RECORDS_PER_TURN = 4096;

    private final long upTo;
    private final NavigableSet<Long> unpurged;

    Purge(long upTo, Collection<Long> unpurged) {
        this.upTo = upTo;
        this.unpurged = new TreeSet<>(unpurged);
    }

    /** The last purge among some records; null if there is none. */
    static @Nullable Purge lastOf(Collection<KeptProto> records) {
        return records.stream()
                .map(KeptProto::getCheckpoint)
                .filter(Purge::isPurge)
                .max(Comparator.comparingLong(KeptCheckpointProto::getPurgedUpTo))
                .map(Purge::of)
                .orElse(null);
    }

    static boolean isPurge(KeptCheckpointProto record) {
        return record.getPurgedUpTo() != 0;
    }

    static Purge of(KeptCheckpointProto record) {
        return new Purge(record.getPurgedUpTo(), record.getUnpurgedList());
    }

    RawRecord encode() {
        return RawRecord.of(KeptProto.newBuilder()
                .setCheckpoint(
                        KeptCheckpointProto.newBuilder().setPurgedUpTo(upTo).addAllUnpurged(unpurged)));
    }

    /** Whether the entry with a record number is deleted. */
    boolean covers(long number) {
        return number <= upTo && !unpurged.contains(number);
    }

    /** The lowest number from this one on that is not deleted. */
    long nextRemaining(long number) {
        Long next = unpurged.ceiling(number);
        return Math.max(number, next == null ? upTo + 1 : Math.min(next, upTo + 1));
    }

    /** The entries of a listing that are not deleted. */
    NumberRuns remaining(NumberRuns listed) {
        NumberRuns rest = new NumberRuns();
        listed.forEachRun((first, end) -> {
            long next = nextRemaining(first);
            for (; next <= upTo && next < end; next = nextRemaining(next + 1)) {
                rest.add(next);
            }
            if (next < end) {
                rest.add(next, (int) (end - next));
            }
        });
        return rest;
    }

    /**
     * Drops the entries in later turns of the loop, and then the record of this purge.
     *
     * @param done runs afterwards, unless another node has become the primary, or an {@link EndedInbox} has taken over
     */
    void start(Inbox inbox, long record, Runnable done) {
        dropLater(inbox, 1, () -> {
            inbox.log().drop(record);
            done.run();
        });
    }

    private void dropLater(Inbox inbox, long from, Runnable done) {
        inbox.journal().loop().afterInput(() -> drop(inbox, from, done));
    }

    private void drop(Inbox inbox, long from, Runnable done) {
        InboxLog log = inbox.log();
        if (log.isSurrendered() || log.isHandedOver()) {
            return;
        }
        long number = from;
        for (int i = inbox.journal().node().env().batchLimit(RECORDS_PER_TURN); i > 0; i--) {
            RecordRef next = log.records().ceiling(number);
            if (next == null || next.number() > upTo) {
                // a replica must never lack the record while it has one of the entries
                log.whenCommitted(done);
                return;
            }
            if ((next.kind() == RecordKind.ENTRY || next.kind() == RecordKind.ABSENT) && covers(next.number())) {
                log.drop(next.number());
            }
            number = next.number() + 1;
        }
        long rest = number;
        if (log.mayCheckpoint()) {
            // a follower gets all pending drops in one frame
            log.whenCommitted(() -> dropLater(inbox, rest, done));
        } else {
            dropLater(inbox, rest, done);
        }
    }
}
