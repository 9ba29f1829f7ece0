package org.rmqtt.config.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.NodeProperties;

/** Which plug-ins run: a view of {@code plugins.default_startups} and {@code plugins.disabled_default_startups}. Thread-safe. */
final class PluginsScope implements ConfigScope {
    private static final String LISTED = "default_startups";
    private static final String DISABLED = "disabled_default_startups";
    private static final List<String> DEFAULTS = Stream.of(
                    DefaultPlugins.OF_THE_CORE, DefaultPlugins.FIRST, DefaultPlugins.LATER)
            .flatMap(List::stream)
            .toList();

    private final NodeProperties node;
    private final Supplier<PluginRegistry> registry;
    private final EventBarrier barrier;
    private Map<String, Map<String, Object>> source;
    private Map<String, String> values;

    PluginsScope(NodeProperties node, Supplier<PluginRegistry> registry, EventBarrier barrier) {
        this.node = node;
        this.registry = registry;
        this.barrier = barrier;
    }

    @Override
    public String name() {
        return ClusterConfig.PLUGINS;
    }

    /** A list in the section {@code plugins}. */
    static List<String> list(NodeProperties node, String key) {
        return node.properties().getOrDefault(Catalog.PLUGINS_PID, Map.of()).get(key) instanceof String[] names
                ? List.of(names)
                : List.of();
    }

    /** The plug-ins that start with the node. */
    static Stream<String> listed(NodeProperties node) {
        List<String> disabled = list(node, DISABLED);
        return Stream.concat(DEFAULTS.stream(), list(node, LISTED).stream())
                .distinct()
                .filter(name -> !disabled.contains(name));
    }

    @Override
    public synchronized Map<String, String> values() {
        if (node.properties() != source) {
            source = node.properties();
            values = listed(node).collect(Collectors.toUnmodifiableMap(name -> name, name -> "true"));
        }
        return values;
    }

    @Override
    public void check(Map<String, String> changes) {
        requireInstalled(changes);
        changes.forEach((name, value) -> {
            if (value != null) {
                node.requireStartable(name);
            }
        });
    }

    private void requireInstalled(Map<String, String> changes) {
        changes.forEach((name, value) -> {
            if (value != null
                    && !DEFAULTS.contains(name)
                    && state(name)
                            .filter(state -> state != PluginView.State.UNKNOWN)
                            .isEmpty()) {
                throw new IllegalArgumentException("the plug-in " + name + " is not installed");
            }
        });
    }

    private Optional<PluginView.State> state(String name) {
        return Stream.ofNullable(registry.get())
                .flatMap(plugins -> plugins.plugins().stream())
                .filter(view -> view.name().equals(name))
                .map(PluginView::state)
                .findAny();
    }

    @Override
    public void apply(Map<String, String> changes) throws IOException {
        Set<String> listed = new LinkedHashSet<>(list(node, LISTED));
        Set<String> disabled = new LinkedHashSet<>(list(node, DISABLED));
        List<String> unchanged = new ArrayList<>();
        changes.forEach((name, value) -> {
            if (values().containsKey(name) == (value != null)) {
                unchanged.add(name);
            } else if (value != null) {
                disabled.remove(name);
                listed.add(name);
            } else {
                listed.remove(name);
                if (DEFAULTS.contains(name)) {
                    disabled.add(name);
                }
            }
        });
        Map<String, Object> lists = new HashMap<>();
        Map.of(LISTED, listed, DISABLED, disabled).forEach((key, names) -> {
            if (!names.equals(Set.copyOf(list(node, key)))) {
                lists.put(key, names.toArray(String[]::new));
            }
        });
        if (!lists.isEmpty()) {
            node.change(Catalog.PLUGINS_PID, lists);
            barrier.await();
        }
        for (String name : unchanged) {
            align(name, changes.get(name) != null);
        }
        requireInstalled(changes);
    }

    /** The plug-in may have been started or stopped on this node alone. */
    private void align(String name, boolean isToRun) throws IOException {
        PluginView.State state = state(name).orElse(null);
        try {
            if (isToRun && state == PluginView.State.STOPPED) {
                registry.get().start(name);
            } else if (!isToRun && (state == PluginView.State.ACTIVE || state == PluginView.State.FAILED)) {
                registry.get().stop(name);
            }
        } catch (PluginRegistry.PluginException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public String shown(String key, String value) {
        return value;
    }
}
