package org.rmqtt.core.session;

import java.util.List;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.core.limits.capacity.Rejection;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.plugin.EventType;
import org.rmqtt.core.topic.DirectTopics;

/**
 * What happens to the clients and sessions of one loop: counted, and told to the listeners that want it. An event that
 * nobody wants is not made. Confined to the loop.
 */
public final class ClientEvents {
    private final SessionServices services;
    private final Counters.Page counters;
    private final DropRecorder drops;
    private final RejectionReports rejections;

    ClientEvents(SessionServices services, Counters.Page counters, RejectionReports rejections) {
        this.services = services;
        this.counters = counters;
        this.drops = new DropRecorder(services);
        this.rejections = rejections;
    }

    /** Says why a publisher is refused or paused. */
    public RejectionReports rejections() {
        return rejections;
    }

    /** Records drops that no metric counts and no listener gets. */
    public DropRecorder drops() {
        return drops;
    }

    private boolean wants(EventType type) {
        return services.events().wants(type);
    }

    private void emit(EventType type, BrokerEvent event) {
        services.events().emit(type, event);
    }

    // ---- CONNECT and the end of a connection

    /** A CONNECT has come. */
    public void connectReceived(ClientInfo client, Connect connect) {
        counters.add(Counter.CONNECT);
        if (wants(EventType.CONNECT_RECEIVED)) {
            emit(
                    EventType.CONNECT_RECEIVED,
                    new BrokerEvent.ConnectReceived(
                            client, handshake(connect), services.env().currentTimeMillis()));
        }
    }

    private static BrokerEvent.Handshake handshake(Connect connect) {
        return new BrokerEvent.Handshake(
                connect.cleanStart(),
                connect.keepAliveSeconds(),
                connect.properties().userProperties());
    }

    /** A client has its CONNACK. */
    public void connected(Session session, Connect connect, boolean sessionPresent, long connectionNumber) {
        counters.add(Counter.CONNECTED);
        counters.add(sessionPresent ? Counter.SESSION_RESUMED : Counter.SESSION_CREATED);
        services.presence().connected(session, handshake(connect), sessionPresent, connectionNumber);
    }

    /** A CONNECT is refused. */
    public void refused(ClientInfo client, Connect connect, ReasonCode reason, String detail) {
        if (wants(EventType.CONNECT_REFUSED)) {
            emit(
                    EventType.CONNECT_REFUSED,
                    new BrokerEvent.ConnectRefused(
                            client,
                            handshake(connect),
                            reason,
                            detail,
                            services.env().currentTimeMillis()));
        }
    }

    /** A connection that was accepted has ended. */
    public void disconnected(Session session, ReasonCode reason, String detail) {
        counters.add(Counter.DISCONNECTED);
        services.presence().disconnected(session, reason, detail);
    }

    /** A client has sent PINGREQ. */
    public void keepAlive(ClientInfo client) {
        if (wants(EventType.CLIENT_KEEP_ALIVE)) {
            emit(
                    EventType.CLIENT_KEEP_ALIVE,
                    new BrokerEvent.ClientKeepAlive(client, services.env().currentTimeMillis()));
        }
    }

    /** A persistent session has lost its connection: reports the messages that its client has not acknowledged. */
    public void offline(Session session) {
        if (!wants(EventType.OFFLINE_INFLIGHT_MESSAGE)) {
            return;
        }
        long now = services.env().currentTimeMillis();
        for (Inflight sent : session.outbound().inflightMessages().window().inOrder()) {
            if (sent.state == InflightState.SENT) {
                emit(
                        EventType.OFFLINE_INFLIGHT_MESSAGE,
                        new BrokerEvent.OfflineInflightMessage(
                                session.client(),
                                DirectTopics.shown(sent.message),
                                sent.qos,
                                sent.retain,
                                sent.packetId,
                                now));
            }
        }
    }

    void terminated(Session session, String why) {
        counters.add(Counter.SESSION_TERMINATED);
        services.presence().terminated(session, why);
    }

    // ---- SUBSCRIBE and UNSUBSCRIBE

    /** A client asks for subscriptions, or somebody does for it. */
    public void subscribeReceived(ClientInfo client, List<Subscribe.Entry> entries) {

        if (wants(EventType.SUBSCRIBE_RECEIVED)) {
            long now = services.env().currentTimeMillis();
            entries.forEach(entry -> emit(
                    EventType.SUBSCRIBE_RECEIVED,
                    new BrokerEvent.SubscribeReceived(client, entry.filter(), entry.options(), now)));
        }
    }

    /** A client has a subscription. */
    public void subscribed(ClientInfo client, String filter, SubscriptionOptions options) {
        counters.add(Counter.SESSION_SUBSCRIBED);
        if (wants(EventType.SESSION_SUBSCRIBED)) {
            emit(
                    EventType.SESSION_SUBSCRIBED,
                    new BrokerEvent.SessionSubscribed(
                            client, filter, options, services.env().currentTimeMillis()));
        }
    }

    /** An UNSUBSCRIBE has these filters. */
    public void unsubscribeReceived(ClientInfo client, Iterable<String> filters) {

        if (wants(EventType.UNSUBSCRIBE_RECEIVED)) {
            long now = services.env().currentTimeMillis();
            filters.forEach(filter ->
                    emit(EventType.UNSUBSCRIBE_RECEIVED, new BrokerEvent.UnsubscribeReceived(client, filter, now)));
        }
    }

    /** A client has a subscription no more. */
    public void unsubscribed(ClientInfo client, String filter) {
        counters.add(Counter.SESSION_UNSUBSCRIBED);
        if (wants(EventType.SESSION_UNSUBSCRIBED)) {
            emit(
                    EventType.SESSION_UNSUBSCRIBED,
                    new BrokerEvent.SessionUnsubscribed(
                            client, filter, services.env().currentTimeMillis()));
        }
    }

