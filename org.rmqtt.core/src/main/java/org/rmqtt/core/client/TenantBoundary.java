package org.rmqtt.core.client;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.packet.Will;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.session.LoopContext;

/** What applies to topics that clients send, after authorization and before routing. No plug-in is involved. */
final class TenantBoundary {
    /** For a request that {@linkplain #isClosedTo is closed to} its client. */
    static final Permission CLOSED =
            Permission.of(false, "only a superuser without a tenant may use topics below " + Tenant.ROOT, false, true);

    static final String TOO_LONG = "the topic or Response Topic is too long for a tenant";

    private TenantBoundary() {}

    /** Whether a client without a tenant reaches for a tenant's topics, which no access rule can allow. */
    static boolean isClosedTo(ClientInfo client, String topic) {
        return Tenant.isMounted(topic) && !client.superuser() && !Tenant.isMounted(client.clientId());
    }

    /** A filter as the routing table has it; null if it is too long. The tenant may be null. */
    static TopicFilter mount(Tenant tenant, TopicFilter filter) {
        return tenant == null ? filter : tenant.mount(filter);
    }

    /** A will as it is stored, for its local topic; null if a topic is too long. */
    static Will mount(LoopContext context, TenantDecision.Member member, Will will) {
        String topic = member.tenant().mount(will.topic());
        MessageProperties properties = member.tenant().mount(will.properties());
        if (topic == null || properties == null) {
            return null;
        }
        boolean retain = will.retain() && mayRetain(context, member, topic, will.payload());
        return new Will(topic, will.payload(), will.qos(), retain, will.delaySeconds(), properties);
    }

    /** A mounted message, without RETAIN if its tenant has reached the quota. */
    static Message withinQuota(LoopContext context, TenantDecision.Member member, Message message) {
        return !message.retain() || mayRetain(context, member, message.topic(), message.payload())
                ? message
                : new Message(
                        message.topic(),
                        message.payload(),
                        message.qos(),
                        false,
                        message.properties(),
                        message.origin(),
                        message.createdMillis(),
                        message.number());
    }

    private static boolean mayRetain(LoopContext context, TenantDecision.Member member, String topic, byte[] payload) {
        RetainedMessages retained = context.services().retained();
        int max = member.quota().maxRetainedMessages();
        if (max == 0 || payload.length == 0 || retained.count(member.tenant()) < max || retained.kept(topic) != null) {
            return true;
        }
        context.counters().add(Counter.RETAINED_REFUSED);
        return false;
    }
}
