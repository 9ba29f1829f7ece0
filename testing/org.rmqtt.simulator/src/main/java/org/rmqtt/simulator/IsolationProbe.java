package org.rmqtt.simulator;

import java.util.Optional;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.Timeline.Event;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/**
 * Checks that failures are isolated. Two clean clients exchange messages on a topic of their own. While their two nodes are healthy,
 * each PUBACK takes at most a second longer than usual, whatever other nodes and sessions wait for.
 */
final class IsolationProbe {
    /** Counted when a message was in flight while another node was unhealthy. */
    static final String MEASURED_UNDER_FAULT = "[PUBACK timed while another node was unhealthy]";

    /** A second, and the round trips of a slow client and a slow network. */
    private static final long BOUND_MILLIS = 1400;

    private static final long INTERVAL_MILLIS = 400;
    private static final String TOPIC = "probe";

    private final SimCluster cluster;
    private final Timeline timeline;
    private final SimNode from;
    private final SimNode to;
    private final SimClient publisher;
    private final SimClient subscriber;
    private boolean isStopped;

    IsolationProbe(SimCluster cluster, Timeline timeline, SimNode from, SimNode to) {
        this.cluster = cluster;
        this.timeline = timeline;
        this.from = from;
        this.to = to;
        this.publisher = new SimClient(cluster, "probe-publisher", true);
        this.subscriber = new SimClient(cluster, "probe-subscriber", true);
    }

    void start() {
        subscriber.subscribe(TOPIC, QoS.AT_LEAST_ONCE);
        tick();
    }

    void stop() {
        isStopped = true;
    }

    private void tick() {
        if (isStopped) {
            return;
        }
        stayConnected(publisher, from);
        stayConnected(subscriber, to);
        if (publisher.isQuiet()) {
            publisher.publish(TOPIC, "probe " + publisher.publications().size(), QoS.AT_LEAST_ONCE);
        }
        cluster.scheduler().afterMillis(INTERVAL_MILLIS, this::tick);
    }

    private static void stayConnected(SimClient client, SimNode node) {
        if (!client.hasSocket() || client.isBrokerSilent()) {
            client.close();
            client.connect(node);
        }
    }

    Optional<String> violation() {
        return publisher.publications().stream()
                .filter(this::isLate)
                .findFirst()
                .map(sent -> "not isolated: '%s' from node %d to node %d, sent at %d ms, had no PUBACK after %d ms"
                        .formatted(sent.message().text(), from.id(), to.id(), sent.sentMillis(), BOUND_MILLIS));
    }

    private boolean isLate(Publication sent) {
        long deadline = sent.sentMillis() + BOUND_MILLIS;
        // a node that has rejoined pauses its clients for up to the timeout
        long since = sent.sentMillis() - cluster.settings().downTimeout().toMillis();
        boolean isMeasured = deadline
                        < Math.min(
                                timeline.now(),
                                publisher.visits().get(sent.visit()).endMillis())
                && isUnaffected(from, since, deadline)
                && isUnaffected(to, since, deadline)
                && !timeline.wasBroken(from.id(), to.id(), since, deadline);
        if (isMeasured && timeline.has(Event.UNHEALTHY, Timeline.ANY_NODE, sent.sentMillis(), sent.sentMillis())) {
            cluster.coverage().add(MEASURED_UNDER_FAULT);
        }
        return isMeasured && sent.acknowledgedMillis() > deadline;
    }

    private boolean isUnaffected(SimNode node, long since, long until) {
        return !timeline.has(Event.UNHEALTHY, node.id(), since, until)
                && !timeline.has(Event.FAILURE, node.id(), since, until);
    }
}
