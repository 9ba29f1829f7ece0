package org.rmqtt.session.storage.disk;

/**
 * How much of the disk a journal may take. Before that is used up, nothing more is accepted that would have to be kept: what is
 * left is for saying what is dropped, and for writing segments anew, without which nothing would ever be free again.
 *
 * @param bytes all that it may take
 * @param leastFree what it leaves to others
 */
record Quota(long bytes, long leastFree) {
    static final long MOST_SEGMENT_BYTES = 64L * 1024 * 1024;
    private static final int SEGMENTS = 16;

    /**
     * A quota for a file system.
     *
     * @param bytes the quota, or 0 for half of the file system
     * @param total the size of the file system
     */
    static Quota of(long bytes, long total) {
        long most = bytes == 0 ? total / 2 : bytes;
        return new Quota(most, Math.min(2 * MOST_SEGMENT_BYTES, total / (2 * SEGMENTS)));
    }

    /** The free space of the disk below which the journal is full. One that was full needs more, so that it does not flap. */
    long minFree(boolean wasFull) {
        return wasFull ? leastFree + leastFree / 4 : leastFree;
    }

    /** The size at which a journal becomes full, by its quota or by the free space of the disk. */
    long limit(long used, long free) {
        return Math.max(1, Math.min(bytes - 2 * segmentBytes(), used + Math.min(bytes, free - leastFree)));
    }

    /** How long a segment gets before the next one begins. */
    long segmentBytes() {
        return Math.min(MOST_SEGMENT_BYTES, bytes / SEGMENTS);
    }

    /**
     * Whether a journal that has so much is to take no more. One that was full takes more again when a segment's worth is free,
     * not before: or else what it writes next would fill it at once.
     */
    boolean isUsedUp(long used, boolean wasFull) {
        return used > bytes - (wasFull ? 3 : 2) * segmentBytes();
    }
}
