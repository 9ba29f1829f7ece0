package org.rmqtt.simulator;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.simulator.world.SimQueues;

/** An operator purges a long work queue. That must delete every job from before the request, and none from after the response. */
final class PurgeWorkload implements BacklogWorkload {
    static final String REACHED = "[a long queue was purged]";

    private static final String QUEUE = "backlog";
    private static final long RETRY_MILLIS = 1000;

    private final SimCluster cluster;
    private final Dice dice;
    private final SimQueues queues;
    private final JobPublisher publisher;
    private final SimClient worker;
    private final Reconnector reconnector;
    private boolean isActive = true;

    /** The process that has a request to answer. */
    private Optional<SimProcess> purging = Optional.empty();

    /** When the purge that has succeeded was requested; 0 if none has. */
    private long requestMillis;

    /** When the last request was answered, or its process had ended. */
    private long responseMillis;

    /** Before the nodes start. */
    PurgeWorkload(SimCluster cluster, Dice dice) {
        this.cluster = cluster;
        this.dice = dice;
        this.queues = new SimQueues(cluster, Map.of("queues.0.name", QUEUE, "queues.0.topic_filter", QUEUE));
        this.publisher = new JobPublisher(cluster, dice, QUEUE, List.of(QoS.AT_LEAST_ONCE));
        this.worker = new SimClient(cluster, "worker", true).withMqtt5(16);
        this.reconnector = new Reconnector(cluster, dice, worker);
        worker.subscribe("$share/$queue:" + QUEUE + "/" + QUEUE, QoS.AT_LEAST_ONCE);
    }

    @Override
    public void start(long stepMillis) {
        cluster.await("the queue has a dispatcher", () -> holder().isPresent());
        cluster.scheduler().runFor(RETRY_MILLIS);
        if (!dice.oneIn(3)) {
            // the purge finds expired jobs that have not been dropped yet
            publisher.setExpiry(Math.max(1, stepMillis / 1000 - dice.below(3)));
        }
        publisher.fill(dice.between(50, 300));
        publisher.start();
    }

    @Override
    public Optional<SimNode> holder() {
        return queues.dispatcher();
    }

    /** Retries until a purge has succeeded, with one request at a time. */
    @Override
    public void step() {
        if (isActive && requestMillis == 0) {
            if (!isPurging()) {
                holder().ifPresent(this::purge);
            }
            cluster.scheduler().afterMillis(RETRY_MILLIS, this::step);
        }
    }

    private boolean isPurging() {
        if (purging.filter(process -> !process.isAlive()).isPresent()) {
            onResponse();
        }
        return purging.isPresent();
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void purge(SimNode node) {
        cluster.note("the queue is purged on node" + node.id());
        long now = cluster.scheduler().millis();
        purging = Optional.of(node.process());
        node.onFramework(() -> queues.on(node).orElseThrow().purge(QUEUE).whenComplete((count, failure) -> {
            cluster.note("the purge has returned " + (failure == null ? count : failure));
            onResponse();
            if (failure == null && count > 0) {
                requestMillis = now;
                cluster.coverage().add(REACHED);
                cluster.scheduler().afterMillis(1, () -> publisher.publish(10));
            }
        }));
    }

    private void onResponse() {
        purging = Optional.empty();
        responseMillis = cluster.scheduler().millis();
    }

    @Override
    public void stop() {
        isActive = false;
        publisher.stop();
    }

    @Override
    public Optional<String> unfinished() {
        if (isPurging()) {
            return Optional.of("stuck: a purge has no response");
        }
        reconnector.start();
        return Stream.of(worker, publisher.client())
                .filter(client -> !client.isQuiet())
                .findFirst()
                .map(client -> "stuck: " + client.describe())
                .or(() -> publisher
                        .acknowledged()
                        .filter(job -> job.sentMillis() > responseMillis && !History.mayExpire(job.message()))
                        .filter(job -> !worker.hasReceived(job.message().text()))
                        .findFirst()
                        .map(job -> "lost after a purge: the worker never got " + JobPublisher.describe(job)));
    }

    /** An earlier transmission of a job may still arrive after the purge. */
    @Override
    public Optional<String> violation() {
        return publisher
                .acknowledged()
                .filter(job -> job.acknowledgedMillis() < requestMillis && !job.isRetransmitted())
                .filter(job -> worker.hasReceived(job.message().text()))
                .findFirst()
                .map(job -> "survived a purge: the worker got " + JobPublisher.describe(job));
    }
}
