package org.rmqtt.core.limits.space;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.core.limits.capacity.StoreUsage;

/**
 * Finds the largest owners of a store in one pass and in bounded memory: a full table forgets its smaller half. Thread-safe.
 *
 * @param <K> identifies a client or an account
 */
public final class OwnerTally<K> {
    /** Enough for nine large clients and their accounts. */
    public static final int MAX_RESULTS = 20;

    private static final int MAX_ENTRIES = 4096;

    private final Map<K, Entry<K>> entries = new LinkedHashMap<>();

    /** What one owner has. */
    public record Total<K>(K owner, long bytes, long count, boolean isLarge) {}

    private static final class Entry<K> {
        final K owner;
        long bytes;
        long count;

        /** The first account that a client was seen with, and what it has added to that. */
        @Nullable
        K account;

        long accountBytes;

        Entry(K owner) {
            this.owner = owner;
        }
    }

    /** Has counted nothing. */
    public OwnerTally() {}

    /** Counts items for their client, and for its account if there is one. */
    public synchronized void add(K client, @Nullable K account, long bytes, long count) {
        if (bytes <= 0) {
            return;
        }
        if (entries.size() >= MAX_ENTRIES) {
            long median = entries.values().stream()
                    .mapToLong(entry -> entry.bytes)
                    .sorted()
                    .toArray()[MAX_ENTRIES / 2];
            entries.values().removeIf(entry -> entry.bytes <= median);
        }
        Entry<K> entry = charge(client, bytes, count);
        if (account != null) {
            charge(account, bytes, count);
            entry.account = entry.account == null ? account : entry.account;
            entry.accountBytes += account.equals(entry.account) ? bytes : 0;
        }
    }

    private Entry<K> charge(K owner, long bytes, long count) {
        Entry<K> entry = entries.computeIfAbsent(owner, Entry::new);
        entry.bytes += bytes;
        entry.count += count;
        return entry;
    }

    /** The largest first. A large client does not make its account large, so one device does not lock out its fleet. */
    public synchronized List<Total<K>> largest(StoreUsage usage) {
        Map<K, Long> ofLargeClients = new HashMap<>();
        for (Entry<K> entry : entries.values()) {
            if (entry.account != null && usage.isLarge(entry.bytes)) {
                ofLargeClients.merge(entry.account, entry.accountBytes, Long::sum);
            }
        }
        return entries.values().stream()
                .sorted(Comparator.comparingLong(entry -> -entry.bytes))
                .limit(MAX_RESULTS)
                .map(entry -> new Total<>(
                        entry.owner,
                        entry.bytes,
                        entry.count,
                        usage.isLarge(entry.bytes - ofLargeClients.getOrDefault(entry.owner, 0L))))
                .toList();
    }
}
