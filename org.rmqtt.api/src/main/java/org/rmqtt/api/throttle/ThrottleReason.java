package org.rmqtt.api.throttle;

import java.util.Locale;

/** Why a client had to wait. Later versions may add reasons. */
public enum ThrottleReason {
    PACKET_FLOOD("it sends packets faster than its share of the event loop allows"),
    MANY_FILTERS("it sends many topic filters in SUBSCRIBE or UNSUBSCRIBE"),
    RETAINED_MATCHING("its subscriptions scan many retained messages"),
    FAN_OUT("its messages go to many subscribers"),
    HANDSHAKES("it opens many connections at once"),
    FAILED_AUTHENTICATION("its authentication keeps failing"),
    AUTHORIZATION_CHECKS("it causes many authorization checks"),
    LOG_COMMANDS("it connects, subscribes or unsubscribes very often"),
    PUBLISH_VOLUME("it publishes faster than its messages are stored or forwarded"),
    RATE_LIMIT("it exceeds a rate limit of its listener or user"),
    DELIVERY_RATE_LIMIT("its subscriptions exceed mqueue_rate_limit"),
    TENANT_RATE_LIMIT("its tenant exceeds its publish rate limit");

    private final String description;

    ThrottleReason(String description) {
        this.description = description;
    }

    /** The name in the HTTP API, the log and metrics, such as {@code packet_flood}. */
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** What the client does, as an English clause for operators. */
    public String description() {
        return description;
    }
}
