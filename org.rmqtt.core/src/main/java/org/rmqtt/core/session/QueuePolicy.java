package org.rmqtt.core.session;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.routing.Share;

/**
 * How the queue of an MQTT client differs from that of a feed or a site link. It has two implementations, so that the JIT compiler inlines both. Confined to the
 * session's loop.
 */
sealed interface QueuePolicy permits ClientQueuePolicy, FeedQueue {
    /** Whether a routed message belongs in this queue. */
    boolean wants(Message message, @Nullable Share share);

    /** A message as the reader is to see it; null if it is withheld. */
    @Nullable
    Message shown(Message message);

    /** Whether QoS 0 messages are queued while the reader is offline. */
    boolean queuesQos0Offline();

    /** What happens at the limit; null if that is not known on this node yet. */
    @Nullable
    WhenFull whenFull();

    /** The backlog in relation to its nearest limit, apart from memory. It is 0 only if no queued message can block a publisher. */
    double usage();

    /** Whether the messages of a shared group go to other members when the queue is full. */
    boolean redirectsWhenFull();

    /** The limit in messages, given that of the session's last connection. */
    default int maxMessages(int ofConnection) {
        return ofConnection;
    }

    /** Whether the listener's and the broker's settings for the size and the age of a queue apply. */
    default boolean hasClientLimits() {
        return true;
    }

    /** Whether a queue above its limit is cut down to it. */
    default boolean mayTrim() {
        return true;
    }

    /** Whether a QoS 0 message is queued like one of QoS 1 now. */
    default boolean persistsQos0() {
        return false;
    }

    /** A QoS 0 message is about to be queued, for which an older one may be dropped. */
    default void makeRoomForQos0() {}

    /** Whether the policy's own limits leave room for a message. */
    default boolean admits(Queued entry) {
        return true;
    }

    /** Whether the size of a recovered backlog counts even if it is an estimate, as after a failover. */
    default boolean countsRecovered() {
        return true;
    }

    /** Takes the messages from the head of the queue that do not go to the connection; returns whether the new head does. */
    default boolean prepareHead() {
        return true;
    }

    /** A message has been queued. The queue must not be changed in this call. */
    default void queued(Message message) {}

    /** A routed message has been added to a backlog. */
    default void grown() {}

    /** Messages have been dropped, for any reason. */
    default void dropped(int count) {}

    /** The reader has disconnected. */
    default void detached() {}
}
