package org.rmqtt.simulator;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.Timeline.Event;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** Checks retained messages: all nodes agree, and no acknowledged message or deletion is newer than what a topic has. */
final class RetainedCheck {
    static final String PREFIX = "retained/";
    static final int TOPICS = 3;

    private static final long REPLAY_MILLIS = 10_000;

    /** The interval of the anti-entropy. */
    private static final long REPAIR_MILLIS = 5000;

    private final SimCluster cluster;
    private final List<SimClient> clients;
    private final Timeline timeline;

    RetainedCheck(SimCluster cluster, List<SimClient> clients, Timeline timeline) {
        this.cluster = cluster;
        this.clients = clients;
        this.timeline = timeline;
    }

    /** What is wrong now; all nodes must be ready. */
    Optional<String> problem() {
        List<Map<String, String>> values =
                cluster.nodes().stream().map(RetainedCheck::valuesOf).distinct().toList();
        if (values.size() > 1 && !timeline.has(Event.RETAINED_REFUSAL, Timeline.ANY_NODE, 0, timeline.now())) {
            return Optional.of("retained: the nodes disagree: " + values);
        }
        return values.stream().flatMap(each -> outdated(each).stream()).findFirst();
    }

    /** Subscribes on a node, and compares what arrives with what the node lists. */
    void verifyReplay(SimNode node) {
        Map<String, String> expected = valuesOf(node);
        Map<String, String> received = new TreeMap<>();
        SimClient reader = new SimClient(cluster, "reader", true);
        reader.subscribe(PREFIX + "#", QoS.AT_LEAST_ONCE);
        reader.connect(node);
        cluster.scheduler()
                .runUntil(() -> reader.isQuiet() && reader.deliveries().size() >= expected.size(), REPLAY_MILLIS);
        reader.deliveries().forEach(each -> received.put(each.topic(), each.text()));
        if (!received.equals(expected)) {
            throw new AssertionError("retained replay: a new subscriber got " + received + " instead of " + expected);
        }
        reader.disconnect();
    }

    private static Map<String, String> valuesOf(SimNode node) {
        Map<String, String> values = new TreeMap<>();
        node.broker()
                .runtime()
                .retained(PREFIX + "#", 0, 2 * TOPICS)
                .forEach(message -> values.put(message.topic(), SimClient.text(message.payload())));
        return values;
    }

    private Optional<String> outdated(Map<String, String> values) {
        for (int i = 0; i < TOPICS; i++) {
            String topic = PREFIX + i;
            String value = values.getOrDefault(topic, "");
            List<Publication> writes = writesTo(topic);
            List<Publication> binding = writes.stream().filter(this::isBinding).toList();
            boolean isCurrent = (value.isEmpty() && binding.isEmpty())
                    || writes.stream()
                            .filter(write -> value.equals(valueOf(write)))
                            .anyMatch(write -> binding.stream().noneMatch(other -> supersedes(other, write)));
            if (!isCurrent) {
                return Optional.of("outdated retained: " + topic + " has '" + value
                        + "', although these were acknowledged: "
                        + binding.stream().map(write -> write.message().text()).toList());
            }
        }
        return Optional.empty();
    }

    private static String valueOf(Publication write) {
        return write.message().length() == 0 ? "" : write.message().text();
    }

    /**
     * Whether a write must last. A node that is short of memory may refuse it, which is counted and logged.
     */
    private boolean isBinding(Publication write) {
        return write.isAcknowledged()
                && !timeline.has(Event.RETAINED_REFUSAL, Timeline.ANY_NODE, write.sentMillis(), timeline.now())
                && disksLostBeforeRepair(write)
                        < Math.max(2, cluster.settings().policy().minReplicas());
    }

    /** {@link FaultBudget} spaces the losses of disks by the repair of sessions, which may end before that of retained messages. */
    private long disksLostBeforeRepair(Publication write) {
        long repaired = timeline.settledAfter(write.acknowledgedMillis()) + REPAIR_MILLIS;
        return cluster.nodes().stream()
                .filter(node -> timeline.has(Event.DISK_LOSS, node.id(), write.sentMillis(), repaired))
                .count();
    }

    /** Whether a message that has just been acknowledged must be on disk. A concurrent write to its topic may be there instead. */
    boolean mustBeDurable(Publication write) {
        timeline.sampleCounters();
        return write.message().retain()
                && write.message().length() > 0
                && isBinding(write)
                && writesTo(write.message().topic()).stream()
                        .allMatch(other -> other.equals(write) || supersedes(write, other));
    }

    private List<Publication> writesTo(String topic) {
        return clients.stream()
                .flatMap(client -> client.publications().stream())
                .filter(sent -> sent.message().topic().equals(topic))
                .toList();
    }

    /** Versions are timestamps, so a wrong clock can reverse the order of two writes unless the second node has seen the first. */
    private boolean supersedes(Publication later, Publication earlier) {
        if (later.publisher().equals(earlier.publisher())
                && later.visit() == earlier.visit()
                && !later.isRetransmitted()
                && !earlier.isRetransmitted()) {
            return later.sequence() > earlier.sequence();
        }
        long finished = earlier.isAcknowledged() && !earlier.isRetransmitted()
                ? earlier.acknowledgedMillis()
                : timeline.settledAfter(earlier.lastReadMillis());
        return later.sentMillis() > finished
                && (timeline.isSteady(earlier.sentMillis(), later.acknowledgedMillis())
                        || !timeline.has(
                                Event.WRONG_CLOCK,
                                Timeline.ANY_NODE,
                                earlier.sentMillis(),
                                later.acknowledgedMillis()));
    }
}
