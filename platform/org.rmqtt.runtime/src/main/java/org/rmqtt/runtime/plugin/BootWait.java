package org.rmqtt.runtime.plugin;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.plugin.Readiness;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until the plug-ins with which the node starts are of use. */
final class BootWait {
    private static final Logger LOG = LoggerFactory.getLogger(BootWait.class);

    private static final long LOOK_MILLIS = 20;
    private static final long CONFIG_SECONDS = 60;
    private static final long DEPLOYED_SECONDS = 5;

    private final BundleContext context;
    private final Plugins plugins;
    private final Set<String> wanted;
    private final Duration limit;

    BootWait(BundleContext context, Plugins plugins, Set<String> wanted, Duration limit) {
        this.context = context;
        this.plugins = plugins;
        this.wanted = wanted;
        this.limit = limit;
    }

    /** Gives those that are not ready in time, or have failed: without them the node is not what it was meant to be. */
    Set<String> await() {
        Set<String> late = new HashSet<>();
        long deadline = System.nanoTime() + limit.toNanos();
        ServiceTracker<Readiness, Readiness> tracker = new ServiceTracker<>(context, Readiness.class, null);
        tracker.open();
        try {
            for (String name : wanted) {
                Readiness plugin = find(name, tracker, deadline);
                if (plugin == null && !plugins.isAwaited(name)) {
                    continue;
                }
                String trouble = plugin == null ? "has not started" : await(plugin, deadline - System.nanoTime());
                if (!trouble.isEmpty() && plugin != null && plugins.isFirst(name)) {
                    // clients would find that what they left behind is gone
                    LOG.warn(
                            "Plug-in {} {}; listeners stay closed until it is ready: {}",
                            name,
                            trouble,
                            Arrays.stream(tracker.getServices(new Readiness[0]))
                                    .filter(each -> each.plugin().equals(name))
                                    .map(Readiness::trouble)
                                    .filter(reason -> !reason.isEmpty())
                                    .findFirst()
                                    .orElse("it is still starting, or has failed to start"));
                    trouble = await(plugin, Long.MAX_VALUE);
                }
                boolean gone = plugin != null
                        && !List.of(tracker.getServices(new Readiness[0])).contains(plugin);
                if (!trouble.isEmpty() && !gone) {
                    LOG.warn("Plug-in {} {}; opening the listeners anyway", name, trouble);
                    late.add(name);
                }
            }
        } catch (IllegalStateException e) {
            LOG.debug("Broker stopped before its plug-ins were ready", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            tracker.close();
        }
        return late;
    }

    /** Waits until the node has applied the changes that the cluster made while it was down. */
    void awaitClusterConfig() {
        ServiceReference<ClusterConfig> reference = context.getServiceReference(ClusterConfig.class);
        ClusterConfig config = reference == null ? null : context.getService(reference);
        if (config == null) {
            return;
        }
        try {
            config.whenApplied(0).toCompletableFuture().get(CONFIG_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("The cluster configuration is not applied yet: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** File Install starts deployed jars on its own thread. Clients are refused if a required one is still missing afterwards. */
    void awaitDeployed(RequiredPlugins required) {
        long deadline = System.nanoTime() + Math.min(limit.toNanos(), TimeUnit.SECONDS.toNanos(DEPLOYED_SECONDS));
        try {
            while (context.getProperty("felix.fileinstall.dir") != null
                    && !required.missing().isEmpty()
                    && System.nanoTime() - deadline < 0) {
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** What a plug-in says of itself; one that is to say something is given time to begin. */
    private Readiness find(String name, ServiceTracker<Readiness, Readiness> tracker, long deadline)
            throws InterruptedException {
        while (true) {
            int seen = tracker.getTrackingCount();
            for (Readiness each : tracker.getServices(new Readiness[0])) {
                if (each.plugin().equals(name)) {
                    return each;
                }
            }
            if (!plugins.isAwaited(name) || System.nanoTime() - deadline >= 0) {
                return null;
            }
            if (tracker.getTrackingCount() == seen) {
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            }
        }
    }

    /** Gives what is the matter with a plug-in, or nothing. */
    private String await(Readiness plugin, long nanos) throws InterruptedException {
        try {
            plugin.ready().toCompletableFuture().get(Math.max(0, nanos), TimeUnit.NANOSECONDS);
            return "";
        } catch (ExecutionException e) {
            return "failed to become ready: " + e.getCause().getMessage();
        } catch (TimeoutException e) {
            return "is not ready after " + limit.toMillis() + " ms";
        }
    }
}
