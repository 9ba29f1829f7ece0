package org.rmqtt.core.retain;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.retain.RetainedVersions.Version;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptTombstoneProto;

/**
 * The recent deletions of retained messages. They are persisted like the messages: otherwise a node that has missed a deletion would
 * bring the message back once the others have restarted. Guarded by the lock of {@link RetainedMessages}.
 */
final class RetainedTombstones {
    /** Beyond this count, the oldest half is evicted. */
    static final int MAX_TOMBSTONES = 200_000;

    private final Supplier<@Nullable Journal> journal;

    /** The oldest first. */
    private final Map<String, Tombstone> byTopic = new LinkedHashMap<>();

    private long newestTime;

    /** The evidence of earlier deletions. */
    final RetainedWatermarks watermarks;

    /** One deletion, and its journal record. */
    static final class Tombstone implements JournalRecord {
        final String topic;
        private final long time;
        private final long node;

        /** The number of the record, or 0. */
        long record;

        Tombstone(String topic, long time, long node) {
            this.topic = topic;
            this.time = time;
            this.node = node;
        }

        @Override
        public byte[] bytes() {
            return KeptProto.newBuilder()
                    .setTombstone(KeptTombstoneProto.newBuilder()
                            .setTopic(topic)
                            .setVersionTime(time)
                            .setVersionNode(node))
                    .build()
                    .toByteArray();
        }
    }

    /** {@code journal} supplies the journal that persists retained messages, or null. */
    RetainedTombstones(Supplier<@Nullable Journal> journal) {
        this.journal = journal;
        this.watermarks = new RetainedWatermarks(journal);
    }

    @Nullable
    Version get(String topic) {
        Tombstone found = byTopic.get(topic);
        return found == null ? null : new Version(found.time, found.node, true);
    }

    Set<String> topics() {
        return byTopic.keySet();
    }

    /** The highest hybrid time that any tombstone has had. */
    long newestTime() {
        return newestTime;
    }

    /** Adds a new or recovered tombstone, in place of an earlier one for its topic. */
    void add(Tombstone tombstone) {
        // appended first: a crash leaves the old tombstone or the new one
        write(tombstone);
        remove(tombstone.topic);
        byTopic.put(tombstone.topic, tombstone);
        newestTime = Math.max(newestTime, tombstone.time);
        if (byTopic.size() > MAX_TOMBSTONES) {
            byTopic.keySet().stream().limit(MAX_TOMBSTONES / 2).toList().forEach(this::remove);
        }
    }

    void remove(String topic) {
        Tombstone removed = byTopic.remove(topic);
        if (removed != null) {
            unwrite(removed);
        }
    }

    /** Removes those that are older than a hybrid time. */
    void removeBefore(long time) {
        byTopic.values().stream().filter(each -> each.time < time).toList().forEach(each -> remove(each.topic));
    }

    /** Appends those that the journal does not have. */
    void writeAll() {
        byTopic.values().forEach(this::write);
        watermarks.write();
    }

    /** Drops all records; if the journal has been detached, only their numbers are forgotten. */
    void unwriteAll() {
        watermarks.unwrite();
        byTopic.values().forEach(this::unwrite);
    }

    private void write(Tombstone tombstone) {
        Journal current = journal.get();
        if (current != null && tombstone.record == 0) {
            tombstone.record = current.append(tombstone);
        }
    }

    private void unwrite(Tombstone tombstone) {
        Journal current = journal.get();
        if (current != null && tombstone.record != 0) {
            current.drop(tombstone.record);
        }
        tombstone.record = 0;
    }
}
