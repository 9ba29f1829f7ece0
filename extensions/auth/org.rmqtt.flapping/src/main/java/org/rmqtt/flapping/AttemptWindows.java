package org.rmqtt.flapping;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;

/** The sliding windows of one dimension, by key. Thread-safe. */
final class AttemptWindows {
    static final int MAX_BYTES = 32 << 20;

    private static final int BYTES_PER_KEY = 160;
    private static final int BYTES_PER_ATTEMPT = 32;

    /** Each attempt adds one key at most, so removing two keeps up. */
    private static final int EXPIRIES_PER_ATTEMPT = 2;

    enum Verdict {
        BELOW_LIMIT,
        /** This attempt has reached the limit. The caller bans the key, and then calls {@link #reset}. */
        LIMIT_REACHED,
        /** An earlier attempt has reached the limit, and its ban is not yet in effect. */
        BAN_PENDING
    }

    private static final class Window {
        private final Deque<Long> attempts = new ArrayDeque<>(1);
        private boolean isBanPending;
    }

    /** The window that was used least recently comes first. */
    private final Map<String, Window> windows = new LinkedHashMap<>();

    private long bytes;
    private long evicted;

    synchronized Verdict count(String key, Rule rule, int maxKeys, long nowMillis) {
        Window window = windows.get(key);
        if (window == null) {
            window = new Window();
        } else if (window.isBanPending) {
            return Verdict.BAN_PENDING;
        }
        reset(key);
        long startMillis = nowMillis - rule.window().toMillis();
        while (!window.attempts.isEmpty() && window.attempts.getFirst() <= startMillis) {
            window.attempts.removeFirst();
        }
        window.attempts.addLast(nowMillis);
        window.isBanPending = window.attempts.size() >= rule.maxCount();
        windows.put(key, window);
        bytes += bytesOf(key, window);
        trim(maxKeys, startMillis);
        return window.isBanPending ? Verdict.LIMIT_REACHED : Verdict.BELOW_LIMIT;
    }

    private void trim(int maxKeys, long startMillis) {
        for (int removed = 0; removed < EXPIRIES_PER_ATTEMPT || bytes > MAX_BYTES; removed++) {
            Map.Entry<String, Window> eldest = windows.entrySet().iterator().next();
            boolean isExpired = eldest.getValue().attempts.getLast() <= startMillis;
            if (!isExpired && windows.size() <= maxKeys && bytes <= MAX_BYTES) {
                return;
            }
            evicted += isExpired ? 0 : 1;
            reset(eldest.getKey());
        }
    }

    /** Gives a key its full number of attempts again. */
    synchronized void reset(String key) {
        Window window = windows.remove(key);
        bytes -= window == null ? 0 : bytesOf(key, window);
    }

    synchronized int size() {
        return windows.size();
    }

    /** How many windows were removed before they had expired. */
    synchronized long evicted() {
        return evicted;
    }

    private static long bytesOf(String key, Window window) {
        return BYTES_PER_KEY + 2L * key.length() + (long) BYTES_PER_ATTEMPT * window.attempts.size();
    }
}
