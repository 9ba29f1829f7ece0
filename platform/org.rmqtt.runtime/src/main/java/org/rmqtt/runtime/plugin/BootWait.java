package org.rmqtt.runtime.plugin;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.runtime.plugin.Lifecycle.Observation;
import org.rmqtt.runtime.plugin.PluginStatus.Cause;
import org.rmqtt.runtime.plugin.PluginStatus.State;
import org.rmqtt.runtime.plugin.ReadinessProbe.Report;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until the plug-ins with which the node starts are of use. */
final class BootWait {
    private static final Logger LOG = LoggerFactory.getLogger(BootWait.class);

    private static final long LOOK_MILLIS = 20;
    /** A recovery can take many seconds, and reports its own end. Polling it only finds a failure. */
    private static final long RECOVERY_POLL_MILLIS = 250;

    private static final long CONFIG_SECONDS = 60;
    private static final long DEPLOYED_SECONDS = 5;

    private final BundleContext context;
    private final Plugins plugins;
    private final Set<String> wanted;
    private final Duration limit;

    /** Awaited like the wanted ones, whether or not they are listed. */
    private final Set<String> deployed = new LinkedHashSet<>();

    BootWait(BundleContext context, Plugins plugins, Set<String> wanted, Duration limit) {
        this.context = context;
        this.plugins = plugins;
        this.wanted = wanted;
        this.limit = limit;
    }

    /** Starts the deployed plug-ins. The disabled ones run too, but the node does not depend on them. */
    void startDeployed(Set<String> disabled) {
        new Deployments(context).startAll();
        deployed.addAll(plugins.deployedNames());
        deployed.removeAll(disabled);
    }

    /** Whether the session storage is still making its first attempt to recover. */
    private boolean isRecovering(Observation storage) {
        return wanted.contains(Plugins.STORAGE)
                && isPending(Plugins.STORAGE, storage)
                && storage.status().state() != State.FAILED
                && storage.trouble().isEmpty();
    }

    void awaitRecovery() throws InterruptedException {
        for (Observation now = plugins.observe(Plugins.STORAGE);
                isRecovering(now);
                now = plugins.observe(Plugins.STORAGE)) {
            pause(now, now.pending().isPresent() ? RECOVERY_POLL_MILLIS : LOOK_MILLIS);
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
        Set<String> names = new LinkedHashSet<>(wanted);
        names.addAll(deployed);
        for (String name : names) {
            String problem = await(name, deadline, onFirstCluster);
            if (problem.isEmpty()) {
                continue;
            }
            PluginKind kind = kind(name);
            if (kind == PluginKind.CLUSTER && wanted.contains(name)) {
                cluster.add(name);
            } else if (kind != PluginKind.OTHER) {
                late.add(name, kind);
            }
            LOG.warn(
                    "Plug-in {} {}; opening the listeners {}",
                    name,
                    problem,
                    kind == PluginKind.OTHER ? "without it" : "and refusing clients until it is ready");
        }
        return cluster;
    }

    /** A plug-in that promises no readiness keeps clients out only if it declares itself a security plug-in. */
    private PluginKind kind(String name) {
        if (plugins.isAwaited(name) || !plugins.observe(name).reports().isEmpty()) {
            return plugins.kind(name);
        }
        return plugins.declaresSecurity(name) ? PluginKind.SECURITY : PluginKind.OTHER;
    }

    /** Returns why a plug-in is not ready in the end; empty if it is, or need not be. */
    private String await(String name, long deadline, Runnable onFirstCluster) throws InterruptedException {
        Observation now = plugins.observe(name);
        while (isPending(name, now) && System.nanoTime() - deadline < 0) {
            if (now.reports().stream().anyMatch(Report::awaitsFirstCluster)) {
                onFirstCluster.run();
            }
            boolean hasReported = !now.reports().isEmpty();
            pause(now);
            now = plugins.observe(name);
            if (hasReported && now.reports().isEmpty() && isStopped(now) && plugins.kind(name) != PluginKind.SECURITY) {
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
                now = plugins.observe(name);
            }
        }
        return isExpected(name, now) ? now.status().problem() : "";
    }

    private static boolean isStopped(Observation now) {
        return now.status().state() == State.STOPPING || now.status().state() == State.STOPPED;
    }

    /** Whether it matters to clients that a plug-in is not ready. A shipped one says so in its manifest; any deployed one may. */
    private boolean isExpected(String name, Observation now) {
        PluginStatus status = now.status();
        if (plugins.isUnloaded(name) || (status.cause() == Cause.NOT_REQUESTED && !wanted.contains(name))) {
            return false;
        }
        return plugins.isAwaited(name)
                || !now.reports().isEmpty()
                || (deployed.contains(name) && status.state() != State.WAITING);
    }

    /** Whether a plug-in is neither ready nor has failed. */
    private boolean isPending(String name, Observation now) {
        boolean mayBecomeReady = switch (now.status().state()) {
            case READY, FAILED -> false;
            case STARTING -> plugins.isAwaited(name) || !now.status().isOverdue();
            case STOPPED, STOPPING, WAITING -> plugins.isAwaited(name);
        };
        return isExpected(name, now) && (mayBecomeReady || now.pending().isPresent());
    }

    /** Returns early if the plug-in becomes ready. */
    private static void pause(Observation now) throws InterruptedException {
        pause(now, LOOK_MILLIS);
    }

    private static void pause(Observation now, long millis) throws InterruptedException {
        try {
            now.pending().orElseGet(CompletableFuture::new).get(millis, TimeUnit.MILLISECONDS);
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

    /** A plug-in without a Readiness may register its security services late. Clients are refused if a required one is still missing afterwards. */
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
