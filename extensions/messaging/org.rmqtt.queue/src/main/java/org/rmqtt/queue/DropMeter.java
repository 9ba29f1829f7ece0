package org.rmqtt.queue;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.rmqtt.api.feed.Feed;

/** Counts what a stored queue drops, but not what an operator purges. Confined to the queue's loop. */
final class DropMeter {
    private final Feed feed;
    private final QueueCounters counters;
    private final QueueCounters.Name counter;
    private long seen = -1;
    private long purged;
    private int purges;

    DropMeter(Feed feed, QueueCounters counters, QueueCounters.Name counter) {
        this.feed = feed;
        this.counters = counters;
        this.counter = counter;
    }

    void tick() {
        if (!feed.isHere()) {
            seen = -1;
        } else if (purges == 0) {
            // the feed's count continues from an earlier reader on this node
            long dropped = feed.queue().dropped();
            long more = seen < 0 ? 0 : Math.max(0, dropped - seen);
            long excused = Math.min(more, purged);
            purged -= excused;
            counters.add(counter, more - excused);
            seen = dropped;
        }
    }

    /** Deletes all messages; completes with how many. */
    CompletionStage<Long> purge(Executor loop) {
        purges++;
        return feed.clear()
                .thenApplyAsync(
                        count -> {
                            purges--;
                            purged += count;
                            return count;
                        },
                        loop);
    }
}
