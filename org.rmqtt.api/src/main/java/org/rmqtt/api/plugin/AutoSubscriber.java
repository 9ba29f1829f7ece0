package org.rmqtt.api.plugin;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.security.ClientInfo;

/**
 * Subscribes clients when they connect, as if they had sent a SUBSCRIBE before anything else: interceptors, limits and authorisers
 * have their say. Called on the client's loop: it must be quick and must not block.
 */
@ConsumerType
public interface AutoSubscriber {
    /** The subscriptions of a client that has just connected, also to a session that it had. */
    List<Subscribe.Entry> subscriptions(ClientInfo client);
}
