package org.rmqtt.runtime.plugin;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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

    /** The failures that are in the log, by name. */
    private final Map<String, PluginView> logged = new ConcurrentHashMap<>();

    /** The plug-ins that have not run since their failure was logged. One that recovers is neither failed nor active for a moment. */
    private final Set<String> recovering = new HashSet<>();

    private Set<PluginView> previousFailures = Set.of();

    DeploymentWatch(Plugins plugins) {
        this.plugins = plugins;
    }

    /** Someone else has logged why a plug-in does not run. Any thread. */
    void reported(String name) {
        plugins.deployed().stream()
                .filter(view -> view.name().equals(name) && view.state() == PluginView.State.FAILED)
                .forEach(view -> logged.put(name, view));
    }

    /** One thread at a time. */
    void check() {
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
}
