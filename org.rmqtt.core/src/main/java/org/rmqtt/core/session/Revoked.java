package org.rmqtt.core.session;

import java.util.HashSet;
import java.util.Set;
import org.rmqtt.api.mqtt.Topics;

/** The subscriptions that a client may not have any more, for as long as messages of them may be on their way. Confined to its loop. */
final class Revoked {
    private final Set<String> filters = new HashSet<>();
    private final Set<String> allowed = new HashSet<>();

    /** Those that the routing table still has. */
    private final Set<String> routed = new HashSet<>();

    void add(String filter) {
        filters.add(filter);
        routed.add(filter);
        allowed.remove(filter);
    }

    void unsubscribed(String filter) {
        routed.remove(filter);
    }

    /** The client may have what this filter matches. */
    void allow(String filter) {
        filters.remove(filter);
        routed.remove(filter);
        allowed.add(filter);
    }

    /** The client has given a subscription up. */
    void forget(String filter) {
        allowed.remove(filter);
    }

    boolean isRouted() {
        return !routed.isEmpty();
    }

    boolean withholds(String topic) {
        return matches(filters, topic) && !matches(allowed, topic);
    }

    private static boolean matches(Set<String> some, String topic) {
        return some.contains(topic) || some.stream().anyMatch(filter -> Topics.matches(filter, topic));
    }
}
