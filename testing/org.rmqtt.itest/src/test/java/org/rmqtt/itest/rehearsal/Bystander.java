package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** Keeps connecting to the nodes that a procedure does not concern. */
final class Bystander {
    private static final long INTERVAL_MILLIS = 200;

    private final Site site;
    private final Duration limit;
    private final AtomicLong longestMillis = new AtomicLong();

    /** Something that an operator does. */
    interface Procedure {
        void run() throws Exception;
    }

    Bystander(Site site, Duration limit) {
        this.site = site;
        this.limit = limit;
    }

    /** Runs a procedure, during which all other nodes must accept each CONNECT within the limit. */
    void during(Node concerned, Procedure procedure) throws Exception {
        watch(node -> !node.equals(concerned), "CONNECT beside " + concerned.name, procedure);
    }

    /** Runs a procedure, during which every node must accept each CONNECT within the limit. */
    void onAllNodes(Procedure procedure) throws Exception {
        watch(node -> true, "CONNECT on all nodes", procedure);
    }

    private void watch(Predicate<Node> isWatched, String description, Procedure procedure) throws Exception {
        Queue<String> violations = new ConcurrentLinkedQueue<>();
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(site.nodes.size());
        for (Node node : site.nodes) {
            if (isWatched.test(node)) {
                Future<?> unused = threads.scheduleWithFixedDelay(
                        () -> connect(node).ifPresent(violations::add), 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
        try {
            procedure.run();
        } finally {
            threads.shutdown();
            until("the last CONNECT is answered", threads::isTerminated);
        }
        assertThat(violations).as(description).isEmpty();
    }

    private Optional<String> connect(Node node) {
        long start = System.nanoTime();
        try {
            int code = node.tryLogin("bystander-" + node.name, Production.user("acme"), Production.PASSWORD);
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            longestMillis.accumulateAndGet(millis, Math::max);
            return code == 0 && millis <= limit.toMillis()
                    ? Optional.empty()
                    : Optional.of(
                            "%s sent CONNACK %d after %d ms, at %s".formatted(node.name, code, millis, Instant.now()));
        } catch (IOException | AssertionError e) {
            return Optional.of(node.name + ": " + e);
        }
    }

    /** The longest wait since the last call. */
    long takeLongestMillis() {
        return longestMillis.getAndSet(0);
    }
}
