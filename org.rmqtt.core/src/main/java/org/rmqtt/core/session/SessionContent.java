package org.rmqtt.core.session;

import java.util.List;
import java.util.function.Predicate;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.limits.memory.LoopMemory;
import org.rmqtt.core.routing.Share;

/**
 * The content of a session, as it moves between the nodes of a broadcast cluster.
 *
 * @param entries the messages under way in the order in which they were sent, then those that wait
 * @param unreleased the packet identifiers of QoS 2 messages that the client has sent and not released
 * @param lastPacketId the packet identifier that was given last
 * @param maxQueue how many messages may wait
 * @param retained the retained messages that the client has not been sent since it has subscribed
 */
public record SessionContent(
        List<Entry> entries, List<Integer> unreleased, int lastPacketId, int maxQueue, List<Owed> retained) {
    /** Topics whose retained messages the client is owed, with what its subscription says. */
    public record Owed(List<String> topics, QoS qos, int[] subscriptionIds) {}

    /**
     * One message.
     *
     * @param message null if it was released
     * @param packetId 0 for a message that waits
     * @param released PUBREL was sent and PUBCOMP is awaited
     * @param share the shared subscription by which it came, or null
     */
    public record Entry(
            Message message,
            QoS qos,
            boolean retain,
            int[] subscriptionIds,
            int packetId,
            boolean released,
            Share share) {

        Entry(Inflight from) {
            this(
                    from.message,
                    from.qos,
                    from.retain,
                    from.subscriptionIds,
                    from.packetId,
                    from.state == InflightState.RELEASED,
                    from.share);
        }

        Entry(Queued from) {
            this(from.message(), from.qos(), from.retain(), from.subscriptionIds(), 0, false, from.share());
        }

        Queued queued() {
            return new Queued(message, qos, retain, subscriptionIds, share);
        }

        Inflight inflight() {
            Inflight inflight = new Inflight(packetId, message, qos, retain, subscriptionIds, share);
            inflight.state = released ? InflightState.RELEASED : InflightState.SENT;
            return inflight;
        }
    }

    /** The memory that the messages use. */
    long weight() {
        return entries.stream()
                .filter(entry -> entry.message() != null)
                .mapToLong(entry -> LoopMemory.weigh(entry.message()))
                .sum();
    }

    /** The messages that were under way. */
    List<Inflight> underWay() {
        return entries.stream()
                .filter(entry -> entry.packetId() != 0)
                .map(Entry::inflight)
                .toList();
    }

    /** The messages that wait. */
    List<Queued> waiting() {
        return entries.stream()
                .filter(entry -> entry.packetId() == 0)
                .map(Entry::queued)
                .toList();
    }

    /** The same with some of the messages. */
    public SessionContent only(Predicate<Entry> wanted) {
        return new SessionContent(
                entries.stream().filter(wanted).toList(), unreleased, lastPacketId, maxQueue, retained);
    }
}
