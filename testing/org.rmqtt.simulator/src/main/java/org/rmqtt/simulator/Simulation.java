package org.rmqtt.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.Command;

/**
 * One run: a cluster, a workload and a schedule of overlapping faults, all decided by a seed. After the last fault has ended, the
 * cluster must finish everything within {@value RunCheck#RECOVERY_MILLIS} simulated milliseconds.
 */
public final class Simulation {
    /** A fault may wait so long for a delicate moment. */
    private static final long AMBUSH_MILLIS = 2000;

    private static final int SHORT_FAULT_MILLIS = 2000;

    private final Dice dice;
    private final SimCluster cluster;
    private final Scheduler scheduler;
    private final Workload workload;
    private final Timeline timeline;
    private final RunCheck check;
    private final FaultBudget budget;
    private final List<Fault> faults;
    private final Set<Integer> skipped;
    private final boolean stallsAtCommits;
    private final Optional<QuotaCheck> quotas;
    private final Optional<BacklogWorkload> backlog;
    private final Set<FaultKind> kinds;

    /** The fault that begins just after the step of the {@link #backlog}. */
    private final Fault aimed;

    /** Faults that begin as soon as a repeated message is acknowledged. */
    private final List<Fault> inAmbush = new ArrayList<>();

    /**
     * What a run has shown.
     *
     * @param failure null if the run has passed
     * @param faults how many faults its schedule has, skipped ones included
     * @param reached the rare paths that it has reached
     */
    public record Result(Throwable failure, long traceHash, int faults, int deliveries, Set<String> reached) {
        /** The kind of the failure, without its details; empty if there is none. */
        public String kind() {
            String message = failure == null ? "" : String.valueOf(failure.getMessage());
            return failure == null || failure instanceof AssertionError
                    ? message.split(":")[0]
                    : failure.getClass().getName();
        }
    }

    /** A run without the faults at some positions of its schedule. */
    public Simulation(long seed, Set<FaultKind> kinds, Set<Integer> skipped) {
        this.dice = new Dice(seed);
        this.skipped = skipped;
        this.cluster = Draws.cluster(dice);
        this.scheduler = cluster.scheduler();
        this.timeline = new Timeline(cluster);
        this.workload = new Workload(cluster, dice.split());
        this.kinds = kinds;
        boolean hasQuotas = cluster.nodes().size() > 1 && !cluster.hasDefaults() && dice.below(5) < 2;
        this.backlog = hasQuotas ? Optional.empty() : drawBacklog();
        this.check = new RunCheck(cluster, workload, backlog, timeline);
        timeline.setClients(workload.clients());
        timeline.setOverflows(new QueueOverflows(workload, timeline)::mayHaveDropped);
        List<FaultKind> swarm = Draws.swarm(dice, kinds, cluster.nodes().size());
        this.budget = new FaultBudget(cluster, timeline);
        if (backlog.filter(GroupWorkload.class::isInstance).isPresent()) {
            budget.expectHandover(GroupWorkload.LEAVER);
        }
        this.stallsAtCommits = swarm.contains(FaultKind.STALL);
        new Durability(cluster, workload.clients(), timeline).watch();
        this.faults = Draws.faults(dice, swarm, cluster.nodes().size());
        this.aimed = faults.stream()
                .filter(fault -> fault.kind().endsProcess())
                .findFirst()
                .orElse(faults.getFirst());
        this.quotas = hasQuotas ? Optional.of(new QuotaCheck(cluster, dice.split())) : Optional.empty();
    }

    private Optional<BacklogWorkload> drawBacklog() {
        return switch (dice.below(5)) {
            case 0, 1 -> Optional.of(new GroupWorkload(cluster, timeline, dice.split()));
            case 2, 3 -> Optional.of(new PurgeWorkload(cluster, dice.split()));
            default -> Optional.empty();
        };
    }

    /** Sends a line for everything that happens to a reader. */
    public Simulation narrateTo(Consumer<String> reader) {
        cluster.narrateTo(reader);
        return this;
    }

