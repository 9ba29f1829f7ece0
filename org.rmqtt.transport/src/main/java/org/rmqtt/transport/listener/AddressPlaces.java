package org.rmqtt.transport.listener;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.rmqtt.api.security.Network;

/** The connections of one listener by the host that they come from, and those that wait for a place. Thread-safe. */
final class AddressPlaces {
    /** Connections of one host that may wait; further ones are refused. */
    static final int MAX_WAITING = 16;

    private final Map<Network, Host> hosts = new HashMap<>();

    enum Answer {
        PLACED,
        WAITS,
        REFUSED
    }

    private static final class Host {
        private final Deque<Runnable> waiting = new ArrayDeque<>(0);
        private int placed;
    }

    /** Asks for a place; who waits is run when it has one, on any thread. */
    synchronized Answer enter(Network address, int limit, Runnable connection) {
        Host host = hosts.computeIfAbsent(address, any -> new Host());
        if (host.placed < limit) {
            host.placed++;
            return Answer.PLACED;
        }
        if (host.waiting.size() == MAX_WAITING) {
            return Answer.REFUSED;
        }
        host.waiting.add(connection);
        return Answer.WAITS;
    }

    /** A connection that was not refused has ended. */
    synchronized void leave(Network address, Runnable connection) {
        Host host = hosts.get(address);
        if (host.waiting.remove(connection)) {
            return;
        }
        if (!host.waiting.isEmpty()) {
            host.waiting.remove().run();
        } else if (--host.placed == 0) {
            hosts.remove(address);
        }
    }
}
