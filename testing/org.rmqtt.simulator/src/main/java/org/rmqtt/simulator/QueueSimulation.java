package org.rmqtt.simulator;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.rmqtt.api.bridge.BridgeControl.DeadLetter;
import org.rmqtt.queue.Queues;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.simulator.world.SimQueues;

/** One run of a work queue under the faults of a {@link Simulation}. Afterwards the dead letters are retried, and all nodes lose power. */
public final class QueueSimulation {
    /** A backlog drains at the pace of slow workers, one key at a time. */
    private static final long RECOVERY_MILLIS = 600_000;

    private static final long POLL_MILLIS = 500;

    private final Dice dice;
    private final SimCluster cluster;
    private final Scheduler scheduler;
    private final Timeline timeline;
    private final QueueWorkload workload;
    private final SimQueues queues;
    private final QueueCheck check;
    private final FaultBudget budget;
    private final List<Fault> faults;
    private final Set<Integer> skipped;

    /** Whether {@link #drain} has seen all dead letters. */
    private boolean isListed;

    /** A run without the faults at some positions of its schedule. */
    public QueueSimulation(long seed, Set<FaultKind> kinds, Set<Integer> skipped) {
        this.dice = new Dice(seed);
        this.skipped = skipped;
        this.cluster = Draws.cluster(dice);
        this.scheduler = cluster.scheduler();
        this.timeline = new Timeline(cluster);
        this.workload = new QueueWorkload(cluster, dice.split());
        this.queues = workload.queues();
        this.check = new QueueCheck(workload, timeline);
        this.budget = new FaultBudget(cluster, timeline);
        int nodes = cluster.nodes().size();
        this.faults = Draws.faults(dice, Draws.swarm(dice, kinds, nodes), nodes);
    }

    /** Sends a line for everything that happens to a reader. */
    public QueueSimulation narrateTo(Consumer<String> reader) {
        cluster.narrateTo(reader);
        return this;
    }

    /** Runs it, once. */
    public Simulation.Result run() {
        Throwable failure = null;
        try {
            cluster.note(cluster.settings() + " " + workload.policy());
            timeline.start();
            cluster.start();
            workload.connect();
            finish(() -> timeline.isSteady(scheduler.millis() - POLL_MILLIS, scheduler.millis())
                    ? Optional.empty()
                    : Optional.of("not steady: a node is unhealthy without a fault"));
            workload.runSlowly();
            check.needlessTimeout().ifPresent(QueueSimulation::fail);
            runWithBadMessages();
            injectFaults();
            Set<String> deadLetters = drain();
            if (isListed) {
                check.disorder(deadLetters).ifPresent(QueueSimulation::fail);
            }
            check.overlap().ifPresent(QueueSimulation::fail);
            BackpressureCheck.violation(cluster, timeline).ifPresent(QueueSimulation::fail);
            audit();
        } catch (Scheduler.Failure e) {
            failure = e.getCause();
        } catch (AssertionError e) {
            failure = e;
        }
        return new Simulation.Result(
                failure,
                scheduler.traceHash(),
                faults.size(),
                workload.receipts().size(),
                cluster.coverage().reached());
    }

    private static void fail(String problem) {
        throw new AssertionError(problem);
    }

    private void runWithBadMessages() {
        drain();
        long start = scheduler.millis();
        workload.publishMixed();
        drain();
        check.costOfBadMessages(start, scheduler.millis()).ifPresent(QueueSimulation::fail);
    }

    private void injectFaults() {
        workload.start();
        long end = Draws.WORKLOAD_MILLIS;
        for (int i = 0; i < faults.size(); i++) {
            Fault fault = faults.get(i);
            if (!skipped.contains(i)) {
                scheduler.afterMillis(fault.startMillis() - 5, () -> workload.publish(5));
                scheduler.afterMillis(fault.startMillis(), () -> begin(fault));
                end = Math.max(end, fault.startMillis() + fault.durationMillis() + POLL_MILLIS);
            }
        }
        scheduler.runFor(end);
        workload.stop();
    }

