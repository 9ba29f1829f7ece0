package org.rmqtt.bridge.mqtt;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Tells a slow connection from a dead one. Deadlines restart on progress. Socket buffers and proxies hide the progress of an upload, so the deadlines
 * also allow for the transfer time of the largest request in transit. An offset counts the bytes of {@link Output}. Thread-safe.
 */
final class ResponseTimer {
    /** More than the feed's window and the socket buffers cause, unless the server ignores PINGREQ. */
    private static final int MAX_PINGS = 4096;

    enum Verdict {
        WAIT,
        /** Send a PINGREQ. Until its response, the acknowledgement may be queued behind whatever is being received. */
        PING,
        TIMEOUT
    }

    /** A packet that gets a response, together with the QoS 0 messages before it. */
    private record Request(long endOffset, long bytes) {}

    private final LongSupplier clock;
    private final LongFunction<Duration> transferTime;

    /** The requests in transit that have no larger one behind them, so the first is the largest. */
    private final Deque<Request> largest = new ArrayDeque<>();

    private final Deque<Long> pingOffsets = new ArrayDeque<>();
    private long requestedOffset;
    private long confirmedOffset;

    /** The PINGREQ of the present wait ends at or after this offset; 0 if none was sent. */
    private long probeOffset;

    private long progressNanos;
    private long aliveNanos;

    ResponseTimer(LongSupplier clock, LongFunction<Duration> transferTime) {
        this.clock = clock;
        this.transferTime = transferTime;
        progressNanos = clock.getAsLong();
        aliveNanos = progressNanos;
    }

    synchronized void requested(long endOffset) {
        long bytes = endOffset - requestedOffset;
        requestedOffset = endOffset;
        while (!largest.isEmpty() && largest.getLast().bytes < bytes) {
            largest.removeLast();
        }
        largest.add(new Request(endOffset, bytes));
    }

    synchronized void pinged(long endOffset) {
        requested(endOffset);
        pingOffsets.add(endOffset);
        if (pingOffsets.size() > MAX_PINGS) {
            pingAnswered();
        }
    }

    synchronized void pingAnswered() {
        if (!pingOffsets.isEmpty()) {
            confirmed(pingOffsets.remove());
        }
    }

    /** The server has read everything up to an offset. */
    synchronized void confirmed(long offset) {
        confirmedOffset = Math.max(confirmedOffset, offset);
        while (!largest.isEmpty() && largest.getFirst().endOffset <= offset) {
            largest.removeFirst();
        }
    }

    synchronized long confirmedOffset() {
        return confirmedOffset;
    }

    synchronized boolean isConfirmed(long offset) {
        return offset <= confirmedOffset;
    }

    /** The socket has accepted bytes. Those of later requests do not count, because the buffer of a dead connection accepts them too. */
    synchronized void written(long offset) {
        if (!largest.isEmpty() && offset < largest.getFirst().endOffset) {
            aliveNanos = clock.getAsLong();
            progressNanos = aliveNanos;
        }
    }

    /** Bytes have arrived, perhaps only a part of a packet. */
    synchronized void received() {
        aliveNanos = clock.getAsLong();
        if (!isConfirmed(probeOffset)) {
            progressNanos = aliveNanos;
        }
    }

    /** An awaited response has arrived, or none is awaited. */
    synchronized void restart() {
        progressNanos = clock.getAsLong();
        probeOffset = 0;
    }

    synchronized Verdict check(Duration timeout) {
        long waited = clock.getAsLong() - progressNanos;
        if (probeOffset == 0 && waited >= timeout.toNanos() / 3) {
            probeOffset = requestedOffset + 1;
            return Verdict.PING;
        }
        return waited > extended(timeout) ? Verdict.TIMEOUT : Verdict.WAIT;
    }

    synchronized boolean isSilentFor(Duration timeout) {
        return clock.getAsLong() - aliveNanos > extended(timeout);
    }

    private long extended(Duration timeout) {
        return timeout.plus(transferTime.apply(largest.isEmpty() ? 0 : largest.getFirst().bytes))
                .toNanos();
    }
}
