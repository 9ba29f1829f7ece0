package org.rmqtt.core.broker;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.rmqtt.api.cluster.ClusterTerms;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.core.cluster.Cluster;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.feed.Feeds;

/**
 * Decides whether the node leaves its cluster when the plug-in's services go away. It stays a member during an update, which leaves the
 * bundles marked as started. After any other stop it stays for the grace period. Thread-safe.
 */
final class LogBinding {
    /** The framework sends no event when a bundle that does not run loses its mark. */
    private static final long POLL_MILLIS = 200;

    private final Environment env;
    private final Cluster cluster;
    private final Feeds feeds;
    /** Null until the plug-in has had a valid configuration. */
    private volatile ClusterTerms terms;

    private boolean isPluginRunning;
    /** The placeholder for the log of a member whose plug-in is suspended; otherwise null. */
    private CommandLog absent;
    /** Polls while the plug-in is not running; otherwise null. */
    private ScheduledExecutorService watch;

    LogBinding(Environment env, Cluster cluster, Feeds feeds) {
        this.env = env;
        this.cluster = cluster;
        this.feeds = feeds;
    }

    void setTerms(ClusterTerms newTerms) {
        terms = newTerms;
    }

    synchronized void pluginStarts() {
        isPluginRunning = true;
        cancelWatch();
    }

    synchronized void bind(CommandLog log) {
        absent = null;
        cluster.setLog(log);
    }

    /** The log is being unregistered, and the process continues. The network may be null. */
    synchronized void unbind(CommandLog log, PeerNetwork network) {
        List<Bundle> bundles = bundlesOf(log, network);
        // a restore replaces the log while the plug-in runs; one that has lost its configuration stops while its bundle
        // runs
        boolean isSuspended =
                (watch != null || bundles.stream().anyMatch(bundle -> bundle.getState() == Bundle.STOPPING))
                        && isExpectedBack(bundles, env.nanoTime());
        absent = isSuspended ? cluster.suspendLog(log) : null;
        if (absent == null) {
            leave(log);
        }
    }

    /** The plug-in is stopping, whether or not it has registered a log. The network may be null. */
    synchronized void pluginStops(Readiness plugin, PeerNetwork network) {
        isPluginRunning = false;
        cancelWatch();
        List<Bundle> bundles = bundlesOf(plugin, network);
        long stoppedNanos = env.nanoTime();
        if (isExpectedBack(bundles, stoppedNanos) || absent != null) {
            ScheduledExecutorService executor = env.newExecutor("rmqtt-cluster-update", 1);
            watch = executor;
            executor.scheduleWithFixedDelay(
                    () -> poll(executor, bundles, stoppedNanos), POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            stopWaiting();
        }
    }

    private synchronized void poll(ScheduledExecutorService executor, List<Bundle> bundles, long stoppedNanos) {
        if (watch == executor
                && bundles.stream().noneMatch(bundle -> bundle.getState() == Bundle.STOPPING)
                && !isExpectedBack(bundles, stoppedNanos)) {
            cancelWatch();
            if (absent != null) {
                leave(absent);
                absent = null;
            }
            stopWaiting();
        }
    }

    private void stopWaiting() {
        if (!drainsOnStop()) {
            cluster.waitForCluster(false);
        }
    }

    /** Without terms, only a node that belongs to no cluster becomes standalone. */
    private boolean drainsOnStop() {
        return terms == null ? cluster.belongsToCluster() : terms.drainsOnStop();
    }

    /** Stops polling, as when the broker shuts down. */
    synchronized void cancelWatch() {
        if (watch != null) {
            watch.shutdown();
            watch = null;
        }
    }

    private static List<Bundle> bundlesOf(Object... services) {
        return Stream.of(services)
                .filter(Objects::nonNull)
                .map(service -> FrameworkUtil.getBundle(service.getClass()))
                .filter(Objects::nonNull)
                .toList();
    }

    private boolean isExpectedBack(List<Bundle> bundles, long stoppedNanos) {
        return bundles.stream().allMatch(LogBinding::isToRun)
                || (terms != null
                        && env.nanoTime() - stoppedNanos < terms.stopGrace().toNanos());
    }

    static boolean isToRun(Bundle bundle) {
        try {
            return bundle.adapt(BundleStartLevel.class).isPersistentlyStarted();
        } catch (IllegalArgumentException | IllegalStateException uninstalled) {
            return false;
        }
    }

    private void leave(CommandLog log) {
        // a running plug-in withdraws its log when the node is removed, cloned or restored: nobody has asked for a
        // standalone broker
        boolean drains = isPluginRunning || drainsOnStop();
        cluster.announceLeave(drains);
        if (drains) {
            cluster.unsetLog(log, true);
        } else {
            feeds.leave(() -> cluster.unsetLog(log, false));
        }
    }
}
