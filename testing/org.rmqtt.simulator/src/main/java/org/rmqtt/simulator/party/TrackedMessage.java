package org.rmqtt.simulator.party;

import static org.rmqtt.simulator.kernel.Scheduler.NEVER;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;

/** One message of a party, which exactly one of its consumers must receive. Times are in simulated milliseconds. */
final class TrackedMessage {
    final int number;
    final SimClient publisher;
    final SimClient.Published content;
    final long submittedMillis;

    /** When a retained message was subscribed to. */
    long subscribedMillis = NEVER;

    /** Null until the publisher's window has room for it. */
    @Nullable
    Publication publication;

    /** The connection of its latest delivery; null before the first one. */
    SimClient.@Nullable Visit connection;

    /** When its first delivery reached the consumer's socket, not counting the consumer's own delay. */
    long deliveredMillis = NEVER;

    TrackedMessage(int number, SimClient publisher, SimClient.Published content, long submittedMillis) {
        this.number = number;
        this.publisher = publisher;
        this.content = content;
        this.submittedMillis = submittedMillis;
    }

    /** The first level of its topic, for which the consumers have one subscription. */
    String subscription() {
        return content.deliveredTopic().split("/", 2)[0];
    }

    long delayMillis() {
        return content.topic().startsWith("$delayed/")
                ? 1000 * Long.parseLong(content.topic().split("/", 3)[1])
                : 0;
    }

    boolean isRefused() {
        return publication != null && publication.isRefused();
    }

    /** When its PUBACK or PUBREC arrived, or when it was sent with QoS 0; {@code NEVER} until then. */
    long acceptedMillis() {
        if (publication == null) {
            return NEVER;
        }
        return content.qos() == QoS.AT_MOST_ONCE ? publication.sentMillis() : publication.acknowledgedMillis();
    }

    /** From when the broker must deliver it. */
    long dueMillis() {
        return content.retain() ? subscribedMillis : acceptedMillis() + delayMillis();
    }

    /** Orders it among the messages that the broker has for the consumers. */
    long queuedMillis() {
        return content.retain() || publication == null
                ? subscribedMillis
                : publication.lastReadMillis() + delayMillis();
    }

    @Override
    public String toString() {
        return "'%s' on %s".formatted(content.text(), content.topic());
    }
}
