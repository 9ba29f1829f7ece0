package org.rmqtt.api.plugin;

import org.osgi.annotation.versioning.ConsumerType;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.security.ClientInfo;

/**
 * Sees each PUBLISH of a client before it is authorised and routed; also wills when they are due, and messages of bridges, operators
 * and {@code $SYS}. The topic of a will, of an operator's message and of {@code $SYS} can be changed only by {@link #topicOf}.
 * Called on the client's loop: it must be quick and
 * must not block; {@link Interception#later} is for what takes time, and the client is not read meanwhile. If it throws,
 * the message is refused, and the failure is counted and logged. While its plug-in is updated, messages wait for its successor.
 */
@ConsumerType
public interface PublishInterceptor {
    /**
     * Looks at one message.
     *
     * @param client who published it
     * @param message the message, as earlier interceptors left it
     */
    Interception onPublish(ClientInfo client, Message message);

    /**
     * False if no message of a topic is of interest: they cost nothing then, unless another interceptor wants them. The answer may be
     * kept until the properties of the service change.
     */
    default boolean concerns(String topic) {
        return true;
    }

    /**
     * The topic of a message that comes without a PUBLISH: a will, when its client connects, or that of an operator.
     *
     * @param client null for an operator
     */
    default String topicOf(ClientInfo client, String topic) {
        return topic;
    }
}
