package org.rmqtt.config.sync;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.config.key.Catalog;

/** Refuses a run-time change that is valid as configuration, but after which a listener would not open. */
final class ListenerChange {
    private static final Set<String> PLAIN = Set.of("tcp", "ws");

    private ListenerChange() {}

    /** Throws an {@link IllegalArgumentException} with the reason. A new listener has no current values. */
    static void check(
            String listener, Map<String, Object> current, Map<String, ?> changes, Map<String, Object> defaults) {
        String kind = listener.split("\\.", 2)[0];
        if (current.isEmpty()
                && !(Catalog.LISTENER_KINDS.contains(kind) && listener.matches("\\w+\\.[A-Za-z][\\w-]{0,63}"))) {
            throw new IllegalArgumentException("invalid listener name: expected one of " + Catalog.LISTENER_KINDS
                    + ", a dot, and up to 64 letters, digits, - or _ that begin with a letter");
        }
        Map<String, Object> next = new HashMap<>(current);
        next.putAll(changes);
        // this also replaces the null of a removed key
        defaults.forEach(next::putIfAbsent);
        if (!isEnabled(next)) {
            return;
        }
        for (String key : PLAIN.contains(kind) ? List.of("addr") : List.of("addr", "cert")) {
            if (text(next, key).isEmpty()) {
                throw new IllegalArgumentException("missing key " + key);
            }
        }
        String address = new ValueType.Address().convert(text(next, "addr")).toString();
        int colon = address.lastIndexOf(':');
        // a listener that keeps its port still holds it, so only the host can be tried
        boolean holdsPort = isEnabled(current) && text(current, "addr").endsWith(address.substring(colon));
        int port = holdsPort ? 0 : Integer.parseInt(address.substring(colon + 1));
        try {
            tryBind(kind, new InetSocketAddress(InetAddress.getByName(address.substring(0, colon)), port));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "listener " + listener + " failed to bind " + address + ": " + e.getMessage(), e);
        }
    }

    private static String text(Map<String, Object> values, String key) {
        return Objects.toString(values.get(key), "");
    }

    private static boolean isEnabled(Map<String, Object> values) {
        return !text(values, "enable").equals("false");
    }

    private static void tryBind(String kind, InetSocketAddress address) throws IOException {
        if (kind.equals("quic")) {
            new DatagramSocket(address).close();
        } else {
            new ServerSocket(address.getPort(), 1, address.getAddress()).close();
        }
    }
}
