package org.rmqtt.transport.listener;

import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.regex.Pattern;
import org.rmqtt.api.connection.AddressFamily;

/** Where a listener listens. Immutable. */
sealed interface BindAddress {
    /** The address in the form of {@code addr}. */
    String text();

    /** The text, and for a wildcard address the IP versions that it accepts. */
    default String description() {
        return text();
    }

    /** Whether a socket on this address may have to close before the other address can be bound. */
    boolean conflictsWith(BindAddress other);

    /** A TCP or UDP port; port 0 for any free one. */
    record Ip(InetSocketAddress address, AddressFamily family) implements BindAddress {
        private static final Pattern ZEROS = Pattern.compile("\\b0(:0)+\\b");

        /** The address that a socket got for this one. A host without IPv6 has IPv4 sockets only. */
        Ip boundAs(InetSocketAddress bound) {
            return new Ip(bound, bound.getAddress() instanceof Inet4Address ? AddressFamily.IPV4 : family);
        }

        boolean isWildcard() {
            return address.getAddress().isAnyLocalAddress();
        }

        /** A dual-stack socket that is bound to 0.0.0.0 reports the IPv6 wildcard. IPv6 addresses are written as in RFC 5952. */
        @Override
        public String text() {
            String host = isWildcard() && family != AddressFamily.IPV6
                    ? "0.0.0.0"
                    : address.getAddress().getHostAddress();
            String compact = ZEROS.matcher(host)
                    .results()
                    .max(Comparator.comparingInt(zeros -> zeros.group().length()))
                    .map(zeros -> (host.substring(0, zeros.start()) + "::" + host.substring(zeros.end()))
                            .replaceFirst(":{3,}", "::"))
                    .orElse(host);
            return (host.contains(":") ? "[" + compact + "]" : host) + ":" + address.getPort();
        }

        @Override
        public String description() {
            return isWildcard() ? text() + " (" + family.description() + ")" : text();
        }

        @Override
        public boolean conflictsWith(BindAddress other) {
            return other instanceof Ip ip
                    && ip.address.getPort() == address.getPort()
                    && (ip.address.equals(address) || isWildcard() || ip.isWildcard());
        }
    }

    /**
     * A Unix socket.
     *
     * @param permissions such as {@code rw-rw----}; empty to leave them to the umask
     */
    record Unix(Path file, String permissions) implements BindAddress {
        @Override
        public String text() {
            return "unix:" + file;
        }

        @Override
        public boolean conflictsWith(BindAddress other) {
            return other instanceof Unix unix && unix.file.equals(file);
        }
    }
}
