package org.rmqtt.auth.http;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.rmqtt.api.overload.ClientSource;

/**
 * Spares a service that does not answer, and its clients the wait. One client may cause timeouts and gateway errors by itself, so an
 * open breaker stops only the clients whose requests have failed, unless there is evidence of an outage. Thread-safe.
 */
final class CircuitBreaker {
    private static final int MAX_REMEMBERED = 4096;

    private final int limit;
    private final long pauseNanos;

    // hash codes of those whose requests have failed since the last response
    private final Set<Integer> clients = new LinkedHashSet<>();
    private final Set<Integer> users = new LinkedHashSet<>();
    private final Set<Integer> addresses = new LinkedHashSet<>();

    private boolean isUnreachable;
    private int failures;
    private long sinceNanos;

    /** Opens after so many failures in a row; never for 0. */
    CircuitBreaker(int limit, Duration pause) {
        this.limit = limit;
        this.pauseNanos = pause.toNanos();
    }

    /** Whether a request may be sent; while it is open, one after each pause. */
    synchronized boolean admits(ClientSource client, long nowNanos) {
        if (limit == 0 || failures < limit || !(isOutage() || clients.contains(client.hashCode()))) {
            return true;
        }
        if (nowNanos - sinceNanos < pauseNanos) {
            return false;
        }
        sinceNanos = nowNanos;
        return true;
    }

    /** Whether no connection can be established, or requests fail for many users at many addresses. */
    synchronized boolean isOutage() {
        return isUnreachable || (limit > 0 && Math.min(users.size(), addresses.size()) >= limit);
    }

    synchronized void answered() {
        failures = 0;
        isUnreachable = false;
        clients.clear();
        users.clear();
        addresses.clear();
    }

    /** A request has failed before the service could see it. */
    synchronized void failedToConnect(ClientSource client, long nowNanos) {
        failed(client, nowNanos);
        isUnreachable = true;
    }

    synchronized void failed(ClientSource client, long nowNanos) {
        isUnreachable = false;
        remember(clients, client);
        remember(users, client.user().isEmpty() ? client.clientId() : client.user());
        remember(addresses, client.address());
        if (failures < limit) {
            failures++;
            sinceNanos = nowNanos;
        }
    }

    private static void remember(Set<Integer> hashCodes, Object value) {
        if (hashCodes.add(value.hashCode()) && hashCodes.size() > MAX_REMEMBERED) {
            hashCodes.remove(hashCodes.iterator().next());
        }
    }
}
