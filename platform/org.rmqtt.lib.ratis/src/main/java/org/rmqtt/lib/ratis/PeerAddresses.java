package org.rmqtt.lib.ratis;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Maps the addresses that a Raft configuration records to the peers' current addresses. Ratis ignores a configuration change that only
 * changes an address, and could not commit one after a majority has moved. Thread-safe.
 */
public final class PeerAddresses implements AutoCloseable {
    static final String SYMBOLIC = ".peer.invalid:1";
    static final Set<Runnable> WATCHERS = ConcurrentHashMap.newKeySet();

    /** Static, because Ratis offers no way to set the resolver of its channels. */
    private static final Map<PeerAddresses, Map<String, String>> PUBLISHED = new ConcurrentHashMap<>();

    /** An empty mapping. */
    public PeerAddresses() {}

    /** An address to record for a peer that has no fixed one; the name must be a valid host name. */
    public static String symbolic(String name) {
        return name + SYMBOLIC;
    }

    /** The current {@code host:port} for a recorded address; that address itself if it is not mapped. */
    public static String current(String recorded) {
        return PUBLISHED.values().stream()
                .map(addresses -> addresses.get(recorded))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(recorded);
    }

    /** Replaces the mapping. Channels to peers that have moved reconnect. */
    public void publish(Map<String, String> currentByRecorded) {
        if (!currentByRecorded.equals(PUBLISHED.put(this, Map.copyOf(currentByRecorded)))) {
            WATCHERS.forEach(Runnable::run);
        }
    }

    @Override
    public void close() {
        PUBLISHED.remove(this);
    }
}
