package org.rmqtt.bridge.mqtt;

import java.util.concurrent.TimeUnit;

/**
 * Limits the messages in flight on one connection. The window grows with the responses. It also grows with each second, because only a later message
 * reveals that a full window was discarded. A throttled message shrinks it to the messages that are still in flight. Not thread-safe.
 */
final class SendWindow {
    /** The size on a new connection, so that a server with a rate limit does not discard a whole backlog. */
    private static final int INITIAL_SIZE = 100;

    /** After throttling, it grows by one per this many responses. A server at its limit throttles that share of the messages. */
    private static final int RESPONSES_PER_STEP = 8;

    private final long connectedNanos;

    /** The size, without the initial one and the growth by time. */
    private double size;

    private boolean wasThrottled;
    private int inFlight;

    SendWindow(long now) {
        connectedNanos = now;
    }

    boolean wasThrottled() {
        return wasThrottled;
    }

    /** @param startsAtOne whether the next message has been in flight on several lost connections */
    boolean hasRoom(boolean startsAtOne, long now) {
        int initial = wasThrottled ? 0 : startsAtOne ? 1 : INITIAL_SIZE;
        return inFlight + 1 <= initial + size + seconds(now);
    }

    private long seconds(long now) {
        return TimeUnit.NANOSECONDS.toSeconds(now - connectedNanos);
    }

    void sent() {
        inFlight++;
    }

    void answered() {
        inFlight--;
        size += wasThrottled ? 1.0 / RESPONSES_PER_STEP : 1;
    }

    void throttled(long now) {
        inFlight--;
        size = (double) inFlight - seconds(now);
        wasThrottled = true;
    }
}
