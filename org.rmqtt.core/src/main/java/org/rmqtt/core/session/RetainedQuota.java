package org.rmqtt.core.session;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.topic.DirectTopics;

/** A tenant's {@code max_retained_messages}. The topic decides which tenant a message counts for, whoever has published it. */
final class RetainedQuota {
    private RetainedQuota() {}

    /** Whether retaining a message would exceed the quota. Replacing or deleting a retained message never does. */
    static boolean isExceededBy(SessionServices services, Message message) {
        Tenant tenant = Tenant.of(DirectTopics.shown(message).topic());
        if (tenant == null || message.payload().length == 0) {
            return false;
        }
        RetainedMessages retained = services.retained();
        int max = services.hooks()
                .quotaOf(tenant)
                .orElseGet(() -> services.registry().usage(tenant).quota())
                .maxRetainedMessages();
        return max > 0 && retained.count(tenant) >= max && retained.kept(message.topic()) == null;
    }

    /** The message without RETAIN, so that other nodes do not retain it either. */
    static Message notRetained(Message message) {
        return new Message(
                message.topic(),
                message.payload(),
                message.qos(),
                false,
                message.properties(),
                message.origin(),
                message.createdMillis(),
                message.number());
    }
}
