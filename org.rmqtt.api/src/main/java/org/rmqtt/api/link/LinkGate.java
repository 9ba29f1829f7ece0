package org.rmqtt.api.link;

import java.time.Duration;
import java.util.Optional;
import org.jetbrains.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;

/**
 * Admits the clients whose local id begins with {@link LinkIds#PREFIX}. Without this service they are refused, and no other client depends
 * on it. Called on the connection's loop: it must be quick and must not block.
 */
@ConsumerType
public interface LinkGate {

    /** Why a client may not connect; empty if it may. It is asked when gatekeepers are. */
    Optional<AuthDecision.Deny> refusal(ClientInfo client);

    /**
     * Checks the secret of a link that has one, before anything else is asked about its CONNECT. A client that it allows is asked about by
     * no authenticator, and has no user name, attributes or rules.
     *
     * @param password null if the client has sent none
     * @return {@link AuthDecision#UNKNOWN} if the authenticators decide
     */
    default AuthDecision checkSecret(ClientInfo client, byte @Nullable [] password) {
        return AuthDecision.UNKNOWN;
    }

    /** The limits of an authenticated client, which take precedence over those of client limiters. */
    ClientLimits limits(ClientInfo client);

    /**
     * Begins a connection of an authenticated client, before it claims its session. The connection is closed when this service goes.
     *
     * @param client has its mounted client id
     */
    default LinkConnection open(ClientInfo client, Connect connect) {
        return LinkConnection.UNRESTRICTED;
    }

    /**
     * Whether a message that has arrived over a link, on either side, waits for a subscriber to return. It is asked again every few
     * milliseconds, while the link's later messages wait behind it. The topic is mounted.
     */
    default boolean awaitsSubscriber(Message message) {
        return false;
    }

    /** How long the link of a message waits for a persistent subscriber whose full queue does not shrink; zero if it never waits. */
    default Duration linger(Origin origin) {
        return Duration.ZERO;
    }

    /** A message has arrived over a link, on either side, and has no subscriber. */
    default void onUnrouted(Message message) {}
}
