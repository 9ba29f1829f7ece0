package org.rmqtt.simulator;

import java.util.Optional;
import java.util.function.Supplier;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** Lets a cluster recover from its faults, and then checks what its clients have seen. */
final class RunCheck {
    static final long RECOVERY_MILLIS = 90_000;
    static final long POLL_MILLIS = 500;

    /** Late duplicates get this long to arrive. */
    private static final long GRACE_MILLIS = 3000;

    private final SimCluster cluster;
    private final Scheduler scheduler;
    private final Workload workload;
    private final Timeline timeline;
    private final PresenceCheck presence;
    private final Optional<BacklogWorkload> backlog;

    RunCheck(SimCluster cluster, Workload workload, Optional<BacklogWorkload> backlog, Timeline timeline) {
        this.backlog = backlog;
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.workload = workload;
        this.timeline = timeline;
        this.presence = new PresenceCheck(cluster);
    }

    static void fail(String problem) {
        throw new AssertionError(problem);
    }

    void awaitSteadyState() {
        long deadline = scheduler.millis() + RECOVERY_MILLIS;
        do {
            scheduler.runFor(POLL_MILLIS);
            if (scheduler.millis() > deadline) {
                fail("not steady: a node or a link is unhealthy without a fault");
            }
        } while (!timeline.isSteady(scheduler.millis() - POLL_MILLIS, scheduler.millis()));
    }

    History history() {
        return new History(workload.clients(), timeline);
    }

    RetainedCheck retained() {
        return new RetainedCheck(cluster, workload.clients(), timeline);
    }

    /** Starts all nodes, lets them finish, and checks the history. */
    void judge() {
        History history = history();
        Supplier<Optional<String>> unfinished = () -> {
            cluster.nodes().forEach(SimNode::start);
            Optional<String> ofBacklog = backlog.flatMap(BacklogWorkload::unfinished);
            return history.unfinished()
                    .or(() -> ofBacklog)
                    .or(workload::rivalry)
                    .or(this::divergence)
                    .or(() -> presence.violation(workload.clients()));
        };
        poll(unfinished, POLL_MILLIS)
                .ifPresent(problem -> fail(history.violation().orElse(problem)));
        finish(unfinished, GRACE_MILLIS, history);
        backlog.flatMap(BacklogWorkload::violation).ifPresent(RunCheck::fail);
    }

    /** Runs in steps until nothing is unfinished, and checks the history. */
    void finish(Supplier<Optional<String>> unfinished, long stepMillis, History history) {
        Optional<String> problem = poll(unfinished, stepMillis);
        history.violation().or(() -> problem).ifPresent(RunCheck::fail);
    }

    /** Returns what is still unfinished at the deadline. */
    private Optional<String> poll(Supplier<Optional<String>> unfinished, long stepMillis) {
        long deadline = scheduler.millis() + RECOVERY_MILLIS;
        Optional<String> problem;
        do {
            scheduler.runFor(stepMillis);
            problem = unfinished.get();
        } while (problem.isPresent() && scheduler.millis() < deadline);
        return problem;
    }

    /** Runs until nothing is unfinished, and fails if that takes too long. */
    void await(Supplier<Optional<String>> unfinished) {
        poll(unfinished, POLL_MILLIS).ifPresent(RunCheck::fail);
    }

    /** In the end all nodes are members with the same retained messages, and every persistent session has its replicas. */
    private Optional<String> divergence() {
        if (!cluster.nodes().stream()
                .allMatch(node -> node.isReady() && !node.broker().cluster().isWithdrawn())) {
            return Optional.of("not ready: a node does not accept clients");
        }
        Optional<String> problem = retained().problem();
        if (problem.isPresent() || cluster.nodes().size() == 1) {
            return problem;
        }
        if (cluster.log().state().with(state -> state.nodes().size())
                < cluster.nodes().size()) {
            return Optional.of("not a member: a node has not joined the cluster again");
        }
        return cluster.log().state().copies().keySet().stream()
                        .allMatch(nodes ->
                                nodes.size() == cluster.settings().policy().replicas())
                ? Optional.empty()
                : Optional.of("replicas: a session has too few or too many");
    }
}
