package org.rmqtt.core.session;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Leaves room for a PINGRESP, which travels behind the messages in flight: Paho Python closes the connection unless it gets there within
 * its Keep Alive. If a client's window is full and it is half a Keep Alive behind, the window is not refilled above Mosquitto's during the
 * half Keep Alive before its PINGREQ is due. Confined to the session's loop.
 */
final class PingHeadroom {
    /** Mosquitto's default window. */
    static final int MIN_WINDOW = 20;

    /** With a longer Keep Alive, there is time enough. */
    static final int MAX_KEEP_ALIVE_SECONDS = 600;

    /** The last position that had been sent at each tick, for half a Keep Alive. */
    private final Deque<Long> sent = new ArrayDeque<>();

    private final AckTimers timers;

    /** The window is not refilled until the client has reached this position. */
    private long awaited;

    PingHeadroom(AckTimers timers) {
        this.timers = timers;
    }

    boolean blocksRefill() {
        return timers.highestAcknowledged() < awaited;
    }

    /** Once a second. */
    void tick(int keepAliveSeconds, int secondsSincePing, boolean isWindowFull) {
        int half = (keepAliveSeconds + 1) / 2;
        sent.add(timers.lastPosition());
        long halfAgo = sent.size() > half ? sent.remove() : 0;
        // a PINGREQ may be a little late, and most clients send none while they are busy
        boolean isPingDue = secondsSincePing >= half && secondsSincePing <= keepAliveSeconds + keepAliveSeconds / 10;
        awaited = isPingDue && (isWindowFull || blocksRefill()) ? halfAgo : 0;
    }
}