    /** Runs it, once. */
    public Result run() {
        Throwable failure = null;
        try {
            cluster.note(cluster.settings() + (cluster.hasDefaults() ? ", every key unset" : ""));
            timeline.start();
            if (cluster.nodes().size() > 1 && dice.oneIn(5)) {
                new Founding(cluster, dice.split()).run(kinds, budget, check);
            }
            cluster.start();
            workload.connect();
            check.awaitSteadyState();
            LatencyCheck.run(cluster);
            backlog.ifPresent(each -> each.start(aimed.startMillis()));
            IsolationProbe probe =
                    new IsolationProbe(cluster, timeline, dice.pick(cluster.nodes()), dice.pick(cluster.nodes()));
            probe.start();
            injectFaults();
            probe.stop();
            check.judge();
            probe.violation().ifPresent(RunCheck::fail);
            BackpressureCheck.violation(cluster, timeline).ifPresent(RunCheck::fail);
            KeepAliveCheck.violation(
                            workload.clients(),
                            timeline,
                            cluster.settings().downTimeout().toMillis())
                    .ifPresent(RunCheck::fail);
            if (BrokenLinkCheck.appliesTo(cluster.settings()) && dice.oneIn(2)) {
                check.awaitSteadyState();
                new BrokenLinkCheck(cluster, workload, dice).run();
                check.judge();
            }
            audit();
            check.retained().verifyReplay(dice.pick(cluster.nodes()));
            if (quotas.isPresent()) {
                check.awaitSteadyState();
                quotas.get().run();
            } else if (cluster.nodes().size() > 1 && dice.oneIn(3)) {
                check.awaitSteadyState();
                TransferCheck.run(cluster, dice);
            }
            if (cluster.hasDefaults()) {
                check.awaitSteadyState();
                AbsenceCheck.run(cluster, check, dice);
            }
        } catch (Scheduler.Failure e) {
            failure = e.getCause();
        } catch (AssertionError e) {
            failure = e;
        }
        int deliveries = workload.clients().stream()
                .mapToInt(client -> client.deliveries().size())
                .sum();
        return new Result(
                failure,
                scheduler.traceHash(),
                faults.size(),
                deliveries,
                cluster.coverage().reached());
    }

    private void injectFaults() {
        workload.setActive(true);
        workload.clients()
                .forEach(client ->
                        client.onRepeatAcknowledged(() -> List.copyOf(inAmbush).forEach(this::begin)));
        long end = Draws.WORKLOAD_MILLIS;
        for (int i = 0; i < faults.size(); i++) {
            boolean isAimed = backlog.isPresent() && faults.get(i).equals(aimed);
            if (isAimed) {
                scheduleStep(backlog.orElseThrow(), !skipped.contains(i));
            }
            if (!skipped.contains(i)) {
                if (!isAimed) {
                    schedule(faults.get(i));
                }
                end = Math.max(end, faults.get(i).startMillis() + faults.get(i).durationMillis() + 2 * AMBUSH_MILLIS);
            }
        }
        long activeUntil = scheduler.millis() + end;
        cluster.log().onCommit(command -> {
            if (scheduler.millis() < activeUntil) {
                stirAt(command);
            }
        });
        scheduler.runFor(end);
        workload.setActive(false);
        backlog.ifPresent(BacklogWorkload::stop);
    }

    /** The fault hits the node that has the backlog, while that is likely to work on it. */
    private void scheduleStep(BacklogWorkload target, boolean hasFault) {
        int lead = 1 + dice.below(dice.pick(List.of(5, 20, 100, 400)));
        scheduler.afterMillis(aimed.startMillis() - lead, () -> {
            SimNode node = target.holder().orElse(cluster.nodes().get(aimed.target()));
            target.step();
            prepare(aimed, lead);
            if (hasFault) {
                scheduler.afterMillis(lead, () -> endLater(aimed, aimed.beginOn(node, cluster, budget)));
            }
        });
    }

