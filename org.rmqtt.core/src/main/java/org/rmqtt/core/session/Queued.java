package org.rmqtt.core.session;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.inbox.InboxEntry;
import org.rmqtt.core.inbox.QueuePositions;
import org.rmqtt.core.routing.Share;

/**
 * A message that waits for its client, with everything that its subscription said when it was routed.
 *
 * @param share the shared subscription by which it came, or null
 * @param stored its entry in the inbox; null if it is not persisted
 * @param position see {@link QueuePositions}; 0 until it enters the queue
 */
record Queued(
        Message message, QoS qos, boolean retain, int[] subscriptionIds, Share share, InboxEntry stored, int position) {
    /** A message that is not persisted. */
    Queued(Message message, QoS qos, boolean retain, int[] subscriptionIds, Share share) {
        this(message, qos, retain, subscriptionIds, share, null, 0);
    }

    /** An entry that has been read back. */
    static Queued of(InboxEntry entry) {
        return new Queued(
                entry.message(),
                entry.qos(),
                entry.retain(),
                entry.subscriptionIds(),
                entry.share(),
                entry,
                entry.position());
    }

    Queued at(int newPosition) {
        return new Queued(message, qos, retain, subscriptionIds, share, stored, newPosition);
    }

    Queued storedAs(InboxEntry entry) {
        return new Queued(message, qos, retain, subscriptionIds, share, entry, position);
    }

    /** Whether it was published or subscribed to with QoS 0. It then must not exceed a limit, even if it is persisted. */
    boolean isBestEffort() {
        return qos == QoS.AT_MOST_ONCE || message.qos() == QoS.AT_MOST_ONCE;
    }

    /** The message has been delivered or dropped. */
    void settle() {
        if (stored != null) {
            stored.settle();
        }
    }
}
