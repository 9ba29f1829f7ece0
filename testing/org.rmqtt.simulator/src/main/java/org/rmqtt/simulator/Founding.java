package org.rmqtt.simulator;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/**
 * Starts a cluster by growing it: node 1 runs standalone with an offline subscriber, and then founds the cluster with empty nodes. A
 * fault hits it when the cluster has formed. The subscriber must get every message that any node has acknowledged.
 */
final class Founding {
    static final String REACHED = "[a standalone node founded the cluster]";

    private static final String TOPIC = "archive";

    private static final List<FaultKind> DELAYING = List.of(
            FaultKind.PAUSE,
            FaultKind.STALL,
            FaultKind.SLOW_DISK,
            FaultKind.CRASH,
            FaultKind.POWER,
            FaultKind.PARTITION);

    private final SimCluster cluster;
    private final Scheduler scheduler;
    private final Dice dice;
    private final SimNode founder;
    private final SimClient subscriber;
    private final JobPublisher publisher;

    Founding(SimCluster cluster, Dice dice) {
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.dice = dice;
        this.founder = cluster.node(1);
        this.subscriber = new SimClient(cluster, TOPIC, false);
        this.publisher = new JobPublisher(cluster, dice, TOPIC, List.of(QoS.AT_LEAST_ONCE, QoS.EXACTLY_ONCE));
    }

    /** Returns when the cluster is complete, and the subscriber has everything. */
    void run(Set<FaultKind> kinds, FaultBudget budget, RunCheck check) {
        cluster.coverage().add(REACHED);
        runStandalone();
        grow();
        // a client that the founder has never seen
        JobPublisher newcomer = new JobPublisher(cluster, dice, TOPIC + "/new", List.of(QoS.AT_LEAST_ONCE));
        newcomer.connect();
        newcomer.start();
        publisher.start();
        List<FaultKind> possible = DELAYING.stream().filter(kinds::contains).toList();
        if (!possible.isEmpty()) {
            inject(new Fault(dice.pick(possible), 0, dice.between(100, 15_000), 0, dice.next()), budget);
        }
        List<JobPublisher> publishers = List.of(publisher, newcomer);
        publishers.forEach(JobPublisher::stop);
        Reconnector reconnector = new Reconnector(cluster, dice, subscriber);
        check.awaitSteadyState();
        reconnector.start();
        check.await(() -> unfinished(publishers));
        reconnector.stop();
        publishers.forEach(JobPublisher::disconnect);
    }

    private void runStandalone() {
        founder.startStandalone();
        cluster.await("the founder is ready", founder::isReady);
        subscriber.subscribe(TOPIC + "/#", QoS.EXACTLY_ONCE);
        subscriber.connect(founder);
        cluster.await("the subscriber is subscribed", subscriber::isQuiet);
        subscriber.disconnect();
        publisher.fill(dice.below(40));
    }

    /** The founder gets the cluster plug-in while it runs, or with a restart. No cluster forms before that. */
    private void grow() {
        if (dice.oneIn(2)) {
            founder.startPlugin();
        } else {
            founder.terminate();
            cluster.await("the founder has shut down", () -> founder.process() == null);
            founder.start();
        }
        cluster.await("the founder has a log server", () -> founder.applier() != null);
        cluster.nodes().forEach(SimNode::start);
        cluster.await("the cluster has formed", () -> cluster.log().leader() != 0);
    }

    private void inject(Fault fault, FaultBudget budget) {
        scheduler.runFor(dice.below(dice.pick(List.of(1, 20, 500, 2000))));
        Runnable end = fault.beginOn(founder, cluster, budget);
        scheduler.runFor(fault.durationMillis());
        cluster.note("FAULT " + fault.kind() + " ends");
        end.run();
    }

    private Optional<String> unfinished(List<JobPublisher> publishers) {
        if (subscriber.session() > 1) {
            RunCheck.fail("lost session: " + subscriber.id() + " did not survive the founding");
        }
        return Stream.concat(Stream.of(subscriber), publishers.stream().map(JobPublisher::client))
                .filter(client -> !client.isQuiet())
                .findFirst()
                .map(client -> "stuck: " + client.describe())
                .or(() -> publishers.stream()
                        .flatMap(JobPublisher::acknowledged)
                        .filter(sent -> !subscriber.hasReceived(sent.message().text()))
                        .findFirst()
                        .map(sent -> "lost in the founding: the founder's subscriber never got "
                                + JobPublisher.describe(sent)));
    }
}
