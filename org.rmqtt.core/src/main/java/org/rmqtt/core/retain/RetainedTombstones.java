package org.rmqtt.core.retain;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.core.retain.RetainedReplica.Deletion;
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

    /** The same for the characters in the topics of those that links compare. */
    private static final long MAX_LINKED_CHARS = 16 << 20;

    /** How long a deletion that links compare is remembered: 30 days. */
    static final long LINKED_MILLIS = 30L * 24 * 3_600_000;

    private final Supplier<@Nullable Journal> journal;

    /** The oldest first. */
    private final Map<String, Tombstone> byTopic = new LinkedHashMap<>();

    /** Those that links compare. It is read without the lock. */
    private final NavigableMap<String, Deletion> linked = new ConcurrentSkipListMap<>();

    private long linkedChars;
    private long newestTime;

    /** The evidence of earlier deletions. */
    final RetainedWatermarks watermarks;

    /** One deletion, and its journal record. */
    static final class Tombstone implements JournalRecord {
        final String topic;
        private final long time;
        private final long node;
        private final @Nullable Deletion deletion;

        /** The number of the record, or 0. */
        long record;

        Tombstone(String topic, long time, long node) {
            this(topic, time, node, null);
        }

        Tombstone(String topic, long time, long node, @Nullable Deletion deletion) {
            this.deletion = deletion;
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
                            .setVersionNode(node)
                            .setDeletedMillis(deletion == null ? 0 : deletion.millis())
                            .setLink(deletion == null ? "" : deletion.link())
                            .setSeenWrite(deletion == null ? 0 : deletion.seenWrite()))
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

    /** Needs no lock. */
    @Nullable
    Deletion deletion(String topic) {
        return linked.get(topic);
    }

    /** Visits the deletions that links compare; needs no lock. */
    void selectDeletions(String filter, BiConsumer<String, Deletion> visitor) {
        int plus = filter.indexOf('+');
        // a/# also matches a
        int literal = plus >= 0 ? plus : filter.endsWith("#") ? Math.max(0, filter.length() - 2) : filter.length();
        String prefix = filter.substring(0, literal);
        for (Map.Entry<String, Deletion> each : linked.tailMap(prefix, true).entrySet()) {
            if (!each.getKey().startsWith(prefix)
                    || (prefix.equals(filter)
                            && !filter.isEmpty()
                            && !each.getKey().equals(filter))) {
                return;
            }
            if (filter.equals(RetainedState.ALL) || Topics.matches(filter, each.getKey())) {
                visitor.accept(each.getKey(), each.getValue());
            }
        }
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
        if (tombstone.deletion != null) {
            linked.put(tombstone.topic, tombstone.deletion);
            linkedChars += tombstone.topic.length();
        }
        if (byTopic.size() > MAX_TOMBSTONES || linkedChars > MAX_LINKED_CHARS) {
            byTopic.keySet().stream().limit(byTopic.size() / 2).toList().forEach(this::remove);
        }
    }

    void remove(String topic) {
        Tombstone removed = byTopic.remove(topic);
        if (removed != null) {
            unwrite(removed);
            linkedChars -= linked.remove(topic) == null ? 0 : topic.length();
        }
    }

    /** Removes those that need not be remembered any longer. */
    void removeExpired(long nowMillis) {
        long time = RetainedVersions.timeOf(nowMillis - RetainedVersions.TOMBSTONE_MILLIS);
        byTopic.values().stream()
                .filter(each -> each.time < time
                        && (each.deletion == null || each.deletion.millis() < nowMillis - LINKED_MILLIS))
                .toList()
                .forEach(each -> remove(each.topic));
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
