package org.rmqtt.core.limits.throttle;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.api.throttle.ThrottledClient;
import org.rmqtt.core.env.Environment;

/**
 * The heavy hitters of one reason, in bounded memory. Thread-safe.
 *
 * <p>Until a client id has been reported {@link #MIN_REPORTS} times, its reports count for its address. A source that invents client
 * ids thus appears as one entry.
 */
final class ThrottleTable {
    static final int CAPACITY = 256;

    private static final int MIN_REPORTS = 3;
    private static final int EVICTION_SAMPLES = 8;
    private static final long HALF_LIFE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long TTL_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Without this time to earn a score, many clients that take turns would evict each other, and none would be listed. */
    private static final long PROBATION_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Key(@Nullable String clientId, @Nullable InetAddress address) {}

    private static final class Entry {
        final Key key;
        final long firstNanos;
        long lastNanos;
        long count;

        /** As of {@link #lastNanos}. */
        double score;

        @Nullable
        String username;

        Entry(Key key, long now) {
            this.key = key;
            firstNanos = now;
            lastNanos = now;
        }

        double scoreAt(long now) {
            return score * Math.pow(0.5, (double) (now - lastNanos) / HALF_LIFE_NANOS);
        }

        void add(@Nullable String user, long now) {
            username = count == 0 || Objects.equals(username, user) ? user : null;
            score = scoreAt(now) + 1;
            lastNanos = now;
            count++;
        }

        void subtract(Entry part) {
            count = Math.max(0, count - part.count);
            score = Math.max(0, score - part.scoreAt(lastNanos));
        }
    }

    private final Environment env;
    private final ThrottleReason reason;
    private final List<Entry> entries = new ArrayList<>();
    private final Map<Key, Entry> byKey = new HashMap<>();
    private final Map<InetAddress, Integer> entriesPerAddress = new HashMap<>();
    private long reports;

    ThrottleTable(Environment env, ThrottleReason reason) {
        this.env = env;
        this.reason = reason;
    }

    synchronized void report(@Nullable String clientId, @Nullable String username, @Nullable InetAddress address) {
        reports++;
        long now = env.nanoTime();
        Entry client = clientId == null ? null : count(new Key(clientId, address), username, now);
        if (address != null && (client == null || client.count <= MIN_REPORTS)) {
            Entry unnamed = count(new Key(null, address), username, now);
            if (unnamed != null && client != null && client.count == MIN_REPORTS) {
                unnamed.subtract(client);
            }
        }
    }

    /** Returns null if there is no room for the key. */
    private @Nullable Entry count(Key key, @Nullable String username, long now) {
        Entry entry = byKey.get(key);
        if (entry == null) {
            if (entries.size() == CAPACITY && !evictFor(key, now)) {
                return null;
            }
            entry = new Entry(key, now);
            entries.add(entry);
            byKey.put(key, entry);
            entriesPerAddress.merge(key.address(), 1, Integer::sum);
        }
        entry.add(username, now);
        return entry;
    }

    private boolean evictFor(Key newcomer, long now) {
        int index = sampleLowestScore(now);
        Entry victim = entries.get(index);
        int surplus = entriesPerAddress.getOrDefault(victim.key.address(), 0)
                - entriesPerAddress.getOrDefault(newcomer.address(), 0);
        // a single client has two entries: its own, and that of its address
        boolean isOverShare = surplus > 2;
        boolean isProtected = now - victim.firstNanos < PROBATION_NANOS || (surplus < -2 && victim.scoreAt(now) > 1);
        if (isProtected && !isOverShare) {
            return false;
        }
        remove(index);
        return true;
    }

    private int sampleLowestScore(long now) {
        int lowest = 0;
        double lowestScore = Double.MAX_VALUE;
        for (int i = 0; i < EVICTION_SAMPLES; i++) {
            int index = env.randomInt(entries.size());
            double score = entries.get(index).scoreAt(now);
            if (score < lowestScore) {
                lowest = index;
                lowestScore = score;
            }
        }
        return lowest;
    }

    private void remove(int index) {
        Key key = entries.remove(index).key;
        byKey.remove(key);
        entriesPerAddress.computeIfPresent(key.address(), (address, count) -> count == 1 ? null : count - 1);
    }

    /** Removes the expired entries, and returns those with enough reports. */
    synchronized List<ThrottledClient> list() {
        long now = env.nanoTime();
        long nowMillis = env.currentTimeMillis();
        for (int i = entries.size() - 1; i >= 0; i--) {
            if (now - entries.get(i).lastNanos > TTL_NANOS) {
                remove(i);
            }
        }
        entries.sort(Comparator.comparingDouble(entry -> -entry.scoreAt(now)));
        Map<InetAddress, Integer> listedPerAddress = new HashMap<>();
        List<ThrottledClient> listed = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.count >= MIN_REPORTS) {
                int worse = listedPerAddress.merge(entry.key.address(), 1, Integer::sum) - 1;
                listed.add(new ThrottledClient(
                        entry.key.clientId(),
                        entry.username,
                        entry.key.address(),
                        reason,
                        entry.count,
                        Math.scalb(entry.scoreAt(now), -worse),
                        nowMillis - TimeUnit.NANOSECONDS.toMillis(now - entry.firstNanos),
                        nowMillis - TimeUnit.NANOSECONDS.toMillis(now - entry.lastNanos)));
            }
        }
        return listed;
    }

    synchronized long reports() {
        return reports;
    }
}
