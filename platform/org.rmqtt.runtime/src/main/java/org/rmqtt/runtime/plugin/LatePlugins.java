package org.rmqtt.runtime.plugin;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The security and storage plug-ins that were not ready when the listeners opened. Each keeps clients out until it is ready, or an
 * operator unloads it. Thread-safe.
 */
final class LatePlugins {
    private final Map<String, PluginKind> kinds = new ConcurrentSkipListMap<>();
    private final Plugins plugins;

    /**
     * Why clients are refused.
     *
     * @param summary for the client, which is not authenticated
     * @param cause for the operator
     */
    record Refusal(String summary, String cause) {}

    LatePlugins(Plugins plugins) {
        this.plugins = plugins;
    }

    void add(String name, PluginKind kind) {
        kinds.put(name, kind);
    }

    /** Forgets the plug-ins that have become ready or were unloaded, and names one of the others. */
    Optional<Refusal> refusal() {
        for (Map.Entry<String, PluginKind> each : List.copyOf(kinds.entrySet())) {
            String name = each.getKey();
            String problem = plugins.isUnloaded(name) || plugins.isUndeployed(name)
                    ? ""
                    : plugins.observe(name).status().problem();
            if (!problem.isEmpty()) {
                String kind = each.getValue().name().toLowerCase(Locale.ROOT);
                String cause = plugins.declaresNoKind(name)
                        ? "the plug-in " + name + " " + problem + "; it counts as a " + kind
                                + " plug-in because it declares no kind. Add the manifest header " + PluginKind.HEADER
                        : "the " + kind + " plug-in " + name + " " + problem;
                return Optional.of(new Refusal("a " + kind + " plug-in is not ready", cause));
            }
            kinds.remove(name);
        }
        return Optional.empty();
    }
}