    /** A request of a client is refused. */
    public void denied(ClientInfo client, Authorizer.Action action, String topic, String reason) {
        if (wants(EventType.ACCESS_DENIED)) {
            emit(
                    EventType.ACCESS_DENIED,
                    new BrokerEvent.AccessDenied(
                            client, action, topic, reason, services.env().currentTimeMillis()));
        }
    }

    // ---- messages

    private void count(Counter counter, Message message) {
        counters.add(counter.of(message.origin().kind()));
    }

    void published(Message message, int packetId, boolean hasSubscribers) {
        count(Counter.PUBLISHED, message);
        if (!hasSubscribers) {
            count(Counter.NOT_SUBSCRIBED, message);
        }
        if (wants(EventType.MESSAGE_PUBLISHED)) {
            emit(
                    EventType.MESSAGE_PUBLISHED,
                    new BrokerEvent.MessagePublished(
                            DirectTopics.shown(message),
                            packetId,
                            hasSubscribers,
                            message.createdMillis(),
                            DirectTopics.is(message.topic())));
        }
    }

    void delivered(Session session, Message message, QoS qos, boolean retain, int packetId) {
        count(Counter.DELIVERED, message);
        if (wants(EventType.MESSAGE_DELIVERED)) {
            emit(
                    EventType.MESSAGE_DELIVERED,
                    new BrokerEvent.MessageDelivered(
                            session.client(),
                            DirectTopics.shown(message),
                            qos,
                            retain,
                            packetId,
                            services.env().currentTimeMillis()));
        }
    }

    void acked(Session session, Inflight inflight) {
        count(Counter.ACKED, inflight.message);
        EarlierMessages.received(session, inflight.message, inflight.share);
        if (inflight.retain) {
            counters.add(Counter.ACKED_RETAINED);
        }
        if (wants(EventType.MESSAGE_ACKED)) {
            emit(
                    EventType.MESSAGE_ACKED,
                    new BrokerEvent.MessageAcked(
                            session.client(),
                            DirectTopics.shown(inflight.message),
                            inflight.qos,
                            inflight.retain,
                            inflight.packetId,
                            services.env().currentTimeMillis()));
        }
    }

    /** A message cannot be sent at once; listeners are told if its client is offline, whether the queue has room or not. */
    void queued(Session session, Message message, QoS qos) {
        if (wants(EventType.MESSAGE_QUEUED) && !session.isOnline()) {
            emit(
                    EventType.MESSAGE_QUEUED,
                    new BrokerEvent.MessageQueued(
                            session.clientId(),
                            session.client(),
                            DirectTopics.shown(message),
                            qos,
                            services.env().currentTimeMillis()));
        }
    }

    /** There was no memory for a message; to its client that is a full queue. */
    void droppedForMemory(Session session, Message message) {
        session.context().delivery().memory().budget().notices().dropped(session.clientId());
        drops.add(session, DropCause.MEMORY, 1, message);
        emitDropped(session, message, DropReason.QUEUE_FULL);
    }

    /** A PUBLISH is refused. It is logged as a drop if its MQTT 3 client gets a positive acknowledgement. */
    public void publishRefused(Session session, Message message, DropCause cause, boolean isAcknowledged) {
        counters.add(cause.counter);
        if (isAcknowledged) {
            drops.add(session, cause, 1, message);
        } else {
            drops.addUnlogged(session, cause, 1, message);
        }
        emitDropped(session, message, cause.reason);
    }

    /** An MQTT 5.0 client is told that its message was rejected for lack of capacity. */
    public void publishRejected(Session session, Message message, Rejection rejection) {
        counters.add(Counter.DROPPED_REFUSED);
        drops.addRejected(session, message, rejections.limitOf(session, message, rejection));
        emitDropped(session, message, DropReason.REFUSED);
    }

    /** A message does not reach the client of a session. */
    public void dropped(Session session, Message message, DropReason reason) {
        dropped(session, message, DropCause.of(reason, session));
    }

    void dropped(Session session, Message message, DropCause cause) {
        drops.add(session, cause, 1, message);
        counters.add(cause.counter);
        emitDropped(session, message, cause.reason);
        if (cause.reason == DropReason.EXPIRED && wants(EventType.MESSAGE_EXPIRED)) {
            emit(
                    EventType.MESSAGE_EXPIRED,
                    new BrokerEvent.MessageExpired(
                            session.clientId(),
                            session.client(),
                            DirectTopics.shown(message),
                            services.env().currentTimeMillis()));
        }
    }

    /** The same for the messages of a session that has ended. */
    void droppedByEnd(Session session, List<Message> messages) {
        DropCause cause = session.endCause();
        drops.addAll(session, cause, messages);
        counters.add(cause.counter, messages.size());
        messages.forEach(message -> emitDropped(session, message, cause.reason));
    }

    /** The same for messages that are not in memory: nobody is told which. */
    void droppedUnread(Session session, DropReason reason, int count) {
        if (count > 0) {
            DropCause cause = DropCause.of(reason, session);
            drops.add(session, cause, count, null);
            counters.add(cause.counter, count);
        }
    }

    /** Whether anybody wants to know which messages are dropped. */
    boolean wantsDropped() {
        return wants(EventType.MESSAGE_DROPPED);
    }

    private void emitDropped(Session session, Message message, DropReason reason) {

        if (wants(EventType.MESSAGE_DROPPED)) {
            emit(
                    EventType.MESSAGE_DROPPED,
                    new BrokerEvent.MessageDropped(
                            session.clientId(),
                            session.client(),
                            DirectTopics.shown(message),
                            reason,
                            services.env().currentTimeMillis()));
        }
    }
}
