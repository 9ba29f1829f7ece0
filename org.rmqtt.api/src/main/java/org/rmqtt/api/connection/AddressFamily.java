package org.rmqtt.api.connection;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The IP versions that a listener accepts. */
public enum AddressFamily {
    /** Whatever the socket receives: both versions on a wildcard address. */
    ANY("IPv4 and IPv6"),
    /** Only IPv4. */
    IPV4("IPv4 only"),
    /** Only IPv6. */
    IPV6("IPv6 only");

    private final String description;

    AddressFamily(String description) {
        this.description = description;
    }

    /** The family that a value of {@code address_family} names. */
    public static AddressFamily of(String value) {
        return valueOf(value.toUpperCase(Locale.ROOT));
    }

    /** The address that a listener binds for a host: its first one of this family, if it has any. Blocks. */
    public Optional<InetAddress> resolve(String host) throws UnknownHostException {
        return Stream.of(InetAddress.getAllByName(host)).filter(this::includes).findFirst();
    }

    /** Whether an address belongs to this family. */
    public boolean includes(InetAddress address) {
        return this == ANY || (this == IPV4) == (address instanceof Inet4Address);
    }

    /** Such as {@code IPv4 only}. */
    public String description() {
        return description;
    }
}
