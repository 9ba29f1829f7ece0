package org.rmqtt.link.retained;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The repairs of one connection that have not been seen to take effect. The other side may refuse a value, or have a later one, so each is
 * sent a few times at most. Not thread-safe.
 */
final class Attempts {
    private static final int MAX_TOPICS = 65_536;
    private static final int MAX_ATTEMPTS = 3;
    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int BACKOFF = 12;

    private static final class Attempt {
        final long version;
        int count;
        long retryNanos;
        boolean isStillMissing;

        Attempt(long version) {
            this.version = version;
        }
    }

    /** By the hash of the topic. */
    private final Map<Long, Attempt> byTopic = new HashMap<>();

    /**
     * Whether a difference is to be repaired now.
     *
     * @param version changes with the state of the topic on either side
     * @param isFirst whether it is, however often it has been
     */
    boolean admit(long topicKey, long version, boolean isFirst, long nowNanos) {
        Attempt attempt = byTopic.get(topicKey);
        if (attempt == null && byTopic.size() >= MAX_TOPICS) {
            return isFirst;
        }
        if (attempt == null || attempt.version != version || isFirst) {
            attempt = new Attempt(version);
            byTopic.put(topicKey, attempt);
        }
        attempt.isStillMissing = true;
        if (attempt.count > 0 && !isDue(attempt, nowNanos)) {
            return false;
        }
        attempt.retryNanos = nowNanos + FIRST_RETRY_NANOS * (attempt.count++ == 0 ? 1 : BACKOFF);
        return true;
    }

    private static boolean isDue(Attempt attempt, long nowNanos) {
        return attempt.count < MAX_ATTEMPTS && nowNanos - attempt.retryNanos >= 0;
    }

    boolean hasDue(long nowNanos) {
        return byTopic.values().stream().anyMatch(attempt -> isDue(attempt, nowNanos));
    }

    /** A comparison of all topics begins. */
    void mark() {
        byTopic.values().forEach(attempt -> attempt.isStillMissing = false);
    }

    /** It has ended: what it has not found has been repaired. */
    void sweep() {
        byTopic.values().removeIf(attempt -> !attempt.isStillMissing);
    }
}
