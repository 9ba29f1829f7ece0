package org.rmqtt.core.session;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantQuota;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.core.retain.RetainRefusal;
import org.rmqtt.core.retain.RetainedSlot;
import org.rmqtt.core.retain.RetainedUsage;
import org.rmqtt.core.topic.DirectTopics;

/** A tenant's quotas for retained messages. The topic decides which tenant a message counts for, whoever has published it. */
final class RetainedQuota {
    private RetainedQuota() {}

    /** The quota that retaining a message would exceed, or null. Deleting a message, or replacing it by a smaller one, never does. */
    static @Nullable RetainRefusal refusalOf(SessionServices services, Message message) {
        Tenant tenant = Tenant.of(DirectTopics.shown(message.topic()));
        if (tenant == null || message.payload().length == 0) {
            return null;
        }
        TenantQuota quota = services.hooks()
                .quotaOf(tenant)
                .orElseGet(() -> services.registry().usage(tenant).quota());
        RetainedUsage usage = services.retained().usage(tenant);
        RetainedSlot old = services.retained().slot(message.topic());
        if (old == null && quota.maxRetainedMessages() > 0 && usage.messages() >= quota.maxRetainedMessages()) {
            return RetainRefusal.TENANT_COUNT;
        }
        long growth = (long) Weight.of(message) - (old == null ? 0 : old.weight());
        return growth > 0 && quota.maxRetainedBytes() > 0 && usage.bytes() + growth > quota.maxRetainedBytes()
                ? RetainRefusal.TENANT_BYTES
                : null;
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
