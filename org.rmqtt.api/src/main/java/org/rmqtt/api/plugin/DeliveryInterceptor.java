package org.rmqtt.api.plugin;

import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.security.ClientInfo;

/**
 * Replaces or withholds a message for one receiver, right before its PUBLISH is written; RMQTT's {@code message_delivered}.
 * Queues, storage and events have the original message, so the interceptor is called again for a retransmission. It is not
 * called for feeds, such as those of bridges.
 *
 * <p>Called on the receiver's loop: it must be quick and must not block. If it throws, the message is withheld, and the failure
 * is counted and logged. While its plug-in is updated, messages stay queued until its successor is registered.
 */
@ConsumerType
public interface DeliveryInterceptor {
    /**
     * Inspects one delivery.
     *
     * @param receiver the client that is to receive the message
     * @param message the message as the receiver would see it, after earlier interceptors; its payload must not be modified
     * @return the message to send, of which the topic, the payload and the properties count; or empty to drop it for this
     *     receiver. A dropped message does not go to another member of a shared group
     */
    Optional<Message> onDeliver(ClientInfo receiver, Message message);
}
