package org.rmqtt.core.inbox;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rmqtt.wire.KeptCheckpointProto;
import org.rmqtt.wire.KeptProto;

/**
 * Summarises the backlog of a replicated inbox, so that a new primary or follower can begin without its records. Confined to the
 * session's loop.
 *
 * <p>A checkpoint takes two records. The first is empty. Once it is committed, all earlier entries are too, and no primary gives their
 * numbers again. The second then covers the entries up to the first, and replaces it and the previous checkpoint.
 */
final class Checkpoints {
    /** A checkpoint is due when the entries behind the last one have so many bytes. */
    static final int INTERVAL_BYTES = 1024 * 1024;

    private static final int MAX_RECENT = 2048;

    private final Inbox inbox;
    private final List<Long> records = new ArrayList<>(2);
    /** A ring of message numbers, which grows up to its limit. */
    private long[] recent = new long[1];

    private long recentCount;
    private boolean isWriting;

    Checkpoints(Inbox inbox) {
        this.inbox = inbox;
    }

    void restore(long record) {
        records.add(record);
    }

    /** Notes a message that a sender may repeat after a failover. */
    void noteRecent(long number) {
        if (recentCount == recent.length && recent.length < MAX_RECENT) {
            recent = Arrays.copyOf(recent, 2 * recent.length);
        }
        recent[(int) (recentCount++ % recent.length)] = number;
    }

    /** Writes a checkpoint in later tasks, unless that has begun already. */
    void write() {
        if (!isWriting) {
            isWriting = true;
            inbox.journal().loop().execute(this::begin);
        }
    }

    private void begin() {
        InboxLog log = inbox.log();
        inbox.journal().appendAll();
        if (!inbox.beginCheckpoint()) {
            isWriting = false;
            return;
        }
        long upTo = log.append(encode(KeptCheckpointProto.newBuilder()));
        records.add(upTo);
        log.whenCommitted(() -> inbox.journal().loop().execute(() -> finish(upTo)));
    }

    private void finish(long upTo) {
        InboxLog log = inbox.log();
        if (log.mayCheckpoint()) {
            inbox.journal().appendAll();
            inbox.duplicates().recordAll(log);
            KeptCheckpointProto.Builder checkpoint = inbox.summary().setUpTo(upTo);
            for (long i = Math.max(0, recentCount - recent.length); i < recentCount; i++) {
                checkpoint.addRecent(recent[(int) (i % recent.length)]);
            }
            long record = log.append(encode(checkpoint));
            records.forEach(log::drop);
            records.clear();
            records.add(record);
            log.extendBacklog(upTo);
            log.sync();
        }
        isWriting = false;
        inbox.checkpointIfDue();
    }

    private static RawRecord encode(KeptCheckpointProto.Builder checkpoint) {
        return RawRecord.of(KeptProto.newBuilder().setCheckpoint(checkpoint));
    }
}
