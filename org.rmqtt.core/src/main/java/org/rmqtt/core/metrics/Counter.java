package org.rmqtt.core.metrics;

import org.rmqtt.api.mqtt.Origin;

/** The counters of the broker, under RMQTT's names where RMQTT has them. */
public enum Counter {
    CONNECT("client.connect"),
    CONNECTED("client.connected"),
    DISCONNECTED("client.disconnected"),
    CONNACK("client.connack"),
    HANDSHAKE_ABANDONED("client.handshaking.abandoned"),
    HANDSHAKE_TIMEOUT("client.handshaking.timeout"),
    CONNACK_ERROR("client.connack.error"),
    CONNACK_AUTH_ERROR("client.connack.auth.error"),
    CONNACK_UNAVAILABLE("client.connack.unavailable.error"),
    AUTHENTICATE("client.authenticate"),
    AUTH_ANONYMOUS("client.auth.anonymous"),
    AUTH_ANONYMOUS_ERROR("client.auth.anonymous.error"),
    /** Connections ended with their credentials. */
    AUTH_EXPIRED("client.auth.expired"),
    /** Verdicts of authorisers for which there was no room. */
    VERDICT_DISPLACED("client.auth.verdicts.displaced"),
    /** Subscriptions ended because they are not allowed any more. */
    SUBSCRIPTION_REVOKED("client.subscribe.revoked"),
    CONNECT_REFUSED_MEMORY("client.connect.refused.memory"),
    SUBSCRIBE_REFUSED_MEMORY("client.subscribe.refused.memory"),
    /** Times that a client was not read because it was over a rate. */
    THROTTLED("client.throttled"),
    SUBSCRIBE("client.subscribe"),
    UNSUBSCRIBE("client.unsubscribe"),
    SUBSCRIBE_ERROR("client.subscribe.error"),
    SUBSCRIBE_CHECK_ACL("client.subscribe.check.acl"),
    SUBSCRIBE_AUTH_ERROR("client.subscribe.auth.error"),
    PUBLISH_CHECK_ACL("client.publish.check.acl"),
    PUBLISH_AUTH_ERROR("client.publish.auth.error"),
    PUBLISH_ERROR("client.publish.error"),
    PUBLISH_DUPLICATE("client.publish.duplicate"),
    PROTOCOL_VIOLATION("client.protocol.violation"),
    KEEP_ALIVE_TIMEOUT("client.keepalive.timeout"),
    BACKPRESSURE_DISCARDED("client.backpressure.discarded"),
    BACKPRESSURE_DISCONNECTED("client.backpressure.disconnected"),
    BYTES_RECEIVED("bytes.received"),
    BYTES_SENT("bytes.sent"),
    SESSION_CREATED("session.created"),
    SESSION_RESUMED("session.resumed"),
    SESSION_SUBSCRIBED("session.subscribed"),
    SESSION_UNSUBSCRIBED("session.unsubscribed"),
    SESSION_TERMINATED("session.terminated"),
    PUBLISHED("messages.publish"),
    PUBLISHED_CUSTOM("messages.publish.custom"),
    PUBLISHED_ADMIN("messages.publish.admin"),
    PUBLISHED_LASTWILL("messages.publish.lastwill"),
    PUBLISHED_SYSTEM("messages.publish.system"),
    PUBLISHED_BRIDGE("messages.publish.bridge"),
    NOT_SUBSCRIBED("messages.nonsubscribed"),
    NOT_SUBSCRIBED_CUSTOM("messages.nonsubscribed.custom"),
    NOT_SUBSCRIBED_ADMIN("messages.nonsubscribed.admin"),
    NOT_SUBSCRIBED_LASTWILL("messages.nonsubscribed.lastwill"),
    NOT_SUBSCRIBED_SYSTEM("messages.nonsubscribed.system"),
    NOT_SUBSCRIBED_BRIDGE("messages.nonsubscribed.bridge"),
    DELIVERED("messages.delivered"),
    DELIVERED_CUSTOM("messages.delivered.custom"),
    DELIVERED_ADMIN("messages.delivered.admin"),
    DELIVERED_LASTWILL("messages.delivered.lastwill"),
    DELIVERED_SYSTEM("messages.delivered.system"),
    DELIVERED_BRIDGE("messages.delivered.bridge"),
    ACKED("messages.acked"),
    ACKED_CUSTOM("messages.acked.custom"),
    ACKED_ADMIN("messages.acked.admin"),
    ACKED_LASTWILL("messages.acked.lastwill"),
    ACKED_SYSTEM("messages.acked.system"),
    ACKED_BRIDGE("messages.acked.bridge"),
    DELIVERED_RETAINED("messages.delivered.retain"),
    ACKED_RETAINED("messages.acked.retain"),
    DROPPED_QUEUE_FULL("messages.dropped.queue.full"),
    DROPPED_MEMORY("messages.dropped.memory"),
    DROPPED_EXPIRED("messages.dropped.expired"),
    DROPPED_TOO_LARGE("messages.dropped.too.large"),
    DROPPED_SESSION_ENDED("messages.dropped.session.ended"),
    DROPPED_SESSION_EXPIRED("messages.dropped.session.expired"),
    DROPPED_STORAGE_FAILURE("messages.dropped.storage.failure"),
    DROPPED_REFUSED("messages.dropped.refused"),
    QOS0_SKIPPED("messages.qos0.skipped"),
    RETAINED_REFUSED("retained.refused"),
    RETAINED_REFUSED_MEMORY("retained.refused.memory"),
    RETAINED_REFUSED_LIMIT("retained.refused.limit"),
    RETAINED_REFUSED_TENANT("retained.refused.tenant"),
    RETAINED_REFUSED_STORAGE("retained.refused.storage"),
    TENANT_QUEUE_FULL("tenants.queued.dropped"),
    RETAINED_LOST("retained.lost"),
    DELAYED("messages.delayed"),
    DELAYED_REFUSED("messages.delayed.refused"),
    DELAYED_REFUSED_MEMORY("messages.delayed.refused.memory"),
    HANDOVER_CONGESTED("handover.congested"),
    COMMAND_BUSY("commands.busy"),
    FORWARDED("messages.forwarded"),
    DROPPED_LANE_FULL("messages.dropped.lane.full"),
    SHARED_GIVEN_UP("messages.shared.given.up"),
    PEER_BAD_ITEM("peers.bad.items"),
    SESSION_HANDED_OVER("session.handed.over"),
    SESSION_ARRIVED("session.arrived"),
    SESSION_LOST("session.lost"),
    SESSION_SALVAGED("session.salvaged"),
    HANDOVER_TIMEOUT("session.handover.timeout"),
    SUBSCRIBE_ACK_TIMEOUT("client.subscribe.ack.timeout"),
    REPEATS_FORGOTTEN("cluster.repeats.forgotten"),
    RETAINED_REPLICATED("retained.replicated"),
    RETAINED_TOO_FAR_AHEAD("retained.refused.clock"),
    STATE_MISMATCH("cluster.state.mismatch"),
    FRAME_RELAYED("cluster.frames.relayed"),
    RELAY_DROPPED("cluster.frames.relay.dropped"),
    EVENT_DROPPED("events.dropped"),
    PLUGIN_FAILURE("plugin.failures");

    private static final Counter[] ALL = values();

    private final String metricName;

    Counter(String metricName) {
        this.metricName = metricName;
    }

    /** Whether it is the sum of those behind it, one for each kind of source, and is not counted itself. */
    boolean isSum() {
        return this == PUBLISHED || this == NOT_SUBSCRIBED || this == DELIVERED || this == ACKED;
    }

    /** The counter of messages of one kind of source, which stands behind that of all. */
    public Counter of(Origin.Kind kind) {
        return ALL[ordinal() + 1 + kind.ordinal()];
    }

    /** The name under which it is shown. */
    public String metricName() {
        return metricName;
    }
}
