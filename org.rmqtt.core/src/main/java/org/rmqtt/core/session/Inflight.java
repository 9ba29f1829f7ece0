package org.rmqtt.core.session;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.inbox.InboxEntry;
import org.rmqtt.core.limits.memory.LoopMemory;
import org.rmqtt.core.routing.Share;

/** One message on its way to the client with the packet identifier that it holds. */
final class Inflight {
    final int packetId;
    final QoS qos;
    final boolean retain;
    final int[] subscriptionIds;
    /** The shared subscription by which the message came, or null. */
    final Share share;

    Message message;
    /** What counts the memory of the message; null if nothing does. */
    LoopMemory.Holding holding;

    /** Its entry in the inbox; null if it is not persisted. */
    InboxEntry stored;
    /** Null unless the message belongs to a work queue. */
    QueueDeliveries.Entry ofQueue;

    /** PUBREC has come and is not kept yet: PUBREL waits for that. */
    boolean isReleasing;
    /** Whether its first transmission waits for a commit. */
    boolean isReserved;
    /** Whether it was reserved, and has not been sent on any connection. */
    boolean isUnsent;

    InflightState state = InflightState.SENT;

    /** Where its unanswered PUBLISH or PUBREL is among those of the present connection, from 1; 0 if there is none. */
    long position;

    /** Null until {@link AckTimers} checks it. */
    AckTimers.Timer timer;

    /** See {@link RetryBackoff}. */
    byte doublings;

    /** Its position in the order of sending. Packet identifiers wrap, and so do not give that order. */
    long sequence;

    /** Its {@link Queued#position}, which is odd; 0 if it has not come from the queue. */
    int queuePosition;

    /** Whether it comes from recovery, so that its age is unknown. */
    boolean isRecovered;
    /** Whether it counts against the receive maximum of the present connection. */
    boolean counts;

    Inflight(int packetId, Message message, QoS qos, boolean retain, int[] subscriptionIds, Share share) {
        this.packetId = packetId;
        this.message = message;
        this.qos = qos;
        this.retain = retain;
        this.subscriptionIds = subscriptionIds;
        this.share = share;
    }
}
