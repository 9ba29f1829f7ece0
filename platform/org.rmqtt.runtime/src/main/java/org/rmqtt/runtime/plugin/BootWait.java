package org.rmqtt.runtime.plugin;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.rmqtt.api.config.ClusterConfig;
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

    private PluginReadiness readiness(String name) {
        return PluginReadiness.of(name, context, plugins);
    }

    /** Whether the session storage is still making its first attempt to recover. */
    boolean isRecovering() {
        return isRecovering(readiness(Plugins.STORAGE));
    }

    private boolean isRecovering(PluginReadiness storage) {
        return wanted.contains(Plugins.STORAGE)
                && isPending(Plugins.STORAGE, storage)
                && storage.failure().isEmpty()
                && storage.trouble().isEmpty();
    }

    void awaitRecovery() throws InterruptedException {
        for (PluginReadiness now = readiness(Plugins.STORAGE); isRecovering(now); now = readiness(Plugins.STORAGE)) {
            pause(now);
        }
    }

    /**
     * Waits until each plug-in is ready or has failed, for at most the boot timeout.
     *
     * @param late gets the security and storage plug-ins that are not ready
     * @param onFirstCluster runs, repeatedly, while a plug-in waits for the other nodes of its first cluster
     * @return the cluster plug-ins that are not ready
     */
    Set<String> await(LatePlugins late, Runnable onFirstCluster) throws InterruptedException {
        Set<String> cluster = new HashSet<>();
        long deadline = System.nanoTime() + limit.toNanos();
        for (String name : wanted) {
            String problem = await(name, deadline, onFirstCluster);
            if (problem.isEmpty()) {
                continue;
            }
            PluginKind kind = plugins.kind(name);
            switch (kind) {
                case CLUSTER -> cluster.add(name);
                case SECURITY, STORAGE -> late.add(name, kind);
                case OTHER -> {}
            }
            LOG.warn(
                    "Plug-in {} {}; opening the listeners {}",
                    name,
                    problem,
                    kind == PluginKind.OTHER ? "without it" : "and refusing clients until it is ready");
        }
        return cluster;
    }

    /** Returns why a plug-in is not ready in the end; empty if it is, or need not be. */
    private String await(String name, long deadline, Runnable onFirstCluster) throws InterruptedException {
        PluginReadiness now = readiness(name);
        while (isPending(name, now) && System.nanoTime() - deadline < 0) {
            if (now.awaitsFirstCluster()) {
                onFirstCluster.run();
            }
            boolean hasReported = !now.reports().isEmpty();
            pause(now);
            now = readiness(name);
            if (hasReported && now.reports().isEmpty() && now.failure().isEmpty()) {
                // its bundle was stopped, which has the same effect as after the start
                return "";
            }
        }
        if (now.pending().isPresent() && plugins.isFirst(name) && !plugins.isUnloaded(name)) {
            // clients would find that what they left behind is gone
            LOG.warn(
                    "Plug-in {} is not ready after {} ms; listeners stay closed until it is ready: {}",
                    name,
                    limit.toMillis(),
                    now.trouble().isEmpty() ? "it is still starting, or has failed to start" : now.trouble());
            while (now.pending().isPresent() && !plugins.isUnloaded(name)) {
                pause(now);
                now = readiness(name);
            }
        }
        return plugins.isUnloaded(name) || now.reports().isEmpty() && !plugins.isAwaited(name) ? "" : now.problem();
    }

    /** Whether a plug-in is neither ready nor has failed. */
    private boolean isPending(String name, PluginReadiness now) {
        return !plugins.isUnloaded(name)
                && (now.reports().isEmpty()
                        ? plugins.isAwaited(name) && now.failure().isEmpty()
                        : now.pending().isPresent());
    }

    /** Returns early if the plug-in becomes ready. */
    private static void pause(PluginReadiness now) throws InterruptedException {
        try {
            now.pending().orElseGet(CompletableFuture::new).get(LOOK_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | CancellationException | TimeoutException e) {
            // the caller reads the state again
        }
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

    /** The deployer starts deployed jars on its own thread. Clients are refused if a required one is still missing afterwards. */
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
}
