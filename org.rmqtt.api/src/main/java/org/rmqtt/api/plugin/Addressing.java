package org.rmqtt.api.plugin;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Says which topics name one client as the receiver of their messages. That client gets them without a subscription, on whatever node,
 * and nobody else does. Interceptors see the whole topic; authorisers must allow both it and the topic that the receiver sees.
 * If that topic starts with {@code $}, interceptors see the message a second time under it, and must accept it without delay.
 * Called on a loop: it must be quick and must not block. If it throws, the topic is an ordinary one.
 */
@ConsumerType
public interface Addressing {
    /**
     * One receiver.
     *
     * @param topic the topic name that it sees
     */
    record Address(String clientId, String topic) {}

    /** The receiver that a topic names; null for an ordinary topic. */
    Address of(String topic);
}
