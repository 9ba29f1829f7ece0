package org.rmqtt.core.inbox;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.rmqtt.core.limits.memory.StateBudget;
import org.rmqtt.wire.KeptCheckpointProto;
import org.rmqtt.wire.KeptProto;

/**
 * Tells the next primary which forwarded messages this one has dropped. Their sender forwards them again if it has no confirmation yet,
 * and they would then arrive after newer ones. Confined to the session's loop.
 *
 * <p>The numbers are in checkpoint records that cover no entry, which releases without this class ignore.
 */
final class DroppedNumbers {
    /** By then a sender has its confirmation, or one of the two nodes has been declared down. */
    static final long LIFETIME_MILLIS = 30_000;

    private static final int NUMBERS_PER_RECORD = 32;

    /** As many numbers as a lane has items. */
    private static final int MAX_RECORDS = 512;

    private static final int MAX_UNWRITTEN = 1024;
    private static final int RECORD_BYTES = 512;

    private final Inbox inbox;
    private final Deque<Written> records = new ArrayDeque<>(1);

    /** The numbers of the last record, if more may be added to it. */
    private final KeptCheckpointProto.Builder open = KeptCheckpointProto.newBuilder();

    /** Dropped while the inbox was being recovered, and had no log. */
    private final Deque<Long> unwritten = new ArrayDeque<>(0);

    private record Written(long record, long nanos) {}

    DroppedNumbers(Inbox inbox) {
        this.inbox = inbox;
    }

    /** Whether a record is one of these. */
    static boolean isList(KeptCheckpointProto record) {
        return record.getUpTo() == 0 && record.getRecentCount() > 0;
    }

    /** To be called before the message's entry is dropped, so that a replica always has one of the two. */
    void add(long number) {
        boolean replaces = open.getRecentCount() > 0;
        long record = inbox.log().append(RawRecord.of(KeptProto.newBuilder().setCheckpoint(open.addRecent(number))));
        if (replaces) {
            inbox.log().drop(records.removeLast().record);
            records.add(new Written(record, now()));
        } else {
            track(record);
        }
        if (open.getRecentCount() == NUMBERS_PER_RECORD) {
            open.clear();
        }
    }

    /** The same while the inbox is being recovered. */
    void addLater(long number) {
        unwritten.add(number);
        if (unwritten.size() > MAX_UNWRITTEN) {
            unwritten.remove();
            inbox.loop().countForgottenWindow();
        }
    }

    /** The inbox has its log, and no newer message is in it yet. */
    void recovered() {
        if (inbox.log().mayCheckpoint()) {
            unwritten.forEach(this::add);
        }
        unwritten.clear();
    }

    /** Drops a new or recovered record when its lifetime ends, or earlier if there are too many. */
    void track(long record) {
        records.add(new Written(record, now()));
        boolean fits = budget().addFailoverBytes(RECORD_BYTES);
        if (records.size() == 1) {
            scheduleExpiry();
        } else if (records.size() > (fits ? MAX_RECORDS : 2)) {
            dropOldest();
            inbox.loop().countForgottenWindow();
        }
    }

    private void scheduleExpiry() {
        inbox.journal().loop().schedule(this::expire, LIFETIME_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void expire() {
        while (!records.isEmpty()
                && TimeUnit.NANOSECONDS.toMillis(now() - records.element().nanos) >= LIFETIME_MILLIS) {
            dropOldest();
        }
        if (records.isEmpty()) {
            open.clear();
        } else {
            scheduleExpiry();
        }
    }

    private void dropOldest() {
        long record = records.remove().record;
        budget().addFailoverBytes(-RECORD_BYTES);
        if (inbox.log().isOpen()) {
            inbox.log().drop(record);
        }
    }

    private long now() {
        return inbox.journal().node().env().nanoTime();
    }

    private StateBudget budget() {
        return inbox.delivery().memory().budget().state();
    }
}
