package org.rmqtt.bridge;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.time.BrokerTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The figures and the last error of a bridge, which outlive changes of its settings. Thread-safe. */
final class Meters {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.bridge.Bridge");
    private static final long SECOND = 1_000_000_000L;
    private static final long QUIET_NANOS = 10 * SECOND;

    enum Count {
        SENT,
        RECEIVED,
        REPEATED,
        REFUSED,
        DROPPED,
        LOOPED,
        FILTERED,
        FAILURES,
        DEAD_LETTERS_DROPPED
    }

    record Trouble(String words, long millis) {}

    private final String name;
    private final AtomicLongArray counts = new AtomicLongArray(Count.values().length);
    private volatile Trouble last = new Trouble("", 0);
    private long sampledNanos = System.nanoTime();
    private long saidNanos = sampledNanos - QUIET_NANOS;
    private final AtomicLong ofQueue = new AtomicLong();
    private long passed;
    private long rate;
    private long waitedMillis;
    private long waits;
    private long latencyMillis;

    Meters(String name) {
        this.name = name;
    }

    void add(Count count, long more) {
        counts.addAndGet(count.ordinal(), more);
    }

    /** A message that the broker got at that time has been acknowledged. */
    synchronized void waited(long sinceMillis) {
        waitedMillis += Math.max(0, BrokerTime.millis() - sinceMillis);
        waits++;
    }

    void trouble(String words) {
        last = new Trouble(words, BrokerTime.millis());
    }

    Trouble lastTrouble() {
        return last;
    }

    /** Trouble with single messages: one line in ten seconds. */
    void complain(String words) {
        trouble(words);
        if (maySay()) {
            LOG.warn("Bridge {}: {}", name, words);
        }
    }

    /** Follows the count of the queue, which begins anew when it comes to this node again. */
    void queueHasDropped(long all) {
        long more = all - ofQueue.getAndSet(all);
        if (more > 0) {
            add(Count.DROPPED, more);
            if (maySay()) {
                LOG.warn(
                        "Bridge {} has dropped {} messages since this node has had its queue: the queue was full or purged, or they exceeded queue.max_age",
                        name,
                        all);
            }
        }
    }

    void deadLettersDropped(long count) {
        add(Count.DEAD_LETTERS_DROPPED, count);
        if (maySay()) {
            LOG.warn("Bridge {} dropped dead letters: its store is full, or they exceeded dead_letters.max_age", name);
        }
    }

    private synchronized boolean maySay() {
        boolean may = System.nanoTime() - saidNanos >= QUIET_NANOS;
        saidNanos = may ? System.nanoTime() : saidNanos;
        return may;
    }

    synchronized void sample() {
        long now = System.nanoTime();
        if (now - sampledNanos >= SECOND) {
            long all = counts.get(Count.SENT.ordinal()) + counts.get(Count.RECEIVED.ordinal());
            rate = Math.round((double) (all - passed) * SECOND / (now - sampledNanos));
            latencyMillis = waits == 0 ? latencyMillis : waitedMillis / waits;
            passed = all;
            sampledNanos = now;
            waits = 0;
            waitedMillis = 0;
        }
    }

    Map<String, Long> counters() {
        Map<String, Long> all = new LinkedHashMap<>();
        for (Count count : Count.values()) {
            all.put(count.name().toLowerCase(Locale.ROOT), counts.get(count.ordinal()));
        }
        return all;
    }

    synchronized Map<String, Long> gauges(Feed.Queue queue, long deadLetters) {
        sample();
        Map<String, Long> all = new LinkedHashMap<>();
        all.put("queue_messages", queue.messages());
        all.put("queue_bytes", queue.bytes());
        all.put(
                "queue_age_seconds",
                queue.oldestMillis() == 0 ? 0 : Math.max(0, BrokerTime.millis() - queue.oldestMillis()) / 1000);
        all.put("dead_letters", deadLetters);
        all.put("messages_per_second", rate);
        all.put("latency_millis", latencyMillis);
        return all;
    }
}
