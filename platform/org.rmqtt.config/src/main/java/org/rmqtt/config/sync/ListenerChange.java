package org.rmqtt.config.sync;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet4Address;
import java.net.Inet6Address;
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
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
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

    private static void tryBind(String kind, String family, String host, int port) throws IOException {
        boolean isIpv4 = family.equals("ipv4");
        InetAddress address = Stream.of(InetAddress.getAllByName(host))
                .filter(each ->
                        isIpv4 ? each instanceof Inet4Address : !family.equals("ipv6") || each instanceof Inet6Address)
                .findFirst()
                .orElseThrow(() -> new IOException("it does not match address_family = " + family));
        if (family.equals("ipv6") && address.isAnyLocalAddress()) {
            // the JDK has no IPv6-only socket, and a dual-stack one would collide with an IPv4 listener
            address = InetAddress.getAllByName("::1")[0];
        }
        try (NetworkChannel socket = open(kind, isIpv4)) {
            socket.bind(new InetSocketAddress(address, port));
        }
    }

    private static NetworkChannel open(String kind, boolean isIpv4) throws IOException {
        if (kind.equals("quic")) {
            return isIpv4 ? DatagramChannel.open(StandardProtocolFamily.INET) : DatagramChannel.open();
        }
        return isIpv4 ? ServerSocketChannel.open(StandardProtocolFamily.INET) : ServerSocketChannel.open();
    }

    /** The listener replaces a stale socket, but no other file. */
    private static void tryBind(Path file) throws IOException {
        UnixDomainSocketAddress address = UnixDomainSocketAddress.of(file);
        try (SocketChannel socket = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            if (!Files.exists(file, NOFOLLOW_LINKS)) {
                socket.bind(address);
                Files.delete(file);
                return;
            }
            if (!Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS)
                    .isOther()) {
                throw new IOException("the file exists and is not a socket");
            }
            socket.configureBlocking(false);
            socket.connect(address);
        } catch (ConnectException stale) {
            return;
        }
        throw new IOException("Address already in use");
    }
}
