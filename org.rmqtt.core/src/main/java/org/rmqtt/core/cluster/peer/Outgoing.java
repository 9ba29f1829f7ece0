package org.rmqtt.core.cluster.peer;

import java.util.function.LongConsumer;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.wire.PickProto;

/**
 * One item on its way to another node.
 *
 * @param bytes the bytes of an ItemProto, shared between nodes; null for a message to everybody who subscribes there
 * @param index the routing index
 * @param message the message in it, to be matched again if the node dies; null if there is none
 * @param pick the member of a shared group that the message is for, or null
 * @param ticket settled when the node has accepted it, or null
 * @param isKept whether it is for a session with copies, so that the ticket waits also for a node that is suspected
 * @param only the client that the message is for, or null
 * @param taken gets the index that the node had applied when it accepted this, or null
 */
record Outgoing(
        byte[] bytes,
        long index,
        Message message,
        PickProto pick,
        Ticket ticket,
        boolean isKept,
        String only,
        LongConsumer taken) {
    private static final int OVERHEAD = 64;

    /** An item without a message. */
    Outgoing(byte[] bytes, long index, Ticket ticket) {
        this(bytes, index, null, null, ticket, false, null, null);
    }

    /** About how many bytes it takes, here and in a frame. */
    int size() {
        return (bytes == null ? 0 : OVERHEAD + bytes.length) + (message == null ? 0 : sizeOf(message));
    }

    /** About how many bytes a message takes. */
    static int sizeOf(Message message) {
        return OVERHEAD + Weight.of(message);
    }

    /** Whether its publisher must not be acknowledged before the node has accepted it. */
    boolean isAwaited() {
        return isKept && ticket != null && !ticket.isRelayed();
    }

    /** The same without anybody who waits for it. */
    Outgoing released() {
        settle();
        return new Outgoing(bytes, index, message, pick, null, false, only, taken);
    }

    void settle() {
        if (ticket != null) {
            ticket.settle();
        }
    }
}
