package org.rmqtt.core.retain;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.RetainedWatermarkProto;
import org.rmqtt.wire.RetainedWatermarksProto;

/**
 * A version vector: for each storage, the time up to which this node has received all of its retained messages. It tells a message
 * that was deleted from one that was never replicated, also after the tombstone has expired. Forgetting a watermark loses no message.
 * Guarded by the lock of {@link RetainedMessages}.
 */
final class RetainedWatermarks {
    /** Beyond this count, the oldest is evicted. */
    private static final int MAX_STORES = 128;

    private final Supplier<@Nullable Journal> journal;
    private final Map<Long, RetainedWatermarkProto> byStore = new TreeMap<>();

    /** The number of the journal record, or 0. */
    private long record;

    RetainedWatermarks(Supplier<@Nullable Journal> journal) {
        this.journal = journal;
    }

    RetainedWatermarksProto.Builder toProto() {
        return RetainedWatermarksProto.newBuilder().addAllWatermarks(byStore.values());
    }

    /** This node has every message of a node with these watermarks. The record follows those messages in the journal. */
    void merge(RetainedWatermarksProto others) {
        Map<Long, RetainedWatermarkProto> before = new TreeMap<>(byStore);
        for (RetainedWatermarkProto other : others.getWatermarksList()) {
            byStore.merge(
                    other.getStore(), other, (known, next) -> next.getMillis() > known.getMillis() ? next : known);
        }
        while (byStore.size() > MAX_STORES) {
            byStore.remove(
                    Collections.min(byStore.values(), Comparator.comparingLong(RetainedWatermarkProto::getMillis))
                            .getStore());
        }
        if (!byStore.equals(before)) {
            unwrite();
            write();
        }
    }

    void clear() {
        byStore.clear();
        unwrite();
    }

    /**
     * The creation times for which another node has received all messages of this one. A joining node brings old messages, so the other
     * node must also be up to date with every storage from which this one has received any.
     */
    LongPredicate receivedBy(RetainedWatermarksProto other, Predicate<RetainedWatermarkProto> isOwn) {
        long own = highest(other, isOwn);
        LongPredicate received = millis -> millis <= own;
        for (RetainedWatermarkProto source : byStore.values()) {
            long theirs = highest(other, each -> each.getStore() == source.getStore());
            if (theirs < source.getMillis()) {
                received = received.and(millis -> millis <= theirs || millis > source.getMillis());
            }
        }
        return received;
    }

    private static long highest(RetainedWatermarksProto all, Predicate<RetainedWatermarkProto> which) {
        return all.getWatermarksList().stream()
                .filter(which)
                .mapToLong(RetainedWatermarkProto::getMillis)
                .max()
                .orElse(Long.MIN_VALUE);
    }

    void write() {
        Journal current = journal.get();
        if (current != null && record == 0 && !byStore.isEmpty()) {
            record = current.append(
                    KeptProto.newBuilder().setRetainedWatermarks(toProto()).build()::toByteArray);
        }
    }

    /** Drops the record; if the journal has been detached, only its number is forgotten. */
    void unwrite() {
        Journal current = journal.get();
        if (current != null && record != 0) {
            current.drop(record);
        }
        record = 0;
    }
}
