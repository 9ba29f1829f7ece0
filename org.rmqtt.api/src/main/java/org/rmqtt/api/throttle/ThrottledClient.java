package org.rmqtt.api.throttle;

import java.net.InetAddress;
import org.jetbrains.annotations.Nullable;

/**
 * A client that a node has slowed down recently, for one reason. It may have disconnected since.
 *
 * @param clientId at most 256 characters of it; null for the connections of an address that have no client id yet, or a new one each time
 * @param username at most 128 characters of it; null if there is none, or there were several
 * @param address null if it is unknown
 * @param count how often it had to wait
 * @param score higher is worse: the count, in which the weight of a wait halves every 30 s. The score is halved again for each worse
 *     entry with the same address and reason, so that one address cannot fill the top of a list.
 * @param firstMillis when it first had to wait
 * @param lastMillis when it last had to wait
 */
public record ThrottledClient(
        @Nullable String clientId,
        @Nullable String username,
        @Nullable InetAddress address,
        ThrottleReason reason,
        long count,
        double score,
        long firstMillis,
        long lastMillis) {}
