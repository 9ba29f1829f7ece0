package org.rmqtt.core.limits.budget;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;

/** The estimated cost of work on a loop. One step takes about 50 ns. */
public final class Steps {
    /** Decoding and handling a small packet, or handing a message to another loop. */
    public static final int PACKET = 8;

    /** A command, or a change of the journal. */
    public static final int STATE_CHANGE = 256;

    /** Reading a session for a list or a metric. */
    public static final int SESSION_VISIT = 32;

    /** What a delivery to an offline session adds: its record is written, replicated and confirmed. */
    public static final int OFFLINE_DELIVERY = 128;

    /** The same on a node that only writes the record. */
    public static final int UNREPLICATED_OFFLINE_DELIVERY = 16;

    /** A message with more subscribers than this counts as a fan-out. */
    public static final long MIN_FAN_OUT = 16;

    private static final int DELIVERY = 4;
    private static final int ACKNOWLEDGED_DELIVERY = 8;
    private static final int INDEX_NODE = 4;
    private static final int FILTER = 64;
    private static final int BYTES_PER_STEP = 32;

    /** The fixed cost of a delivery covers this many bytes. */
    private static final int SMALL_MESSAGE_BYTES = 256;

    private Steps() {}

    /** Reading or writing bytes. */
    public static int ofBytes(int bytes) {
        return bytes / BYTES_PER_STEP;
    }

    /** Delivering a message to one session. */
    public static int ofDelivery(Message message) {
        int bytes = message.payload().length + message.topic().length();
        return (message.qos() == QoS.AT_MOST_ONCE ? DELIVERY : ACKNOWLEDGED_DELIVERY)
                + ofBytes(Math.max(0, bytes - SMALL_MESSAGE_BYTES));
    }

    /** Comparing a filter with one node of a topic index. */
    public static int ofIndexNode(String filter) {
        return INDEX_NODE + ofBytes(filter.length());
    }

    /** Subscribing to a filter, or unsubscribing from it. Each character may be a level. */
    public static int ofFilter(String filter) {
        return FILTER + filter.length();
    }
}
