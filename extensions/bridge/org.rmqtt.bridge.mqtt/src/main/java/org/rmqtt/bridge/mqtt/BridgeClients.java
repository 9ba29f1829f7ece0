package org.rmqtt.bridge.mqtt;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.bridge.Trail;

/** Recognizes the egress bridges of other brokers among the clients of this node. A host is an address with a colon. Thread-safe. */
final class BridgeClients {
    private static final String MARKER = ":egress:";

    /** A bridge on a further host is recognized by its first message instead. */
    private static final int MAX_HOSTS = 1024;

    private static final Set<String> HOSTS = ConcurrentHashMap.newKeySet();

    private BridgeClients() {}

    static void connected(String clientId, String address) {
        if (clientId.contains(MARKER) && HOSTS.size() < MAX_HOSTS) {
            HOSTS.add(address.substring(0, address.lastIndexOf(':') + 1));
        }
    }

    static boolean hasConnectedFrom(String host) {
        return HOSTS.contains(host);
    }

    /** Whether a bridge on a host has published a message. That host may have several brokers, or be a proxy. */
    static boolean hasPublished(Message message, String host) {
        Origin from = message.origin();
        return from.kind() != Origin.Kind.BRIDGE
                && from.remoteAddress() != null
                && from.remoteAddress().startsWith(host)
                && ((from.clientId() != null && from.clientId().contains(MARKER)) || Trail.isMarked(message));
    }
}
