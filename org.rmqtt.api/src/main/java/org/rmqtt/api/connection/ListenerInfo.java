package org.rmqtt.api.connection;

import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/** What is known of one listener: a service of the transport for banners, consoles and metrics. Thread-safe. */
@ProviderType
public interface ListenerInfo {
    /** The name, such as {@code tcp.external}. */
    String name();

    /** The kind: {@code tcp}, {@code tls}, {@code ws} or {@code wss}. */
    String kind();

    /** The address that is bound now, or null if the listener is switched off, could not bind, or is on a Unix socket. */
    InetSocketAddress boundAddress();

    /** Where it listens now: {@code host:port} or {@code unix:/path}. Empty while it is closed. */
    default String address() {
        InetSocketAddress bound = boundAddress();
        return bound == null ? "" : bound.getHostString() + ":" + bound.getPort();
    }

    /** The {@link #address}, followed by the IP versions that it accepts if it is a wildcard address. */
    default String addressDescription() {
        return address();
    }

    /** Why it is closed although it should be open, or an empty string. */
    String trouble();

    /** How many connections there are now, those that have not sent CONNECT included. */
    long connections();

    /** How many connections were accepted since the listener was started. */
    long accepted();

    /** How many were closed at once because a limit was reached. */
    long refused();

    /** How many connections were refused for any reason, from a limit or a failed TLS handshake to a wrong password. */
    default long refusedTotal() {
        return refused();
    }

    /** The clients that were refused recently. The list is bounded. */
    default List<RefusedClient> refusedClients() {
        return List.of();
    }

    /** How many refusals were evicted from {@link #refusedClients()} because it was full. */
    default long evictedRefusals() {
        return 0;
    }

    /** Whether it lets clients in that have neither credentials nor a certificate. */
    default boolean admitsAnybody() {
        return false;
    }

    /** When the validity of the certificate that ends at {@link #certificateEnd} began; empty if that is unknown. */
    default Optional<Instant> certificateStart() {
        return Optional.empty();
    }

    /** When the first certificate of the chain in use ends; empty without TLS. */
    default Optional<Instant> certificateEnd() {
        return Optional.empty();
    }
}
