package org.rmqtt.core.retain;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * Which node changed the retained message of which topic when, by a hybrid clock: wall clock milliseconds in the upper 48
 * bits, a counter in the lower 16. The newer version wins on every node. A removal leaves a tombstone for an hour, so that
 * an older message from elsewhere does not bring the topic back. The version of a message is in its slot. Guarded by the lock of {@link RetainedMessages}.
 */
final class RetainedVersions {
    /** How long a removal is remembered, in milliseconds. */
    static final long TOMBSTONE_MILLIS = RetainedMessages.REMEMBERED_MILLIS;

    private static final int COUNTER_BITS = 16;
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /** The versions of messages that this node has refused. */
    private final Map<String, Version> versions = new HashMap<>();

    private final long[] buckets = new long[RetainedMessages.BUCKETS];
    private final RetainedTombstones tombstones;
    private long last;
    private long digest;

    /**
     * One change.
     *
     * @param time the hybrid clock
     * @param node who made it
     * @param removed whether it took the message away
     */
    record Version(long time, long node, boolean removed) {
        boolean isNewerThan(Version other) {
            return other == null || time > other.time || time == other.time && node > other.node;
        }
    }

    RetainedVersions(RetainedTombstones tombstones) {
        this.tombstones = tombstones;
    }

    static long timeOf(long millis) {
        return millis << COUNTER_BITS;
    }

    /** The time of the newest version that this node has seen; 0 if there is none. */
    long newestMillis() {
        return last >>> COUNTER_BITS;
    }

    /** A version that is newer than all that this node has seen. */
    Version next(long node, boolean removed, long nowMillis) {
        last = Math.max(Math.max(last, tombstones.newestTime()) + 1, timeOf(nowMillis));
        return new Version(last, node, removed);
    }

    /** The version of a topic with its slot, which may be null; null if there is none. */
    Version of(String topic, RetainedSlot slot) {
        if (slot != null && slot.hasVersion) {
            return of(slot);
        }
        Version refused = versions.get(topic);
        return refused == null ? tombstones.get(topic) : refused;
    }

    private static Version of(RetainedSlot slot) {
        return new Version(slot.versionTime, slot.versionNode, false);
    }

    /** Sets the version of the message in a slot. */
    void put(RetainedSlot slot, Version version) {
        assert !version.removed() && !slot.isRemoved();
        forget(slot);
        forget(slot.topic());
        tombstones.remove(slot.topic());
        last = Math.max(last, version.time());
        slot.hasVersion = true;
        slot.versionTime = version.time();
        slot.versionNode = version.node();
        count(slot.topic(), version);
    }

    /** Sets the version of a topic without a slot. */
    void put(String topic, Version version) {
        put(topic, version, null);
    }

    /** The same with what links need to know of a removal, or null. */
    void put(String topic, Version version, RetainedReplica.Deletion deletion) {
        last = Math.max(last, version.time());
        forget(topic);
        if (version.removed()) {
            tombstones.add(new RetainedTombstones.Tombstone(topic, version.time(), version.node(), deletion));
        } else {
            tombstones.remove(topic);
            versions.put(topic, version);
            count(topic, version);
        }
    }

    void forget(RetainedSlot slot) {
        if (slot.hasVersion) {
            count(slot.topic(), of(slot));
            slot.hasVersion = false;
        }
    }

    /** Forgets the version of a refused message. */
    void forget(String topic) {
        count(topic, versions.remove(topic));
    }

    /** Adds a version to the digests, or takes it out again. */
    private void count(String topic, Version version) {
        if (version != null) {
            long hash = hash(topic, version);
            digest ^= hash;
            buckets[bucketOf(topic)] ^= hash;
        }
    }

    /** Part of the wire format: all nodes must agree on it. */
    static int bucketOf(String topic) {
        int hash = topic.hashCode();
        return (hash ^ hash >>> 16) & RetainedMessages.BUCKETS - 1;
    }

    /** The digest of each bucket. */
    long[] buckets() {
        return buckets.clone();
    }

    private static long hash(String topic, Version version) {
        long hash = FNV_OFFSET;
        for (int i = 0; i < topic.length(); i++) {
            hash = (hash ^ topic.charAt(i)) * FNV_PRIME;
        }
        hash = (hash ^ version.time()) * FNV_PRIME;
        hash = (hash ^ version.node()) * FNV_PRIME;
        return hash ^ hash >>> 32;
    }

    /** Forgets what a test picks among the refused messages. */
    void forgetIf(BiPredicate<String, Version> which) {
        versions.entrySet().removeIf(entry -> {
            boolean picked = which.test(entry.getKey(), entry.getValue());
            if (picked) {
                count(entry.getKey(), entry.getValue());
            }
            return picked;
        });
    }

    /** Equal on nodes that have the same messages in the same versions. */
    long digest() {
        return digest;
    }
}
