package org.rmqtt.core.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.rmqtt.api.connection.SessionLoop;

/**
 * Processes the CONNECT packets of a connection storm in batches. The claims of a batch share fsyncs and Raft log entries, and its
 * clients' next packets share polls. Only CONNECT packets wait, so established connections are not delayed. Confined to one loop.
 */
final class ConnectBatcher {
    /** A listener with this many connections without CONNACK is in a storm. */
    static final int STORM_HANDSHAKES = 64;

    /** Silent sockets alone are no storm: a CONNECT begins a batch only if it follows the previous one this closely. */
    static final long MAX_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A batch runs in one turn, and this many take about as long as the TLS handshake steps of a turn. */
    static final int MAX_SIZE = 32;

    static final long MAX_DELAY_MILLIS = 50;

    private final SessionLoop loop;
    private final int loops;
    private final LongSupplier nanoTime;
    private List<Runnable> batch = new ArrayList<>();
    private long batchNumber;
    private long lastConnectNanos;

    ConnectBatcher(SessionLoop loop, int loops, LongSupplier nanoTime) {
        this.loop = loop;
        this.loops = loops;
        this.nanoTime = nanoTime;
        this.lastConnectNanos = nanoTime.getAsLong() - MAX_GAP_NANOS;
    }

    /**
     * Adds a CONNECT to the current batch if there is a storm. A deferred CONNECT runs after the loop has polled for input again.
     *
     * @param pendingHandshakes the connections of its listener that have no CONNACK yet
     * @return false if the caller must process it
     */
    boolean defer(int pendingHandshakes, Runnable connect) {
        assert loop.isInside();
        if (pendingHandshakes < STORM_HANDSHAKES) {
            return false;
        }
        long now = nanoTime.getAsLong();
        boolean isAlone = batch.isEmpty() && now - lastConnectNanos >= MAX_GAP_NANOS;
        lastConnectNanos = now;
        if (isAlone) {
            return false;
        }
        batch.add(connect);
        // All loops together hold at most half of the pending handshakes, so that the others can fill the batches.
        if (batch.size() >= Math.min(MAX_SIZE, pendingHandshakes / (2 * loops))) {
            release(batchNumber);
        } else if (batch.size() == 1) {
            long number = batchNumber;
            loop.schedule(() -> release(number), MAX_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }
        return true;
    }

    private void release(long number) {
        if (number == batchNumber) {
            batchNumber++;
            List<Runnable> released = batch;
            batch = new ArrayList<>();
            // one task each, so that a failure affects no other client
            released.forEach(loop::afterInput);
        }
    }
}
