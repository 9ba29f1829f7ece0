package org.rmqtt.bridge.mqtt;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Finds the QoS 1 messages that an MQTT 3 server has discarded: those still unacknowledged for {@code timeout} after a later one was acknowledged.
 * Once the server has discarded one on this connection, a second suffices, which doubles with each retry of a message. The in-flight window
 * bounds it. Not thread-safe.
 */
final class DropDetector {
    private static final long SHORT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long timeoutNanos;
    private final Set<Flight> inOrder = new LinkedHashSet<>();

    /** When each message was overtaken. */
    private final Map<Flight, Long> overtaken = new LinkedHashMap<>();

    private boolean hasDiscarded;

    DropDetector(Duration timeout) {
        timeoutNanos = timeout.toNanos();
    }

    void sent(Flight flight) {
        inOrder.add(flight);
    }

    void acknowledged(Flight flight, long now) {
        if (inOrder.remove(flight)) {
            // the acknowledgement may be that of the first transmission
            overtake(flight.firstOffset, now);
        } else {
            overtaken.remove(flight);
        }
    }

    /** The server has answered the packet that ends at an offset. A PINGRESP thus reveals the last discarded messages of a backlog. */
    void confirmed(long offset, long now) {
        if (hasDiscarded) {
            overtake(offset, now);
        }
    }

    private void overtake(long offset, long now) {
        for (Iterator<Flight> oldest = inOrder.iterator(); oldest.hasNext(); ) {
            Flight other = oldest.next();
            if (other.lastOffset > offset) {
                return;
            }
            oldest.remove();
            overtaken.put(other, now);
        }
    }

    List<Flight> takeDropped(long now) {
        List<Flight> dropped = overtaken.entrySet().stream()
                .filter(entry -> now - entry.getValue() >= waitNanos(entry.getKey()))
                .map(Map.Entry::getKey)
                .toList();
        dropped.forEach(overtaken::remove);
        hasDiscarded |= !dropped.isEmpty();
        return dropped;
    }

    private long waitNanos(Flight flight) {
        return hasDiscarded ? Math.min(timeoutNanos, SHORT_WAIT_NANOS << flight.drops) : timeoutNanos;
    }
}
