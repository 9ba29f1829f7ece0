package org.rmqtt.core.client;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Lets a link's user authenticate despite an automatic ban, which devices behind the same NAT may have caused. After a failure, the link's
 * next attempt has to wait, so that the ban still stops the guessing of a password. It has at most one entry for each grant. Thread-safe.
 */
final class BannedLinkAttempts {
    static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Map<String, Long> startedNanos = new HashMap<>();

    /** Whether the link may make an attempt now, which counts as failed until it has succeeded. */
    synchronized boolean tryAcquire(String link, long nowNanos) {
        startedNanos.values().removeIf(started -> nowNanos - started >= INTERVAL_NANOS);
        return startedNanos.putIfAbsent(link, nowNanos) == null;
    }

    synchronized void succeeded(String link) {
        startedNanos.remove(link);
    }
}
