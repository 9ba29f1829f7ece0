package org.rmqtt.runtime.plugin;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.rmqtt.api.broker.PluginView;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one line for each deployed bundle that does not run, and another one when the reason changes.
 * A failure counts once two checks in a row have seen it.
 */
final class DeploymentWatch {
    private static final Logger LOG = LoggerFactory.getLogger(DeploymentWatch.class);

    private final Plugins plugins;
    private final Deployments deployments;

    /** The failures that are in the log, by name. */
    private final Map<String, PluginView> logged = new ConcurrentHashMap<>();

    /** The plug-ins that have not run since their failure was logged. One that recovers is neither failed nor active for a moment. */
    private final Set<String> recovering = new HashSet<>();

    /** The revisions that have run or have been tried. */
    private final Set<Revision> tried = ConcurrentHashMap.newKeySet();

    /** Shipped bundles are watched too once they have been updated. */
    private final Set<Bundle> updated = ConcurrentHashMap.newKeySet();

    private Set<PluginView> previousFailures = Set.of();
    private Set<Revision> previouslyIdle = Set.of();

    private record Revision(Bundle bundle, long modified) {
        Revision(Bundle bundle) {
            this(bundle, bundle.getLastModified());
        }
    }

    DeploymentWatch(Plugins plugins, Deployments deployments) {
        this.plugins = plugins;
        this.deployments = deployments;
    }

    /** Any thread. */
    void updated(Bundle bundle) {
        updated.add(bundle);
    }

    /** Any thread. */
    void started(Bundle bundle) {
        if (deployments.has(bundle) || updated.contains(bundle)) {
            tried.add(new Revision(bundle));
        }
    }

    /** Someone else has logged why a plug-in does not run. Any thread. */
    void reported(String name) {
        plugins.deployed().stream()
                .filter(view -> view.name().equals(name) && view.state() == PluginView.State.FAILED)
                .forEach(view -> logged.put(name, view));
    }

    /** One thread at a time. */
    void check() {
        tryIdleBundles();
        Map<String, PluginView> failures = new HashMap<>();
        Set<String> deployed = new HashSet<>();
        recovering.addAll(logged.keySet());
        for (PluginView view : plugins.deployed()) {
            deployed.add(view.name());
            if (view.state() == PluginView.State.FAILED) {
                failures.put(view.name(), view);
                if (previousFailures.contains(view) && !view.equals(logged.put(view.name(), view))) {
                    LOG.error(
                            "Plug-in {} failed to start: {}",
                            (view.name() + " " + view.version()).strip(),
                            view.detail());
                }
            } else if (view.state() == PluginView.State.ACTIVE && recovering.remove(view.name())) {
                LOG.info("Plug-in {} {} is running now", view.name(), view.version());
            }
        }
        recovering.retainAll(deployed);
        logged.keySet().retainAll(failures.keySet());
        previousFailures = Set.copyOf(failures.values());
    }

    /**
     * The framework gives the exception of an activator, and the resolver's explanation of a conflict, only to the caller of start. So a
     * bundle is started once more. That also completes an update that Felix aborted because another thread was resolving the bundle.
     */
    private void tryIdleBundles() {
        updated.removeIf(bundle -> bundle.getState() == Bundle.UNINSTALLED);
        Set<Bundle> bundles = new HashSet<>(deployments.bundles());
        bundles.addAll(updated);
        tried.removeIf(revision -> revision.bundle().getState() == Bundle.UNINSTALLED
                || revision.modified() != revision.bundle().getLastModified());
        bundles.stream().filter(bundle -> bundle.getState() == Bundle.ACTIVE).forEach(this::started);
        Set<Revision> idle = bundles.stream()
                .filter(bundle -> bundle.getState() == Bundle.INSTALLED || bundle.getState() == Bundle.RESOLVED)
                .filter(bundle -> bundle.adapt(BundleStartLevel.class).isPersistentlyStarted())
                .filter(bundle -> plugins.whyInactive(bundle).isEmpty())
                .map(Revision::new)
                .collect(Collectors.toSet());
        if (deployments.isUpdating()) {
            // the deployer starts them itself, and can recover if that hangs
            previouslyIdle = Set.of();
            return;
        }
        idle.stream()
                .filter(revision -> previouslyIdle.contains(revision) && tried.add(revision))
                .forEach(revision -> plugins.tryToStart(revision.bundle()));
        previouslyIdle = idle;
    }
}
