package org.rmqtt.auth.file;

import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.plugin.DeliveryInterceptor;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.ClientInfo;

/** Applies the mount points and payload limits of listeners. Access rules see mounted topics, as in Mosquitto. */
record ListenerInterceptor(Function<ClientInfo, Optional<ListenerAccess>> listeners)
        implements PublishInterceptor, FilterInterceptor, DeliveryInterceptor {

    /** Interceptors slow down every message, so they are registered only for listeners that need them. */
    static boolean isNeeded(Collection<ListenerAccess> all) {
        return all.stream().anyMatch(each -> !each.mountPoint().isEmpty() || each.maxPayloadBytes() > 0);
    }

    private String mountPoint(@Nullable ClientInfo client) {
        return client == null
                ? ""
                : listeners.apply(client).map(ListenerAccess::mountPoint).orElse("");
    }

    @Override
    public Interception onPublish(ClientInfo client, Message message) {
        long limit =
                listeners.apply(client).map(ListenerAccess::maxPayloadBytes).orElse(0L);
        if (limit > 0 && message.payload().length > limit) {
            return Interception.refuse(
                    ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, "the payload exceeds " + limit + " bytes");
        }
        // a will was mounted when its client connected
        return message.origin().kind() != Origin.Kind.CUSTOM
                        || mountPoint(client).isEmpty()
                ? Interception.PROCEED
                : mounted(client, message);
    }

    private Interception mounted(ClientInfo client, Message message) {
        try {
            return Interception.replace(message.withTopic(topicOf(client, message.topic())));
        } catch (IllegalArgumentException e) {
            return Interception.refuse(ReasonCode.TOPIC_NAME_INVALID, "the topic is too long for the mount point");
        }
    }

    @Override
    public String topicOf(@Nullable ClientInfo client, String topic) {
        return mountPoint(client).concat(topic);
    }

    @Override
    public String rewrite(ClientInfo client, String filter) {
        return mountPoint(client).concat(filter);
    }

    @Override
    public Optional<Message> onDeliver(ClientInfo receiver, Message message) {
        String prefix = mountPoint(receiver);
        if (prefix.isEmpty()) {
            return Optional.of(message);
        }
        return message.topic().startsWith(prefix) && message.topic().length() > prefix.length()
                ? Optional.of(message.withTopic(message.topic().substring(prefix.length())))
                : Optional.empty();
    }
}
