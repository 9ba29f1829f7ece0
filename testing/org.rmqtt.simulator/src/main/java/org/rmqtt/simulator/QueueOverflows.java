package org.rmqtt.simulator;

import static org.rmqtt.simulator.kernel.Scheduler.NEVER;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.test.support.history.ClientHistory;

/** Decides which messages a full queue may have dropped: only its oldest one, and only if a node has counted a drop. */
final class QueueOverflows {
    private final Workload workload;
    private final Timeline timeline;

    QueueOverflows(Workload workload, Timeline timeline) {
        this.workload = workload;
        this.timeline = timeline;
    }

    boolean mayHaveDropped(String subscriberId, ClientHistory.Publication sent) {
        return workload.lossyClients().stream()
                .anyMatch(client -> client.id().equals(subscriberId) && mayHaveDropped(client, sent));
    }

    private boolean mayHaveDropped(SimClient subscriber, ClientHistory.Publication sent) {
        timeline.sampleCounters();
        if (!timeline.has(Timeline.Event.QUEUE_DROP, Timeline.ANY_NODE, sent.sentMillis(), timeline.now())) {
            return false;
        }
        List<Publication> notOlder = workload.clients().stream()
                .flatMap(client -> client.publications().stream())
                .filter(other -> other.message().topic().startsWith("t/")
                        && other.message().qos().value() > 0)
                .filter(other -> lastRoutedMillis(other) >= sent.sentMillis())
                .toList();
        long overtaken = overtakenMillis(subscriber, sent, notOlder);
        int mostQueued = notOlder.stream()
                .filter(other -> other.sentMillis() <= overtaken)
                .mapToInt(Publication::transmissions)
                .sum();
        return mostQueued > subscriber.maxQueued()
                && timeline.has(Timeline.Event.QUEUE_DROP, Timeline.ANY_NODE, sent.sentMillis(), overtaken);
    }

    /** An earlier transmission may still be on its way when a later one is acknowledged. */
    private long lastRoutedMillis(Publication sent) {
        return sent.isRetransmitted()
                ? Math.max(sent.acknowledgedMillis(), timeline.settledAfter(sent.lastReadMillis()))
                : sent.acknowledgedMillis();
    }

    /** When the subscriber first received a message that was certainly queued behind the given one. */
    private static long overtakenMillis(
            SimClient subscriber, ClientHistory.Publication sent, List<Publication> others) {
        Set<String> newer = others.stream()
                .filter(other -> other.sentMillis() > sent.acknowledgedMillis())
                .map(other -> other.message().text())
                .collect(Collectors.toSet());
        return subscriber.deliveries().stream()
                .filter(delivery -> newer.contains(delivery.text()))
                .mapToLong(SimClient.Delivery::millis)
                .findFirst()
                .orElse(NEVER);
    }
}
