package org.rmqtt.api.event;

import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;

/** Something that has happened. */
public sealed interface BrokerEvent {
    /** Wall clock time at which it happened, milliseconds since the epoch. */
    long timeMillis();

    /** The client that it is about: for a published message its publisher, for a delivered one its receiver. */
    String clientId();

    /** The topic of the message, or the filter of the subscription; null if it is about neither. */
    default String topic() {
        return null;
    }

    /** About a client that is or was connected to this node. */
    sealed interface OfClient extends BrokerEvent {
        /** The client. */
        ClientInfo client();

        @Override
        default String clientId() {
            return client().clientId();
        }
    }

    /** About a filter that a client subscribes to. */
    sealed interface OfFilter extends OfClient {
        /** The filter as the client wrote it. */
        String filter();

        @Override
        default String topic() {
            return filter();
        }
    }

    /** About a message. */
    sealed interface OfMessage extends BrokerEvent {
        /** The message. */
        Message message();

        @Override
        default String topic() {
            return message().topic();
        }
    }

    /**
     * What a CONNECT says besides who the client is.
     *
     * @param cleanStart Clean Start, in MQTT 3 Clean Session
     * @param keepAliveSeconds Keep Alive as the client wants it
     * @param userProperties the User Property pairs of MQTT 5.0, in their order
     */
    record Handshake(boolean cleanStart, int keepAliveSeconds, List<UserProperty> userProperties) {}

    /** A client has sent a CONNECT; nothing of it has been decided. */
    record ConnectReceived(ClientInfo client, Handshake handshake, long timeMillis) implements OfClient {}

    /**
     * A client got a CONNACK with Success. A node reports the end of a connection before the next one of that client id. A connection
     * that outlives the failover of its node is reported again, with a higher number and without user properties.
     *
     * @param connectionNumber higher than those of the client's earlier connections, on any node; 0 if it is unknown
     */
    record ClientConnected(
            ClientInfo client, Handshake handshake, boolean sessionPresent, long timeMillis, long connectionNumber)
            implements OfClient {
        /** Without a connection number. */
        public ClientConnected(ClientInfo client, Handshake handshake, boolean sessionPresent, long timeMillis) {
            this(client, handshake, sessionPresent, timeMillis, 0);
        }
    }

    /** A client was refused, with the reason of the CONNACK and a text. */
    record ConnectRefused(ClientInfo client, Handshake handshake, ReasonCode reason, String detail, long timeMillis)
            implements OfClient {}

    /**
     * A connection has ended; the reason is that of the DISCONNECT of either side, or what came closest.
     *
     * @param connectionNumber that of its {@link ClientConnected}
     * @param failedNode 0, or the node that had the connection and is down or unresponsive. Then the client of a clean session has only
     *     its client id
     */
    record ClientDisconnected(
            ClientInfo client,
            ReasonCode reason,
            String detail,
            long timeMillis,
            long connectionNumber,
            long failedNode)
            implements OfClient {
        /** Of this node, without a connection number. */
        public ClientDisconnected(ClientInfo client, ReasonCode reason, String detail, long timeMillis) {
            this(client, reason, detail, timeMillis, 0, 0);
        }
    }

    /** A session began. */
    record SessionCreated(ClientInfo client, long timeMillis) implements OfClient {}

    /** A session ended; the client is that of its last connection to this node, or null if it had none. */
    record SessionTerminated(String clientId, ClientInfo client, String reason, long timeMillis)
            implements BrokerEvent {}

    /** A SUBSCRIBE has come, one event for each filter as the client wrote it; nothing has been decided. */
    record SubscribeReceived(ClientInfo client, String filter, SubscriptionOptions options, long timeMillis)
            implements OfFilter {}

    /** An UNSUBSCRIBE has come, one event for each filter as the client wrote it. */
    record UnsubscribeReceived(ClientInfo client, String filter, long timeMillis) implements OfFilter {}

    /** A client may not publish to a topic or subscribe to a filter; the reason names the rule. */
    record AccessDenied(ClientInfo client, Authorizer.Action action, String topic, String reason, long timeMillis)
            implements OfClient {}

    /** A subscription was made or replaced. */
    record SessionSubscribed(ClientInfo client, String filter, SubscriptionOptions options, long timeMillis)
            implements OfFilter {}

    /** A subscription is gone. */
    record SessionUnsubscribed(ClientInfo client, String filter, long timeMillis) implements OfFilter {}

    /**
     * A message was taken in and routed; whether anybody subscribes to it. The packet identifier is 0 without one.
     *
     * @param isDirect whether it is addressed to one client, so that no subscription and no feed gets it
     */
    record MessagePublished(Message message, int packetId, boolean hasSubscribers, long timeMillis, boolean isDirect)
            implements OfMessage {
        /** One that is routed by its topic. */
        public MessagePublished(Message message, int packetId, boolean hasSubscribers, long timeMillis) {
            this(message, packetId, hasSubscribers, timeMillis, false);
        }

        @Override
        public String clientId() {
            return message.origin().clientId();
        }
    }

    /** A message was sent to a client for the first time, with what its PUBLISH says; packet identifier 0 for QoS 0. */
    record MessageDelivered(ClientInfo client, Message message, QoS qos, boolean retain, int packetId, long timeMillis)
            implements OfClient, OfMessage {}

    /** A client acknowledged a message: with PUBACK, or with the PUBREC of QoS 2. */
    record MessageAcked(ClientInfo client, Message message, QoS qos, boolean retain, int packetId, long timeMillis)
            implements OfClient, OfMessage {}

    /** A message waits for a client that is not connected; the client is that of its last connection here, or null. */
    record MessageQueued(String clientId, ClientInfo client, Message message, QoS qos, long timeMillis)
            implements OfMessage {}

    /** A message was dropped for one client; the client is that of its last connection here, or null. */
    record MessageDropped(String clientId, ClientInfo client, Message message, DropReason reason, long timeMillis)
            implements OfMessage {}

    /** A client sent PINGREQ; RMQTT's {@code client_keepalive}. A Keep Alive timeout is a {@link ClientDisconnected}. */
    record ClientKeepAlive(ClientInfo client, long timeMillis) implements OfClient {}

    /**
     * A queued message was found expired, when it was next in line; a {@link MessageDropped} reports it too. The client is that
     * of its last connection here, or null.
     */
    record MessageExpired(String clientId, ClientInfo client, Message message, long timeMillis) implements OfMessage {}

    /**
     * A client with a persistent session went offline without acknowledging a message, which is retransmitted when the client
     * resumes. There is one event for each such message, in the order of sending, after {@link ClientDisconnected}.
     */
    record OfflineInflightMessage(
            ClientInfo client, Message message, QoS qos, boolean retain, int packetId, long timeMillis)
            implements OfClient, OfMessage {}
}
