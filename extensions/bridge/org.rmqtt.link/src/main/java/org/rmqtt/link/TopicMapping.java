package org.rmqtt.link;

import java.nio.charset.StandardCharsets;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.tenant.Tenant;

/**
 * Maps the topic names and plain filters of the dialing side (the site) to those of the accepting side (the hub), and back. A result is
 * null if there is no counterpart, or it would be too long. The link's own topics have no prefix, and are not for this class.
 *
 * <pre>
 * site      sensors/1
 * local     plants/7/sensors/1                what the hub's clients, access rules and {@link LinkStage}s see
 * mounted   $tenant/acme/plants/7/sensors/1   what the hub's routes and retained messages have
 * </pre>
 *
 * @param prefix empty, or ends with a slash
 */
record TopicMapping(@Nullable Tenant tenant, String prefix) {

    /** That of the dialing side itself. */
    static final TopicMapping IDENTITY = new TopicMapping(null, "");

    @Nullable
    String siteToLocal(String topic) {
        if (prefix.isEmpty()) {
            return topic;
        }
        String local = prefix + topic;
        return local.length() <= Topics.MAX_BYTES / 3
                        || local.getBytes(StandardCharsets.UTF_8).length <= Topics.MAX_BYTES
                ? local
                : null;
    }

    /** A filter with a wildcard within the prefix has no counterpart: intersect it with the mapped topics of the grant first. */
    @Nullable
    String localToSite(String topic) {
        return topic.length() > prefix.length() && topic.startsWith(prefix) ? topic.substring(prefix.length()) : null;
    }

    @Nullable
    String siteToMounted(String topic) {
        String local = siteToLocal(topic);
        return local == null || tenant == null ? local : tenant.mount(local);
    }

    @Nullable
    String mountedToSite(String topic) {
        String local = tenant == null ? topic : tenant.local(topic);
        return local == null ? null : localToSite(local);
    }

    /** Maps the topic and the Response Topic. */
    @Nullable
    Message siteToLocal(Message message) {
        if (prefix.isEmpty()) {
            return message;
        }
        String response = message.properties().responseTopic();
        String mapped = response == null ? null : siteToLocal(response);
        return response != null && mapped == null ? null : replace(message, siteToLocal(message.topic()), mapped);
    }

    /** A Response Topic outside the prefix stays. */
    @Nullable
    Message localToSite(Message message) {
        if (prefix.isEmpty()) {
            return message;
        }
        String response = message.properties().responseTopic();
        return replace(message, localToSite(message.topic()), response == null ? null : localToSite(response));
    }

    /** A message of the hub's store as the site gets it. */
    @Nullable
    Message mountedToSite(Message message) {
        Message local = tenant == null ? message : tenant.local(message);
        return local == null ? null : localToSite(local);
    }

    private static @Nullable Message replace(Message message, @Nullable String topic, @Nullable String responseTopic) {
        if (topic == null) {
            return null;
        }
        Message moved = message.withTopic(topic);
        MessageProperties old = message.properties();
        return responseTopic == null
                ? moved
                : moved.withProperties(new MessageProperties(
                        old.payloadIsUtf8(),
                        old.expirySeconds(),
                        old.contentType(),
                        responseTopic,
                        old.correlationData(),
                        old.userProperties()));
    }
}