    private void schedule(Fault fault) {
        Dice its = new Dice(~fault.seed());
        int lead = its.pick(List.of(2, 10, 50));
        long wait = its.oneIn(2) ? AMBUSH_MILLIS : 0;
        scheduler.afterMillis(fault.startMillis() - lead, () -> prepare(fault, lead));
        scheduler.afterMillis(fault.startMillis(), () -> {
            inAmbush.add(fault);
            if (wait > 0) {
                scheduler.afterMillis(wait - lead, () -> prepare(fault, lead));
            }
            scheduler.afterMillis(wait, () -> begin(fault));
        });
    }

    /** Clients are busy when a fault begins, and some threads sleep through a short one, with work in hand. */
    private void prepare(Fault fault, int leadMillis) {
        workload.stir(2 * leadMillis);
        if (stallsAtCommits && fault.durationMillis() < SHORT_FAULT_MILLIS) {
            for (int i = dice.below(4); i > 0; i--) {
                stall(dice.pick(cluster.nodes()), (int) fault.durationMillis() + SHORT_FAULT_MILLIS);
            }
        }
    }

    private void begin(Fault fault) {
        if (inAmbush.remove(fault)) {
            endLater(fault, fault.begin(cluster, budget));
        }
    }

    private void endLater(Fault fault, Runnable end) {
        scheduler.afterMillis(fault.durationMillis() - 5, () -> workload.stir(10));
        scheduler.afterMillis(fault.durationMillis(), () -> {
            cluster.note("FAULT " + fault.kind() + " ends");
            end.run();
            // the other nodes are busy when one returns
            for (int i = stallsAtCommits ? dice.below(4) : 0; i > 0; i--) {
                stall(dice.pick(cluster.nodes()), 1500);
            }
        });
    }

    /** The nodes learn of a command at different times, their loops later still, and clients act meanwhile. */
    private void stirAt(Command command) {
        SimNode node = dice.pick(cluster.nodes());
        switch (command) {
            case Command.NodeUp _, Command.NodeDown _ -> workload.stir(10);
            case Command.Keep keep
            when dice.oneIn(keep.copies().size() == 1 ? 2 : 10) -> {
                node = cluster.node(keep.origin().id());
                workload.bounce(dice.pick(keep.inboxes()).clientId(), node);
            }
            default -> {
                if (!dice.oneIn(10)) {
                    return;
                }
            }
        }
        if (stallsAtCommits) {
            stall(node, 300);
        }
    }

    private void stall(SimNode node, int maxMillis) {
        scheduler.afterMillis(dice.between(1, maxMillis), Fault.stall(node, dice));
    }

    /**
     * A follower's replica can be wrong without any client noticing. So one more message is queued for the subscribers, and the node of
     * one loses power. The message must arrive without that node, and nothing acknowledged may be delivered again. In
     * half of the runs all nodes lose power instead, so that everything must come from the disks.
     */
    private void audit() {
        List<SimClient> clients = workload.clients();
        List<Integer> before =
                clients.stream().map(client -> client.deliveries().size()).toList();
        List<SimClient> subscribers = check.history()
                .persistentSubscribers()
                .filter(client -> !client.subscriptions().isEmpty())
                .toList();
        subscribers.forEach(SimClient::turnDeaf);
        SimClient publisher = workload.publishOnce();
        if (!scheduler.runUntil(publisher::isQuiet, RunCheck.RECOVERY_MILLIS)) {
            throw new AssertionError("stuck: " + publisher.describe());
        }
        List<SimClient.Visit> visits = dice.pick(subscribers).visits();
        SimNode node = cluster.node(visits.get(visits.size() - 1).node());
        List<SimNode> victims = dice.oneIn(2) ? cluster.nodes() : List.of(node);
        cluster.note("AUDIT: nodes " + victims.stream().map(SimNode::id).toList() + " lose power");
        victims.forEach(SimNode::losePower);
        clients.stream()
                .filter(client -> client.isBrokerSilent() || subscribers.contains(client))
                .forEach(client -> client.drop(false));
        if (victims.size() < cluster.nodes().size()) {
            History history = check.history();
            check.finish(history::unfinished, RunCheck.POLL_MILLIS, history);
        }
        check.judge();
        for (int i = 0; i < clients.size(); i++) {
            History.redelivery(clients.get(i), before.get(i)).ifPresent(RunCheck::fail);
        }
    }
}
