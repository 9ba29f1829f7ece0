package org.rmqtt.api.throttle;

import java.net.InetAddress;
import org.jetbrains.annotations.Nullable;

/** Tells operators which clients are slowed down. Thread-safe; a report does no I/O and takes constant time. */
@FunctionalInterface
public interface ThrottleReporter {
    /** Discards all reports. */
    ThrottleReporter NONE = (clientId, username, address, reason) -> {};

    /**
     * Records that a client had to wait once because of its own behavior. Do not report a client that only waits behind others.
     *
     * @param clientId the client id, mounted if the client has a tenant; null before CONNECT
     * @param username null if there is none, or it is unknown
     * @param address null if it is unknown
     */
    void report(
            @Nullable String clientId, @Nullable String username, @Nullable InetAddress address, ThrottleReason reason);
}
