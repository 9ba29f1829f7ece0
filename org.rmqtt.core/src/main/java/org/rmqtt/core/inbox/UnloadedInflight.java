package org.rmqtt.core.inbox;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The QoS 2 entries that the client may have received, but that recovery has left in the queue for lack of memory. If the queue drops one,
 * the client still needs its PUBREL. At most one in-flight window. Confined to the session's loop.
 */
final class UnloadedInflight {

    private final Map<Long, Integer> packetIdsByRecord = new LinkedHashMap<>();

    void add(long record, int packetId) {
        packetIdsByRecord.put(record, packetId);
    }

    /** PUBREC has arrived for an entry. */
    void remove(long record) {
        packetIdsByRecord.remove(record);
    }

    boolean isEmpty() {
        return packetIdsByRecord.isEmpty();
    }

    /** Removes the entries whose records are gone, and returns their packet identifiers by record. */
    Map<Long, Integer> takeDropped(RecordSet records) {
        Map<Long, Integer> dropped = new LinkedHashMap<>(packetIdsByRecord);
        dropped.keySet().removeIf(record -> records.get(record) != null);
        packetIdsByRecord.keySet().removeAll(dropped.keySet());
        return dropped;
    }
}
