package org.rmqtt.http.api.figures;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Keeps the broker's own sessions, such as the queues of bridges, out of the counts of clients. Thread-safe; never waits. */
final class InternalSessions {
    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Finding them takes a scan of all sessions, so a node with many sessions scans less often. */
    private static final long NANOS_PER_SESSION = TimeUnit.MILLISECONDS.toNanos(1);

    private final Supplier<CompletionStage<List<Boolean>>> scan;
    private final LongSupplier nanos;
    private volatile List<Boolean> connected = List.of();
    private volatile boolean isScanning;
    private long dueNanos;

    /** The scan says of each internal session whether it is connected. */
    InternalSessions(Supplier<CompletionStage<List<Boolean>>> scan, LongSupplier nanos) {
        this.scan = scan;
        this.nanos = nanos;
        dueNanos = nanos.getAsLong();
    }

    /** Subtracts what the last scan has found. */
    void subtractFrom(Map<String, Long> stats) {
        scanIfDue(stats.getOrDefault("sessions.count", 0L));
        List<Boolean> found = connected;
        long connections = found.stream().filter(Boolean::booleanValue).count();
        stats.computeIfPresent("sessions.count", (name, count) -> Math.max(0, count - found.size()));
        stats.computeIfPresent("connections.count", (name, count) -> Math.max(0, count - connections));
    }

    private synchronized void scanIfDue(long sessions) {
        long now = nanos.getAsLong();
        if (!isScanning && now - dueNanos >= 0) {
            dueNanos = now + Math.max(MIN_INTERVAL_NANOS, sessions * NANOS_PER_SESSION);
            CompletionStage<List<Boolean>> result = scan.get();
            isScanning = true;
            result.thenAccept(found -> connected = found).whenComplete((done, failure) -> isScanning = false);
        }
    }
}
