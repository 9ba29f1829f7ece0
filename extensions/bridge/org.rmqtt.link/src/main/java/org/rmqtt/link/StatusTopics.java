package org.rmqtt.link;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.broker.BootGate;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.link.LinkStatus;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.link.StatusReconciler.Observed;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the retained {@link LinkStatus} of each link and grant, on a thread of its own, because reading them may block. */
final class StatusTopics {
    private static final Logger LOG = LoggerFactory.getLogger(StatusTopics.class);
    private static final long UPDATE_MILLIS = 200;
    private static final long TIMEOUT_SECONDS = 3;

    private final BrokerRuntime runtime;
    private final BundleContext bundle;
    private final StatusReconciler reconciler;
    private final ScheduledExecutorService thread =
            new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("rmqtt-link-status", true));

    /** Null until the plug-in has valid settings. */
    private volatile @Nullable List<String> names;

    StatusTopics(BrokerRuntime runtime, BundleContext bundle) {
        this.runtime = runtime;
        this.bundle = bundle;
        reconciler = new StatusReconciler(runtime.nodeId());
    }

    /** The first call starts the updates. */
    void configure(Table settings) {
        boolean isFirst = names == null;
        names = Stream.of("links", "grants")
                .flatMap(list -> LinkKeys.enabled(settings, list).stream())
                .map(link -> link.text("name"))
                .toList();
        if (isFirst) {
            var unused = thread.scheduleWithFixedDelay(this::update, 0, UPDATE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void update() {
        try {
            ClusterView cluster = runtime.cluster().toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            // a node that is about to rejoin its cluster would replace the cluster's newer status
            if ((cluster.member() || hasStarted()) && !cluster.figures().containsKey("left_cluster")) {
                reconciler
                        .reconcile(observe(), retained(), reachableNodes(cluster), System.nanoTime())
                        .forEach((name, status) -> runtime.publish(status.message(name, runtime.nodeId())));
            }
        } catch (ExecutionException | TimeoutException | InvalidSyntaxException | RuntimeException e) {
            LOG.debug("Failed to update the status topics of the links; retrying", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Without a quorum, a node that has failed still counts as up. */
    private static List<Long> reachableNodes(ClusterView cluster) {
        return cluster.nodes().stream()
                .filter(node -> !cluster.figures().containsKey("node_" + node + "_unresponsive"))
                .toList();
    }

    private boolean hasStarted() throws InvalidSyntaxException {
        return bundle.getAllServiceReferences(
                        "org.osgi.service.condition.Condition", "(osgi.condition.id=" + BootGate.CONDITION_ID + ")")
                != null;
    }

    private List<Message> retained() {
        return runtime.retained(LinkStatus.FILTER, 0, Integer.MAX_VALUE);
    }

    private Map<String, Observed> observe() throws InvalidSyntaxException {
        Map<String, Observed> links = new HashMap<>();
        Stream.ofNullable(names).flatMap(List::stream).forEach(name -> links.put(name, Observed.ABSENT));
        String own = "(service.bundleid=" + bundle.getBundle().getBundleId() + ")";
        for (ServiceReference<BridgeControl> reference : bundle.getServiceReferences(BridgeControl.class, own)) {
            BridgeControl link = bundle.getService(reference);
            if (link != null) {
                BridgeControl.View view = link.view();
                bundle.ungetService(reference);
                links.replace(view.name(), Observed.of(view));
            }
        }
        return links;
    }

    /** Reports the links of this node as down. Blocks. */
    void close() {
        CompletableFuture<Void> reported = CompletableFuture.supplyAsync(
                        () -> reconciler.reportedConnected(retained()).stream()
                                .map(name -> runtime.publish(LinkStatus.DOWN.message(name, runtime.nodeId()))
                                        .toCompletableFuture())
                                .toArray(CompletableFuture<?>[]::new),
                        thread)
                .thenCompose(CompletableFuture::allOf);
        // this cancels the updates, so none follows the report
        thread.shutdown();
        try {
            reported.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("Failed to publish that the links are down: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            thread.shutdownNow();
        }
    }
}
