package org.rmqtt.transport.listener;

import java.net.Inet4Address;
import java.net.InetAddress;

/** The IP versions that a listener accepts. */
enum AddressFamily {
    /** Whatever the socket receives: both versions on a wildcard address. */
    ANY("IPv4 and IPv6"),
    IPV4("IPv4 only"),
    IPV6("IPv6 only");

    private final String description;

    AddressFamily(String description) {
        this.description = description;
    }

    boolean includes(InetAddress address) {
        return this == ANY || (this == IPV4) == (address instanceof Inet4Address);
    }

    String description() {
        return description;
    }
}
