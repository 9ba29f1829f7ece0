package org.rmqtt.core.inbox;

/** How many bytes of messages recovery may load into memory. Used by one thread at a time. */
public final class MemoryQuota {
    private long left;
    private long windowsLeft;

    /** A quota of so many bytes. */
    public MemoryQuota(long bytes) {
        this(bytes, bytes);
    }

    /** The same, with so many bytes for the windows of duplicate filters beyond those that each may always have. */
    public MemoryQuota(long bytes, long windowBytes) {
        left = bytes;
        windowsLeft = windowBytes / LoopInboxes.WINDOW_BYTES;
    }

    /** Takes one such window; false if there is none left. */
    boolean takeWindow() {
        return windowsLeft-- > 0;
    }

    /** Takes bytes from the quota. After one refusal it refuses everything, so that the oldest messages are the ones in memory. */
    boolean take(long bytes) {
        left = bytes > left ? -1 : left - bytes;
        return left >= 0;
    }

    /** Whether it refuses everything. */
    boolean isExhausted() {
        return left < 0;
    }
}
