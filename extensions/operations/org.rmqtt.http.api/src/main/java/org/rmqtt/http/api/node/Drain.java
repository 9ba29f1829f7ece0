package org.rmqtt.http.api.node;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.cluster.Drainable;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Failures;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shuts this node down as soon as no data depends on it. Thread-safe. */
public final class Drain implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Drain.class);
    private static final Pattern UNREPLICATED =
            Pattern.compile("sessions_(under_replicated|backfilling|waiting_for_.*)|nodes_with_unreplicated_data");
    private static final long ATTEMPTS_PER_WARNING = 15;

    private final Supplier<CompletionStage<ClusterView>> cluster;
    private final Drainable plugins;
    private final Runnable shutdown;
    private final Executor later;
    private final AtomicBoolean hasStarted = new AtomicBoolean();
    private volatile boolean isClosed;

    /** {@code later} runs each attempt after a pause. The response to the request leaves during the first one. */
    public Drain(Supplier<CompletionStage<ClusterView>> cluster, Drainable plugins, Runnable shutdown, Executor later) {
        this.cluster = cluster;
        this.plugins = plugins;
        this.shutdown = shutdown;
        this.later = later;
    }

    /** Whether a metric of the cluster counts data that has too few replicas. */
    public static boolean countsUnreplicated(String metric) {
        return UNREPLICATED.matcher(metric).matches();
    }

    /** Starts the drain; fails with status 409 if the other nodes would lose their quorum. */
    public CompletionStage<Void> start() {
        return cluster.get().thenAccept(view -> {
            if (endsQuorum(view)) {
                throw new ApiException(
                        409,
                        "the other nodes would lose their quorum: start or remove the members that are down first");
            }
            if (hasStarted.compareAndSet(false, true)) {
                LOG.warn("Drain requested through the HTTP API: handing over sessions and shutting down");
                later.execute(() -> attempt(0));
            }
        });
    }

    private static boolean hasPeers(ClusterView view) {
        return view.member() && view.nodes().size() > 1;
    }

    /** While all members are up, a node can hand over or give up its vote. */
    private static boolean endsQuorum(ClusterView view) {
        long up = view.nodes().size();
        return hasPeers(view)
                && up < view.figures().getOrDefault("members", 0L)
                && 2 * (up - 1) <= view.figures().getOrDefault("voters", 0L);
    }

    private void attempt(long count) {
        if (isClosed) {
            return;
        }
        cluster.get().thenCompose(this::handOver).whenComplete((done, failure) -> {
            if (failure == null) {
                shutdown.run();
                return;
            }
            if (count % ATTEMPTS_PER_WARNING == 0) {
                LOG.warn("Drain is waiting: {}. SIGTERM stops the node without waiting", Failures.reason(failure));
            }
            later.execute(() -> attempt(count + 1));
        });
    }

    private CompletionStage<Void> handOver(ClusterView view) {
        if (!hasPeers(view)) {
            return CompletableFuture.completedFuture(null);
        }
        if (view.leaderId() == view.nodeId() && view.figures().getOrDefault("voters", 0L) == 1) {
            return CompletableFuture.failedFuture(new IllegalStateException("no other node has a vote yet"));
        }
        Map<String, Long> pending = new TreeMap<>(view.figures());
        pending.entrySet().removeIf(metric -> metric.getValue() == 0 || !countsUnreplicated(metric.getKey()));
        return pending.isEmpty()
                ? plugins.drain()
                : CompletableFuture.failedFuture(new IllegalStateException("data is not replicated yet " + pending));
    }

    /** Cancels a drain that is waiting. */
    @Override
    public void close() {
        isClosed = true;
    }
}
