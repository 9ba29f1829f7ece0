package org.rmqtt.bridge.mqtt;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Finds the QoS 1 messages that an MQTT 3 server has discarded: those still unacknowledged a second after a later one. Some servers acknowledge out of
 * order, so that time doubles with each retry. The in-flight window bounds it. Not thread-safe.
 */
final class DropDetector {
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Set<Flight> inOrder = new LinkedHashSet<>();
    private final Map<Flight, Long> deadlines = new LinkedHashMap<>();

    void sent(Flight flight) {
        inOrder.add(flight);
    }

    void acknowledged(Flight flight, long now) {
        if (!inOrder.remove(flight)) {
            deadlines.remove(flight);
            return;
        }
        // the acknowledgement may be that of the first transmission
        passed(flight.firstOffset, now);
    }

    /** The server has answered the packet that ends at an offset. */
    void passed(long offset, long now) {
        for (Iterator<Flight> oldest = inOrder.iterator(); oldest.hasNext(); ) {
            Flight other = oldest.next();
            if (other.lastOffset > offset) {
                return;
            }
            oldest.remove();
            deadlines.put(other, now + (GRACE_NANOS << other.drops));
        }
    }

    /** Whether a later message has been acknowledged before an earlier one. */
    boolean hasGap() {
        return !deadlines.isEmpty();
    }

    List<Flight> takeDropped(long now) {
        List<Flight> dropped = deadlines.entrySet().stream()
                .filter(entry -> now - entry.getValue() >= 0)
                .map(Map.Entry::getKey)
                .toList();
        dropped.forEach(deadlines::remove);
        return dropped;
    }
}
