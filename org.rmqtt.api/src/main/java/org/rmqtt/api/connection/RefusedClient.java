package org.rmqtt.api.connection;

import java.net.InetAddress;
import org.jetbrains.annotations.Nullable;

/**
 * The connections of one client that a listener has refused for the same reason. The names are what the client claims, truncated.
 *
 * @param address the client's address; the one of the PROXY header if that was read
 * @param clientId null if no CONNECT was read, or if it has none
 * @param username null if no CONNECT was read, or if it has none
 * @param reason the cause, for the operator; it may say more than the client is told
 * @param count the number of refusals
 * @param firstMillis the time of the first one, in milliseconds since the epoch
 * @param lastMillis the time of the last one
 */
public record RefusedClient(
        InetAddress address,
        @Nullable String clientId,
        @Nullable String username,
        String reason,
        long count,
        long firstMillis,
        long lastMillis) {}
