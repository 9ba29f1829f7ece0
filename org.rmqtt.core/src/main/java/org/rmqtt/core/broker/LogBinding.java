package org.rmqtt.core.broker;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.core.cluster.Cluster;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.feed.Feeds;

/**
 * Tells an update of the cluster's bundles from their stop. A bundle that is updated or refreshed stays marked as started, and the
 * node keeps its place in the cluster; who stops a bundle takes that mark away, and the node goes on alone. Thread-safe.
 */
final class LogBinding {
    /** The framework says nothing when a bundle that does not run loses the mark. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Environment env;
    private final Cluster cluster;
    private final Feeds feeds;

    /** What stands for the log meanwhile; null unless bundles are awaited. */
    private volatile CommandLog absent;

    LogBinding(Environment env, Cluster cluster, Feeds feeds) {
        this.env = env;
        this.cluster = cluster;
        this.feeds = feeds;
    }

    synchronized void bind(CommandLog log) {
        absent = null;
        cluster.setLog(log);
    }

    /** A log goes, and the process does not; the network is the one of now, or null. */
    synchronized void unbind(CommandLog log, PeerNetwork network) {
        List<Bundle> bundles = Stream.of(log, network)
                .filter(Objects::nonNull)
                .map(service -> FrameworkUtil.getBundle(service.getClass()))
                .filter(Objects::nonNull)
                .toList();
        boolean isUpdated = bundles.stream().anyMatch(bundle -> bundle.getState() == Bundle.STOPPING)
                && bundles.stream().allMatch(LogBinding::isToRun);
        CommandLog standIn = isUpdated ? cluster.suspendLog(log) : null;
        if (standIn == null) {
            leave(log);
            return;
        }
        absent = standIn;
        ScheduledExecutorService watch = env.newExecutor("rmqtt-cluster-update", 1);
        watch.execute(() -> watch(standIn, bundles, watch));
    }

    private static boolean isToRun(Bundle bundle) {
        try {
            return bundle.adapt(BundleStartLevel.class).isPersistentlyStarted();
        } catch (IllegalArgumentException | IllegalStateException uninstalled) {
            return false;
        }
    }

    private void watch(CommandLog standIn, List<Bundle> bundles, ScheduledExecutorService watch) {
        if (absent == standIn && bundles.stream().allMatch(LogBinding::isToRun)) {
            watch.schedule(() -> watch(standIn, bundles, watch), LOOK_NANOS, TimeUnit.NANOSECONDS);
            return;
        }
        watch.shutdown();
        synchronized (this) {
            if (absent == standIn) {
                absent = null;
                leave(standIn);
            }
        }
    }

    private void leave(CommandLog log) {
        cluster.announceLeave();
        if (cluster.drainsOnStop()) {
            cluster.unsetLog(log, true);
        } else {
            feeds.leave(() -> cluster.unsetLog(log, false));
        }
    }

    /** The broker ends: nothing is awaited any more. */
    synchronized void close() {
        absent = null;
    }
}
