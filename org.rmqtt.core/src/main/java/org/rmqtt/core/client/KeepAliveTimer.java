package org.rmqtt.core.client;

import java.util.concurrent.TimeUnit;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.metrics.Counter;

/** Disconnects a client that has been silent for longer than its Keep Alive allows. Confined to the session's loop. */
final class KeepAliveTimer {
    /** Below this, the loop's tick of one second is too coarse, so the connection schedules its own checks. */
    private static final long SHORT_TIMEOUT_NANOS = 15_000_000_000L;

    private static final long MIN_INTERVAL_NANOS = 100_000_000;

    private final ClientConnection client;

    /** 0 if the client may be silent for ever. */
    private final long timeoutNanos;

    /** When the broker last began to read: the time for which it had paused the connection does not count as silence. */
    private long resumedNanos;

    KeepAliveTimer(ClientConnection client, long timeoutNanos) {
        this.client = client;
        this.timeoutNanos = timeoutNanos;
        this.resumedNanos = now();
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    /** The client is connected. */
    void start() {
        if (timeoutNanos > 0 && timeoutNanos < SHORT_TIMEOUT_NANOS) {
            watch();
        }
    }

    /** The broker reads the connection again. */
    void onResumed() {
        resumedNanos = now();
    }

    /** Returns whether the client is late. If so, it is disconnected after the loop's next read, unless that brings a packet. */
    boolean check(long nowNanos) {
        boolean isLate = isLate(nowNanos);
        if (isLate) {
            client.context().loop().afterInput(this::disconnectIfLate);
        }
        return isLate;
    }

    private void watch() {
        if (client.isConnected()) {
            long now = now();
            check(now);
            long left = timeoutNanos - silentNanos(now);
            client.context().loop().schedule(this::watch, Math.max(left, MIN_INTERVAL_NANOS), TimeUnit.NANOSECONDS);
        }
    }

    /** A client that is not read because of the broker is not late; one that does not read itself may be. */
    private boolean isLate(long nowNanos) {
        return timeoutNanos > 0 && !client.wasSilenced(timeoutNanos, nowNanos) && silentNanos(nowNanos) > timeoutNanos;
    }

    private long silentNanos(long nowNanos) {
        return Math.min(nowNanos - client.connection().lastReadNanos(), nowNanos - resumedNanos);
    }

    /** If the whole process was paused, the packets that arrived meanwhile have been read by now. */
    private void disconnectIfLate() {
        if (client.isConnected() && isLate(now())) {
            client.context().counters().add(Counter.KEEP_ALIVE_TIMEOUT);
            client.disconnects()
                    .disconnect(ReasonCode.KEEP_ALIVE_TIMEOUT, "Keep Alive timeout: no packet received in time");
        }
    }

    private long now() {
        return client.context().env().nanoTime();
    }
}
