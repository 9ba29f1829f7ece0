package org.rmqtt.api.deadletter;

import java.util.concurrent.CompletionStage;
import org.rmqtt.api.feed.Feed;

/** Counts what a feed drops, but not what an operator purges. Thread-safe. */
public final class DropMeter {
    private final Feed feed;
    private long seen = -1;
    private long purged;
    private int purges;

    /** Counts from the first {@link #poll} at which this node reads the feed. */
    public DropMeter(Feed feed) {
        this.feed = feed;
    }

    /** The drops since the last call. */
    public synchronized long poll() {
        if (!feed.isHere()) {
            seen = -1;
            return 0;
        }
        if (purges > 0) {
            return 0;
        }
        // the feed's count continues from an earlier reader on this node
        long dropped = feed.queue().dropped();
        long more = seen < 0 ? 0 : Math.max(0, dropped - seen);
        long excused = Math.min(more, purged);
        purged -= excused;
        seen = dropped;
        return more - excused;
    }

    /** Deletes all messages of the feed; completes with how many. */
    public CompletionStage<Long> purge() {
        synchronized (this) {
            purges++;
        }
        return feed.clear().whenComplete((count, failure) -> purgeEnded(failure == null ? count : 0));
    }

    private synchronized void purgeEnded(long count) {
        purges--;
        purged += count;
    }
}
