package org.rmqtt.config.key;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.api.connection.AddressFamily;
import org.rmqtt.api.connection.SocketFile;

/** Refuses a run-time change that is valid as configuration, but after which a listener would not open. */
public final class ListenerChange {
    private static final Set<String> PLAIN = Set.of("tcp", "ws");

    private ListenerChange() {}

    /** Throws an {@link IllegalArgumentException} with the reason. A new listener has no current values. */
    public static void check(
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
        String address =
                new ValueType.SocketAddress().convert(text(next, "addr")).toString();
        String held = isEnabled(current) ? text(current, "addr") : "";
        try {
            Optional<String> socketFile = ValueType.SocketAddress.unixPath(address);
            if (socketFile.isEmpty()) {
                int colon = address.lastIndexOf(':');
                // a listener that keeps its port still holds it, so only the host can be tried
                int port = held.endsWith(address.substring(colon)) ? 0 : Integer.parseInt(address.substring(colon + 1));
                tryBind(kind, text(next, "address_family"), address.substring(0, colon), port);
            } else if (kind.equals("quic")) {
                throw new IOException("QUIC needs UDP");
            } else if (!held.equals(address)) {
                tryBind(Path.of(socketFile.get()));
            }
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

    private static void tryBind(String kind, String addressFamily, String host, int port) throws IOException {
        AddressFamily family = addressFamily.isEmpty() ? AddressFamily.ANY : AddressFamily.of(addressFamily);
        InetAddress address = family.resolve(host)
                .orElseThrow(() -> new IOException("it does not match address_family = " + addressFamily));
        if (family == AddressFamily.IPV6 && address.isAnyLocalAddress()) {
            // the JDK has no IPv6-only socket, and a dual-stack one would collide with an IPv4 listener
            address = InetAddress.getAllByName("::1")[0];
        }
        try (NetworkChannel socket = open(kind, family == AddressFamily.IPV4)) {
            socket.bind(new InetSocketAddress(address, port));
        }
    }

    private static NetworkChannel open(String kind, boolean isIpv4) throws IOException {
        if (kind.equals("quic")) {
            return isIpv4 ? DatagramChannel.open(StandardProtocolFamily.INET) : DatagramChannel.open();
        }
        return isIpv4 ? ServerSocketChannel.open(StandardProtocolFamily.INET) : ServerSocketChannel.open();
    }

    private static void tryBind(Path file) throws IOException {
        SocketFile.checkAvailable(file);
        if (Files.exists(file)) {
            return;
        }
        try (SocketChannel socket = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.bind(UnixDomainSocketAddress.of(file));
            Files.delete(file);
        }
    }
}
