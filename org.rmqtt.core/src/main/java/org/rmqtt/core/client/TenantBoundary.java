package org.rmqtt.core.client;

import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.packet.Will;
import org.rmqtt.api.tenant.Tenant;

/** Mounts the filters and wills of a tenant's clients, after authorization. No plug-in is involved. */
final class TenantBoundary {
    static final String TOO_LONG = "the topic or Response Topic is too long for a tenant";

    private TenantBoundary() {}

    /** A filter as the routing table has it; null if it is too long. The tenant may be null. */
    static TopicFilter mount(Tenant tenant, TopicFilter filter) {
        return tenant == null ? filter : tenant.mount(filter);
    }

    /** A will as it is stored, for its local topic; null if a topic is too long. */
    static Will mount(Tenant tenant, Will will) {
        String topic = tenant.mount(will.topic());
        MessageProperties properties = tenant.mount(will.properties());
        return topic == null || properties == null
                ? null
                : new Will(topic, will.payload(), will.qos(), will.retain(), will.delaySeconds(), properties);
    }
}