    /** Half of the faults hit the node that dispatches the queue. */
    private void begin(Fault drawn) {
        int target = queues.dispatcher()
                .filter(node -> drawn.seed() % 2 == 0)
                .map(node -> (int) node.id() - 1)
                .orElse(drawn.target());
        Runnable end = new Fault(drawn.kind(), drawn.startMillis(), drawn.durationMillis(), target, drawn.seed())
                .begin(cluster, budget);
        scheduler.afterMillis(drawn.durationMillis(), () -> {
            cluster.note("FAULT " + drawn.kind() + " ends");
            end.run();
        });
    }

    /** Runs until the queue is empty and every acknowledged message is accounted for; returns the dead letters. */
    private Set<String> drain() {
        Set<String> deadLetters = new TreeSet<>();
        finish(() -> unfinished().or(() -> {
            deadLetters.clear();
            long listed = 0;
            for (Queues each : queues.all()) {
                List<DeadLetter> letters = await(each.deadLetters(QueueWorkload.QUEUE, Integer.MAX_VALUE));
                letters.forEach(letter ->
                        deadLetters.add(SimClient.text(letter.message().payload())));
                listed += letters.size();
            }
            // with little memory only the first ones are listed; the audit then shows whether the others exist
            isListed = listed >= queues.sum("dead_letters");
            return isListed || listed == 0 ? check.loss(deadLetters) : Optional.empty();
        }));
        check.wrongDelivery().ifPresent(QueueSimulation::fail);
        for (String metric : List.of("redelivered", "timeouts", "dead_lettered")) {
            if (queues.sum(metric) > 0) {
                cluster.coverage().add("[queue: " + metric + "]");
            }
        }
        return deadLetters;
    }

    private Optional<String> unfinished() {
        cluster.nodes().forEach(SimNode::start);
        if (!cluster.nodes().stream().allMatch(SimNode::isHealthy)
                || queues.all().size() < cluster.nodes().size()) {
            return Optional.of("not ready: a node does not accept clients");
        }
        if (queues.dispatcher().isEmpty() || queues.sum("messages") > 0) {
            return Optional.of("stuck: the queue has no dispatcher, or does not drain: "
                    + queues.all().stream().map(Queues::queues).toList());
        }
        return workload.publishers().stream()
                .filter(each -> !each.isQuiet())
                .findFirst()
                .map(each -> "stuck: " + each.describe());
    }

    /** The dead letters must survive a power loss while they are retried, and then be processed. */
    private void audit() {
        workload.cure();
        retryDeadLetters();
        workload.publish(10);
        scheduler.runFor(dice.below(100));
        List<SimNode> victims =
                dice.oneIn(2) ? cluster.nodes() : queues.dispatcher().stream().toList();
        cluster.note("AUDIT: nodes " + victims.stream().map(SimNode::id).toList() + " lose power");
        victims.forEach(SimNode::losePower);
        workload.dropSilent();
        // an abandoned connection still gets messages, each of which times out
        for (int round = 0; !drain().isEmpty(); round++) {
            if (round == 100) {
                fail("stuck: dead letters remain although all are retried");
            }
            retryDeadLetters();
        }
    }

    private void retryDeadLetters() {
        queues.all().forEach(each -> await(each.retryDeadLetters(QueueWorkload.QUEUE, "")));
    }

    private <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        cluster.await("the plug-in answers", future::isDone);
        return future.join();
    }

    private void finish(Supplier<Optional<String>> unfinished) {
        long deadline = scheduler.millis() + RECOVERY_MILLIS;
        Optional<String> problem;
        do {
            scheduler.runFor(POLL_MILLIS);
            problem = unfinished.get();
        } while (problem.isPresent() && scheduler.millis() < deadline);
        problem.ifPresent(QueueSimulation::fail);
    }
}
