package org.rmqtt.core.client;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.PubRec;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.core.delivery.Congestion;
import org.rmqtt.core.delivery.Routed;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.journal.MessageHeader;
import org.rmqtt.core.limits.budget.Steps;
import org.rmqtt.core.limits.capacity.Rejection;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.session.DropCause;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionNames;
import org.rmqtt.core.topic.DirectTopics;

/** The last stages of a connection's PUBLISH packets: routes them in order, and acknowledges or refuses them. Confined to the session's loop. */
final class PublishRouting {
    /** From this size on, even a retained message of QoS 0 is in flight until it is persisted. */
    private static final int LARGE_RETAINED_BYTES = 16 * 1024;

    private final ClientConnection client;
    private final LoopContext context;
    private final Session session;
    private final Acknowledgements acknowledgements;
    private final boolean v5;

    /** Created for the first QoS 2 message. */
    private @Nullable PublishOrder order;

    PublishRouting(ClientConnection client) {
        this.client = client;
        this.context = client.context();
        this.session = client.session();
        this.acknowledgements = new Acknowledgements(client);
        this.v5 = client.isV5();
    }

    /** Whether every packet so far has been acknowledged. */
    boolean isIdle() {
        return acknowledgements.isEmpty() && (order == null || order.isEmpty());
    }

    boolean isAcknowledgementPending(int packetId) {
        return acknowledgements.awaits(packetId);
    }

    void route(Message message, QoS qos, int packetId) {
        if (qos != QoS.EXACTLY_ONCE && (order == null || order.isEmpty())) {
            routeNow(message, qos, packetId, false);
        } else {
            inOrder(message, qos, packetId, () -> {
                if (!message.retain()
                        || qos == QoS.AT_MOST_ONCE
                        || new RetainedPublishes(client, this).readmit(message, qos, packetId)) {
                    routeNow(message, qos, packetId, false);
                }
            });
        }
    }

    /** Runs a step after those of earlier messages. With QoS 2, the packet identifier is persisted first. */
    void inOrder(Message message, QoS qos, int packetId, Runnable step) {
        PublishOrder.Place place = enqueue(message, step);
        if (qos != QoS.EXACTLY_ONCE || session.inbox().received().begin(message, packetId, place)) {
            place.run();
        }
    }

    /** Reserves the next place in the order of this connection. */
    PublishOrder.Place enqueue(@Nullable Message message, Runnable step) {
        if (order == null) {
            order = new PublishOrder(client);
        }
        return order.add(step, message == null ? 0 : context.delivery().estimateWork(message));
    }

    void routeNow(Message message, QoS qos, int packetId, boolean isRepeat) {
        if (qos == QoS.EXACTLY_ONCE) {
            context.delivery().follow(session.inbox().received().picks(packetId));
        }
        Routed routed = isRepeat && MessageHeader.isOnce(message)
                ? context.routeAgain(message)
                : context.route(message, qos == QoS.AT_MOST_ONCE ? 0 : packetId);
        Congestion congestion = context.delivery().congestion();
        long work = context.delivery().takeWork();
        client.charge(
                work,
                work > Steps.MIN_FAN_OUT * Steps.ofDelivery(message)
                        ? ThrottleReason.FAN_OUT
                        : ThrottleReason.PACKET_FLOOD);
        ReasonCode reason = routed.hasSubscribers() || !v5 ? ReasonCode.SUCCESS : ReasonCode.NO_MATCHING_SUBSCRIBERS;
        Ticket ticket = routed.ticket();
        if (message.retain() && (qos != QoS.AT_MOST_ONCE || message.payload().length >= LARGE_RETAINED_BYTES)) {
            ticket = context.delivery().persistence().awaitJournal(ticket);
        }
        if (qos == QoS.EXACTLY_ONCE) {
            ticket = session.inbox().received().routed(packetId, routed.picked(), ticket);
        }
        acknowledge(qos, packetId, reason, null, ticket);
        trackInFlight(message, work, ticket);
        if (congestion.holds(!acknowledgements.isEmpty())) {
            client.backpressure().awaitCongestion(message, work, congestion, acknowledgements);
        }
    }

    /** Counts a message towards the bytes that this connection has in flight, until its ticket is done. */
    void trackInFlight(Message message, long work, @Nullable Ticket ticket) {
        if (ticket != null && !ticket.isDone()) {
            acknowledgements.trackBytes(Weight.of(message), work / Steps.ofDelivery(message), ticket);
        }
    }

    /** MQTT 3 has no negative acknowledgement: the client gets a positive one, and the message is dropped [MQTT-3.3.5-2]. */
    void refuse(Message message, QoS qos, int packetId, ReasonCode reason, String detail) {
        context.clientEvents().publishRefused(session, message, DropCause.REFUSED, !v5 && qos != QoS.AT_MOST_ONCE);
        sendRefusal(qos, packetId, reason, detail);
    }

    /** Refuses a message without a positive acknowledgement: an MQTT 3 client that awaits one is disconnected instead. */
    void refuseOrDisconnect(Message message, QoS qos, int packetId, ReasonCode reason, String detail, DropCause cause) {
        context.clientEvents().publishRefused(session, message, cause, false);
        if (v5 || qos == QoS.AT_MOST_ONCE) {
            sendRefusal(qos, packetId, reason, detail);
            return;
        }
        context.counters().add(Counter.PUBLISH_ERROR);
        if (qos == QoS.EXACTLY_ONCE) {
            release(packetId);
        }
        String why = "its PUBLISH to " + SessionNames.quote(DirectTopics.shown(message.topic()))
                + " was refused, and MQTT 3 has no negative acknowledgement: " + detail;
        // without their acknowledgements, the client would repeat its earlier messages at each attempt
        if (isIdle() && client.isOpen()) {
            client.expel(reason, why);
        } else {
            client.backpressure().awaitCapacity(() -> !isIdle(), () -> client.expel(reason, why));
        }
    }

    /** Only for MQTT 5.0; other publishers wait. */
    void reject(Message message, QoS qos, int packetId, Rejection rejection) {
        String detail = context.clientEvents().rejections().refused(session, message, rejection);
        // a link retries it, so it is not dropped
        if (client.link() == null) {
            context.clientEvents().publishRejected(session, message, rejection);
        }
        sendRefusal(qos, packetId, ReasonCode.QUOTA_EXCEEDED, detail);
    }

    private void release(int packetId) {
        session.unreleased().remove(packetId);
        session.inbox().received().release(packetId);
    }

    private void sendRefusal(QoS qos, int packetId, ReasonCode reason, String detail) {
        context.counters().add(Counter.PUBLISH_ERROR);
        if (qos == QoS.EXACTLY_ONCE) {
            if (v5) {
                release(packetId);
            } else {
                session.unreleased().add(packetId);
            }
        }
        acknowledge(qos, packetId, v5 ? reason : ReasonCode.SUCCESS, detail, null);
    }

    /** The QoS is that of the packet, even if an interceptor has changed the message. */
    void acknowledge(QoS qos, int packetId, ReasonCode reason, @Nullable String detail, @Nullable Ticket ticket) {
        if (qos == QoS.AT_MOST_ONCE || !client.isOpen()) {
            return;
        }
        var properties = ClientConnection.reasonString(v5 ? detail : null);
        MqttPacket packet = qos == QoS.AT_LEAST_ONCE
                ? new PubAck(packetId, reason, properties)
                : new PubRec(packetId, reason, properties);
        acknowledgements.send(packet, packetId, ticket);
    }
}
