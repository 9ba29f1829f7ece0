package org.rmqtt.core.client;

import java.util.Objects;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.topic.DelayedTopic;

/**
 * What the topic in an operator's question would have become when a real request reaches authorization. For a tenant's client, the
 * operator may give the local or the mounted form.
 *
 * @param topic local and rewritten, without a prefix such as {@code $delayed} or {@code $share}; as given if it is refused
 * @param refusal why the request would not reach authorization; null if it would
 */
public record TopicPreview(String topic, @Nullable String refusal) {
    private static final String INTERCEPTOR_FAILED = "an interceptor has failed or is being replaced";
    private static final String OTHER_TENANT = "the topic is outside the client's tenant";

    /** For a PUBLISH. Call it on a loop, because it runs interceptors. */
    public static TopicPreview ofPublish(Hooks hooks, ClientInfo client, String given) {
        Tenant tenant = Tenant.of(client.clientId());
        ConnectionPolicy policy = client.connection().policy();
        // the prefix of a delay may be inside or outside the mounted name
        String outer = Objects.requireNonNullElse(local(tenant, given), given);
        DelayedTopic delayed = TopicCheck.isDelayed(policy, outer) ? DelayedTopic.parse(outer) : null;
        String topic = delayed == null ? local(tenant, given) : local(tenant, delayed.topic());
        if (topic == null) {
            return new TopicPreview(given, OTHER_TENANT);
        }
        String refusal = TopicCheck.refusal(policy, delayed == null ? topic : "$delayed/0/" + topic);
        if (refusal != null) {
            return new TopicPreview(given, refusal);
        }
        String rewritten = hooks.topicOf(Tenant.localView(client), topic);
        if (rewritten == null) {
            return new TopicPreview(given, INTERCEPTOR_FAILED);
        }
        return tenant != null && tenant.mount(rewritten) == null
                ? new TopicPreview(given, TenantBoundary.TOO_LONG)
                : new TopicPreview(rewritten, null);
    }

    /** For one filter of a SUBSCRIBE. Call it on a loop. */
    static TopicPreview ofSubscribe(Hooks hooks, ClientInfo client, String given) {
        Tenant tenant = Tenant.of(client.clientId());
        ConnectionPolicy policy = client.connection().policy();
        TopicFilter asked = TopicCheck.parseFilter(policy, given).orElse(null);
        if (asked != null && tenant != null && Tenant.isMounted(asked.filter())) {
            asked = tenant.local(asked);
            if (asked == null) {
                return new TopicPreview(given, OTHER_TENANT);
            }
        }
        String rewritten = asked == null ? given : hooks.rewriteFilter(Tenant.localView(client), asked.text());
        if (rewritten == null) {
            return new TopicPreview(given, INTERCEPTOR_FAILED);
        }
        return TopicCheck.parseFilter(policy, rewritten)
                .filter(filter -> TenantBoundary.mount(tenant, filter) != null)
                .map(filter -> new TopicPreview(filter.filter(), TopicCheck.refusal(policy, filter)))
                .orElseGet(() -> new TopicPreview(given, "the topic filter is invalid"));
    }

    /** Null for a topic of another tenant. */
    private static @Nullable String local(@Nullable Tenant tenant, String topic) {
        return tenant != null && Tenant.isMounted(topic) ? tenant.local(topic) : topic;
    }
}
