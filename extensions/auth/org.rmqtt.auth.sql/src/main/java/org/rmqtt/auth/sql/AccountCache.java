package org.rmqtt.auth.sql;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.security.PasswordDigest;
import org.rmqtt.api.time.BrokerTime;

/**
 * The accounts of recent logins, with the password that was right. An entry saves computing the hash again, and replaces the database
 * only while that fails. The oldest make room. Thread-safe.
 */
final class AccountCache {
    private static final long MAX_BYTES = 16 << 20;
    private static final int ENTRY_BYTES = 500;

    private final long ttlNanos;
    private final Runnable onEvicted;
    private final Map<List<String>, Entry> entries = new LinkedHashMap<>();
    private long bytes;

    private record Entry(Account account, PasswordDigest password, long sinceNanos, long bytes) {}

    AccountCache(Duration ttl, Runnable onEvicted) {
        this.ttlNanos = ttl.toNanos();
        this.onEvicted = onEvicted;
    }

    /** The account for the parameters of the queries; null unless it has had this password lately. */
    synchronized Account get(List<String> parameters, PasswordDigest password) {
        Entry entry = entries.get(parameters);
        return entry != null && isFresh(entry) && entry.password().isSame(password) ? entry.account() : null;
    }

    private boolean isFresh(Entry entry) {
        return System.nanoTime() - entry.sinceNanos() < ttlNanos;
    }

    /** Removes the entry unless the database still has the account with the same hash; {@code current} is null if it has none. */
    synchronized void invalidate(List<String> parameters, Account current) {
        Entry entry = entries.get(parameters);
        if (entry != null && (current == null || !current.hasHashOf(entry.account()))) {
            remove(parameters);
        }
    }

    private void remove(List<String> parameters) {
        Optional.ofNullable(entries.remove(parameters)).ifPresent(old -> bytes -= old.bytes());
    }

    /** When a connection ends that is admitted now without the database, in broker time. */
    long deadlineMillis() {
        return BrokerTime.millis() + TimeUnit.NANOSECONDS.toMillis(ttlNanos);
    }

    synchronized void put(List<String> parameters, PasswordDigest password, Account account) {
        remove(parameters);
        long size = ENTRY_BYTES + account.bytes() + 2L * parameters.toString().length();
        entries.put(parameters, new Entry(account, password, System.nanoTime(), size));
        bytes += size;
        for (Iterator<Entry> oldest = entries.values().iterator(); oldest.hasNext(); ) {
            Entry next = oldest.next();
            if (isFresh(next)) {
                if (bytes <= MAX_BYTES) {
                    return;
                }
                onEvicted.run();
            }
            bytes -= next.bytes();
            oldest.remove();
        }
    }
}
