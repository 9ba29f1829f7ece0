package org.rmqtt.link.retained;

import java.util.Arrays;
import java.util.List;
import org.rmqtt.api.link.RetainedState.Entry;

/** Sums the hashes of some topics in buckets, in any order. The functions are part of the wire format. Not thread-safe. */
final class Digests {
    static final int MAX_BUCKETS = 1024;

    /** The hash of a deletion. That of a message is odd. */
    static final long DELETED = 2;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final long[] sums = new long[MAX_BUCKETS];
    private int count;

    static long hashOf(Entry entry) {
        return entry.isDeletion() ? DELETED : entry.hash();
    }

    static int bucketOf(String wireTopic, int buckets) {
        return (int) keyOf(wireTopic) & (buckets - 1);
    }

    static long keyOf(String wireTopic) {
        long key = FNV_OFFSET;
        for (int i = 0; i < wireTopic.length(); i++) {
            key = (key ^ wireTopic.charAt(i)) * FNV_PRIME;
        }
        return mix(key);
    }

    /** The finalizer of SplitMix64. */
    static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }

    void add(String wireTopic, long hash) {
        long key = keyOf(wireTopic);
        sums[(int) key & (MAX_BUCKETS - 1)] += mix(key ^ hash);
        count++;
    }

    int count() {
        return count;
    }

    /** The digests for a number of buckets, which is a power of two. That of an empty bucket is 0. */
    List<Long> fold(int buckets) {
        long[] folded = new long[buckets];
        for (int i = 0; i < MAX_BUCKETS; i++) {
            folded[i & (buckets - 1)] += sums[i];
        }
        return Arrays.stream(folded).boxed().toList();
    }
}
