package org.rmqtt.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.rmqtt.api.broker.ZoneReport;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.ClusterSettings;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.world.Limits;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/**
 * One run with six nodes in three zones. A zone is destroyed with its disks under traffic and is replaced, and then another one. No check
 * excuses these disks. The cluster must report that it can lose a zone before each, and serve all clients twice {@code node_down_timeout} after it.
 */
final class ZoneSimulation {
    private static final int NODES = 6;
    private static final List<String> ZONES = List.of("a", "b", "c");

    private final Dice dice;
    private final SimCluster cluster;
    private final Scheduler scheduler;
    private final Workload workload;
    private final Timeline timeline;
    private final RunCheck check;

    ZoneSimulation(long seed) {
        dice = new Dice(seed);
        cluster = new SimCluster(
                dice.next(),
                new SimCluster.Settings(
                        NODES,
                        ClusterSettings.DEFAULT.nodeDownTimeout(),
                        dice.pick(List.of(512 << 10, 64 << 20)),
                        256 << 20,
                        dice.oneIn(4) ? new ReplicaPolicy(3, 2) : ReplicaPolicy.DEFAULT,
                        Limits.draw(dice)));
        scheduler = cluster.scheduler();
        timeline = new Timeline(cluster);
        workload = new Workload(cluster, dice.split());
        check = new RunCheck(cluster, workload, Optional.empty(), timeline);
        timeline.setClients(workload.clients());
        timeline.setOverflows(new QueueOverflows(workload, timeline)::mayHaveDropped);
        new Durability(cluster, workload.clients(), timeline).watch();
    }

    ZoneSimulation narrateTo(Consumer<String> reader) {
        cluster.narrateTo(reader);
        return this;
    }

    Simulation.Result run() {
        Throwable failure = null;
        try {
            start();
            int first = dice.below(ZONES.size());
            loseAndReplace(ZONES.get(first));
            loseAndReplace(ZONES.get((first + dice.between(1, 2)) % ZONES.size()));
            workload.setActive(false);
            check.judge();
        } catch (Scheduler.Failure e) {
            failure = e.getCause();
        } catch (AssertionError e) {
            failure = e;
        }
        int deliveries = workload.clients().stream()
                .mapToInt(client -> client.deliveries().size())
                .sum();
        Set<String> reached = cluster.coverage().reached();
        return new Simulation.Result(failure, scheduler.traceHash(), 0, deliveries, reached);
    }

    /** In a third of the runs, the sessions and their messages are older than the zones. */
    private void start() {
        if (dice.oneIn(2)) {
            // the Raft plug-in would choose such voters
            cluster.log().limitVoters(ZONES.size());
        }
        boolean isLabelledLate = dice.oneIn(3);
        if (!isLabelledLate) {
            label();
        }
        timeline.start();
        cluster.start();
        workload.connect();
        check.awaitSteadyState();
        workload.setActive(true);
        scheduler.runFor(dice.between(500, 3000));
        if (isLabelledLate) {
            label();
        }
    }

    private void label() {
        cluster.nodes().forEach(node -> node.setZone(ZONES.get((int) node.id() % ZONES.size())));
    }

    private void loseAndReplace(String zone) {
        awaitRedundancy(zone);
        workload.stir(20);
        scheduler.runFor(dice.between(0, 20));
        List<SimNode> lost = cluster.nodes().stream()
                .filter(node -> node.zone().equals(zone))
                .toList();
        cluster.note("ZONE " + zone + " is destroyed");
        cluster.expectDamage();
        for (SimNode node : lost) {
            node.losePower();
            node.disk().wipe();
        }
        requireService(zone);
        workload.setActive(true);
        scheduler.runFor(dice.between(1, 1000));
        cluster.note("ZONE " + zone + " is replaced");
        lost.forEach(SimNode::start);
        cluster.await("the new nodes are ready", () -> lost.stream().allMatch(SimNode::isReady));
    }

    private void awaitRedundancy(String zone) {
        SimNode asked = dice.pick(cluster.nodes());
        long deadline = scheduler.millis() + RunCheck.RECOVERY_MILLIS;
        ZoneReport report;
        do {
            scheduler.runFor(dice.between(1, 1000));
            CompletableFuture<ZoneReport> answer =
                    asked.broker().runtime().zones().toCompletableFuture();
            cluster.await("the report on zones", answer::isDone);
            report = answer.join();
            if (scheduler.millis() > deadline) {
                RunCheck.fail("not repaired: zone " + zone + " cannot be lost: " + report);
            }
        } while (!report.warning().isEmpty()
                || report.zones().stream().filter(ZoneReport.Zone::canBeLost).count() < ZONES.size());
    }

    /** Clients notice the loss within {@code node_down_timeout}, as a Keep Alive would tell them. */
    private void requireService(String zone) {
        long timeout = cluster.settings().downTimeout().toMillis();
        long deadline = scheduler.millis() + 2 * timeout;
        scheduler.runFor(dice.between(1, (int) timeout));
        workload.setActive(false);
        workload.clients().stream().filter(SimClient::isBrokerSilent).forEach(client -> client.drop(false));
        List<SimClient> waiting = new ArrayList<>(workload.publishOnEach());
        while (upNodes() > NODES - 2 && scheduler.millis() < deadline) {
            scheduler.runFor(100);
        }
        for (SimNode node : cluster.nodes()) {
            if (node.isReady()) {
                SimClient newcomer = new SimClient(cluster, "newcomer-" + zone + node.id(), false);
                workload.publishOnce(newcomer, QoS.AT_LEAST_ONCE);
                newcomer.connect(node);
                waiting.add(newcomer);
            }
        }
        scheduler.runUntil(() -> waiting.stream().allMatch(SimClient::isQuiet), deadline - scheduler.millis());
        for (SimClient client : waiting) {
            if (!client.isQuiet()) {
                RunCheck.fail(
                        "not served: " + 2 * timeout + " ms after zone " + zone + " was lost, " + client.describe());
            }
        }
        waiting.stream().filter(client -> !workload.clients().contains(client)).forEach(workload::adopt);
    }

    private int upNodes() {
        return cluster.log().state().with(state -> state.nodes().size());
    }
}
