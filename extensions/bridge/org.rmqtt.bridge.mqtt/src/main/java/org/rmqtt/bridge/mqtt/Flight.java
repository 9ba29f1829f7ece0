package org.rmqtt.bridge.mqtt;

import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.bridge.Parcel;

/** An unacknowledged message with its packet identifier, from connection to connection. Guarded by the lock of {@link Sending}. */
final class Flight {
    final Parcel parcel;
    final int packetId;
    final QoS qos;

    /** Whether the server's session may know it. */
    boolean isKnown;

    boolean isReleased;

    /** Identifies a QoS 2 message in the {@link Qos2Ledger}. */
    long hash;

    /** Whether a later retained message of its topic was sent, which a retry must not replace. */
    boolean isSuperseded;

    /** On how many connections it was sent. */
    int tries;

    /** How many connections have failed while it was the only message in flight. */
    int strikes;

    // of one connection
    String topic = "";
    int flags;

    /** Where its first and its latest transmission end in the {@link Output}. */
    long firstOffset;

    long lastOffset;

    /** How often the server has throttled it. */
    int drops;

    Flight(Parcel parcel, int packetId, QoS qos) {
        this.parcel = parcel;
        this.packetId = packetId;
        this.qos = qos;
    }

    /** Whether the server may treat another message with this identifier as a duplicate. */
    boolean mayBeOpen() {
        return isKnown && qos == QoS.EXACTLY_ONCE;
    }
}
