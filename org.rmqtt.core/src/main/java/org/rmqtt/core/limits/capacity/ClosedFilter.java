package org.rmqtt.core.limits.capacity;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.state.InnerIds;
import org.rmqtt.state.Subscription;

/**
 * How a node of a broadcast cluster announces a filter of a full queue: as another filter, which matches no message. The peer's queue subscribes
 * to it like to any other, and that has no effect in an earlier release.
 */
public final class ClosedFilter {
    /** With two levels, so that the result is never read as the note of a rewritten filter. */
    private static final String PREFIX = Subscription.FULL + "/filter/";

    private ClosedFilter() {}

    /** What is announced for a filter. */
    public static String encode(String filter) {
        return PREFIX + filter;
    }

    /** The filter that a subscription closes; null for an ordinary one. */
    public static @Nullable String decode(String clientId, Subscription subscription) {
        return subscription.matched().startsWith(PREFIX) && InnerIds.peerOfLink(clientId) >= 0
                ? subscription.matched().substring(PREFIX.length())
                : null;
    }
}
