package org.rmqtt.transport.listener;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.connection.ConnectionGate;
import org.rmqtt.api.connection.SessionLoops;

/** A listener without the framework, for a program that has the broker as a library. */
public final class PlainListener implements AutoCloseable {
    private final Listener listener;

    /**
     * Begins to listen.
     *
     * @throws IllegalArgumentException if a key is unknown or its value wrong
     * @throws IllegalStateException if the address cannot be bound or the certificate not be read
     */
    public PlainListener(String name, Map<String, ?> keys, SessionLoops loops, ConnectionGate gate) {
        Set<String> unknown = new TreeSet<>(keys.keySet());
        DeclaredKey.of(ListenerConfig.class).forEach(key -> unknown.remove(key.name()));
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException("unknown listener key: " + String.join(", ", unknown));
        }
        listener = new Listener(
                ListenerSettingsParser.parse(name, keys), loops, gate, ListenerComponent.CERTIFICATE_INTERVAL, null);
        listener.open();
    }

    /** Where it listens; null on a Unix socket. */
    public InetSocketAddress address() {
        return listener.boundAddress();
    }

    @Override
    public void close() {
        listener.close();
    }
}
