package org.rmqtt.web.hook;

import java.util.LinkedHashMap;
import java.util.OptionalInt;
import java.util.SequencedMap;

/** The packet identifiers of the latest messages by their numbers, because a queue does not store them. Thread-safe. */
final class PacketIds {
    private static final int CAPACITY = 32_768;

    private final SequencedMap<Long, Integer> ids = new LinkedHashMap<>();

    synchronized void put(long number, int packetId) {
        ids.put(number, packetId);
        if (ids.size() > CAPACITY) {
            ids.pollFirstEntry();
        }
    }

    synchronized OptionalInt get(long number) {
        Integer id = ids.get(number);
        return id == null ? OptionalInt.empty() : OptionalInt.of(id);
    }
}
