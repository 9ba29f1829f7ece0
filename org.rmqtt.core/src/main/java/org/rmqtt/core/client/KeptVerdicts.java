package org.rmqtt.core.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.core.env.Environment;

/**
 * The verdicts of one connection that still hold. The last one costs no table; the others take from the room of the node, and the
 * oldest make way. Confined to the connection's loop.
 */
final class KeptVerdicts {
    static final int MAX_ENTRIES = 4096;
    private static final int BYTES_OF_ONE = 200;

    private final Room room;
    private Entry last;
    private Map<Authorization.Request, Entry> others;

    /**
     * What all connections share.
     *
     * @param bytes what is left
     * @param onDisplaced counts a verdict that is not kept for as long as it holds
     */
    record Room(Environment env, Semaphore bytes, Runnable onDisplaced) {}

    private record Entry(Authorization.Request request, Permission permission, long sinceNanos, long holdsNanos) {
        boolean holds(Environment env) {
            return holdsNanos == Long.MAX_VALUE || env.nanoTime() - sinceNanos < holdsNanos;
        }

        int bytes() {
            return BYTES_OF_ONE + 2 * request.topic().length();
        }
    }

    KeptVerdicts(Room room) {
        this.room = room;
    }

    /** What was said to a request, or null. */
    Permission get(Authorizer.Action action, String topic, QoS qos, boolean retain) {
        Entry found = last;
        if (found == null || !found.request.is(action, topic, qos, retain)) {
            found = others == null ? null : others.get(new Authorization.Request(action, topic, qos, retain));
        }
        return found != null && found.holds(room.env()) ? found.permission : null;
    }

    void put(Authorization.Request request, Permission permission, long holdsMillis) {
        Entry before = last;
        last = new Entry(request, permission, room.env().nanoTime(), TimeUnit.MILLISECONDS.toNanos(holdsMillis));
        if (others != null) {
            release(others.remove(request));
        }
        if (before != null && !before.request.equals(request) && before.holds(room.env())) {
            putAside(before);
        }
    }

    private void putAside(Entry entry) {
        others = others == null ? new LinkedHashMap<>(4) : others;
        while (others.size() >= MAX_ENTRIES || !room.bytes.tryAcquire(entry.bytes())) {
            room.onDisplaced.run();
            if (others.isEmpty()) {
                return;
            }
            release(others.remove(others.keySet().iterator().next()));
        }
        others.put(entry.request, entry);
    }

    private void release(Entry entry) {
        if (entry != null) {
            room.bytes.release(entry.bytes());
        }
    }

    void clear() {
        if (others != null) {
            others.values().forEach(this::release);
        }
        others = null;
        last = null;
    }
}
