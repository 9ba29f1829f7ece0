package org.rmqtt.simulator.world;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.rmqtt.api.queue.QueueControl;
import org.rmqtt.queue.Queues;
import org.rmqtt.simulator.kernel.SimProcess;

/** The plug-in {@code rmqtt-queue} on every node of a cluster. It starts with each process. */
public final class SimQueues {
    private final SimCluster cluster;
    private final Map<Long, Running> running = new TreeMap<>();
    private Map<String, ?> properties;

    private record Running(SimProcess process, Queues queues) {}

    /** Before the cluster starts. */
    public SimQueues(SimCluster cluster, Map<String, ?> properties) {
        this.cluster = cluster;
        this.properties = properties;
        cluster.nodes().forEach(node -> node.onBoot(() -> open(node)));
    }

    private void open(SimNode node) {
        if (on(node).isEmpty() && node.broker() != null) {
            SimProcess process = node.process();
            Queues queues = new Queues(node.broker().runtime(), node::brokerMillis, process.randomLong());
            running.put(node.id(), new Running(process, queues));
            queues.configure(properties);
        }
    }

    /** Empty while the plug-in does not run there. */
    public Optional<Queues> on(SimNode node) {
        return Optional.ofNullable(running.get(node.id()))
                .filter(each -> each.process == node.process())
                .map(Running::queues);
    }

    /** The plug-in on all nodes where it runs. */
    public List<Queues> all() {
        return cluster.nodes().stream().flatMap(node -> on(node).stream()).toList();
    }

    /** The sum of a gauge or counter over all nodes and queues. */
    public long sum(String metric) {
        return all().stream()
                .flatMap(queues -> queues.queues().stream())
                .mapToLong(view ->
                        view.gauges().getOrDefault(metric, view.counters().getOrDefault(metric, 0L)))
                .sum();
    }

    /** The node that dispatches the first queue, if any. */
    public Optional<SimNode> dispatcher() {
        return cluster.nodes().stream()
                .filter(node -> on(node).flatMap(
                                queues -> queues.queues().stream().findFirst())
                        .filter(QueueControl.View::isHere)
                        .isPresent())
                .findFirst();
    }

    /** Starts the plug-in on a node unless it runs. */
    public void start(SimNode node) {
        node.onFramework(() -> open(node));
    }

    /** Stops it. */
    public void stop(SimNode node) {
        node.onFramework(() -> on(node).ifPresent(queues -> {
            running.remove(node.id());
            queues.close();
        }));
    }

    /** Changes the configuration of all nodes. */
    public void configure(Map<String, ?> newProperties) {
        properties = newProperties;
        cluster.nodes()
                .forEach(node -> node.onFramework(() -> on(node).ifPresent(queues -> queues.configure(properties))));
    }
}
