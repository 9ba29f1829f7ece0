package org.rmqtt.container;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationListener;
import org.osgi.service.cm.SynchronousConfigurationListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.ListenerChange;
import org.rmqtt.config.key.NodeProperties;
import org.rmqtt.config.key.Paths;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.PluginKeys;
import org.rmqtt.config.key.Section;
import org.rmqtt.config.key.ShownValues;
import org.rmqtt.runtime.plugin.ConfiguredPlugins;
import org.rmqtt.runtime.plugin.PluginNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The configuration of a node whose only source is the container's Config Admin. Thread-safe. */
@Component(
        immediate = true,
        service = {NodeConfig.class, NodeProperties.class, AlarmSource.class, SynchronousConfigurationListener.class})
public final class ContainerConfig
        implements NodeConfig, NodeProperties, AlarmSource, SynchronousConfigurationListener {
    private static final Logger LOG = LoggerFactory.getLogger(ContainerConfig.class);

    private static final String LISTED = "default_startups";
    private static final String DISABLED = "disabled_default_startups";
    private static final String SOURCE = "Config Admin";

    private final Configurations configurations;
    private final ConfiguredPlugins plugins;
    private final PluginKeys keys;
    private final ServiceRegistration<ConfigurationListener> reporter;
    private final AtomicLong changes = new AtomicLong();
    private final AtomicReference<Cached> cached = new AtomicReference<>();

    /** The catalog is replaced when the bundles change. */
    private record Cached(long changes, PluginCatalog catalog, Configurations.Snapshot snapshot) {}

    /** Logs the problems of the configurations, now and after each change. */
    @Activate
    public ContainerConfig(
            BundleContext context, @Reference ConfigurationAdmin admin, @Reference ConfiguredPlugins plugins)
            throws IOException {
        this.plugins = plugins;
        keys = new PluginKeys(context);
        configurations = new Configurations(admin, new Corrections(context, keys));
        configurations.redeliver();
        reporter = context.registerService(ConfigurationListener.class, event -> report(), null);
        report();
    }

    private void report() {
        try {
            snapshot();
        } catch (IllegalStateException e) {
            LOG.debug("A bundle was uninstalled while its keys were read", e);
        }
    }

    @Deactivate
    void deactivate() {
        reporter.unregister();
    }

    @Override
    public void configurationEvent(ConfigurationEvent event) {
        changes.incrementAndGet();
    }

    private Configurations.Snapshot snapshot() {
        long count = changes.get();
        PluginCatalog catalog = catalog();
        Cached last = cached.get();
        if (last != null && last.changes() == count && last.catalog().equals(catalog)) {
            return last.snapshot();
        }
        Configurations.Snapshot fresh = configurations.read(catalog);
        Map<String, Object> section = fresh.properties().computeIfAbsent(Catalog.PLUGINS_PID, pid -> new TreeMap<>());
        Set<String> listed = names(section, LISTED);
        listed.addAll(plugins.names());
        section.put(LISTED, listed.toArray(String[]::new));
        section.put(DISABLED, names(section, DISABLED).toArray(String[]::new));
        if (cached.compareAndSet(last, new Cached(count, catalog, fresh))) {
            fresh.problems().stream()
                    .filter(problem ->
                            last == null || !last.snapshot().problems().contains(problem))
                    .forEach(problem -> LOG.warn("{}", problem));
        }
        return fresh;
    }

    private static Set<String> names(Map<String, ?> section, String key) {
        return new LinkedHashSet<>(section.get(key) instanceof String[] names ? PluginNames.of(names) : List.of());
    }

    /** {@code default_startups} includes the plug-ins that run because they have a configuration. */
    @Override
    public Map<String, Map<String, Object>> properties() {
        return snapshot().properties();
    }

    private Map<String, Object> propertiesOf(String pid) {
        return properties().getOrDefault(pid, Map.of());
    }

    @Override
    public PluginCatalog catalog() {
        return keys.catalog();
    }

    @Override
    public Map<String, Object> effective(String pid, Map<String, Object> stored) {
        return Map.copyOf(properties().getOrDefault(pid, stored));
    }

    @Override
    public List<Condition> conditions() {
        List<String> problems = snapshot().problems();
        String more = problems.size() > 1 ? " (and " + (problems.size() - 1) + " more; see the log)" : "";
        return problems.isEmpty()
                ? List.of()
                : List.of(new Condition(AlarmKind.CONFIGURATION, "ignored", problems.get(0) + more));
    }

    @Override
    public List<Setting> settings() {
        PluginCatalog catalog = catalog();
        return properties().entrySet().stream()
                .flatMap(pid -> pid.getValue().entrySet().stream()
                        .flatMap(key -> Paths.of(pid.getKey(), key.getKey(), catalog).stream()
                                .map(place -> setting(pid.getKey(), place, key.getValue()))))
                .sorted(ShownValues.BY_PLUGIN_AND_KEY)
                .toList();
    }

    private static Setting setting(String pid, Paths.Place place, Object value) {
        return new Setting(
                Objects.requireNonNullElse(place.plugin(), ""),
                place.path(),
                new Value(ShownValues.literal(place.path(), value), SOURCE, pid),
                List.of());
    }

    @Override
    public void check(String pid, Map<String, ?> requested) {
        Map<String, Object> next = new HashMap<>(propertiesOf(pid));
        next.putAll(converted(pid, requested));
        next.values().removeIf(Objects::isNull);
        if (!pid.contains("~")) {
            catalog().pluginOf(pid).ifPresent(plugin -> keys.check(plugin, next));
        }
    }

    private Map<String, Object> converted(String pid, Map<String, ?> requested) {
        Map<String, Object> converted = new HashMap<>(requested);
        converted.replaceAll((key, value) -> value == null
                ? null
                : Configurations.section(pid, catalog())
                        .map(section -> section.convert(key, value))
                        .orElseGet(() -> Section.plain(value)));
        return converted;
    }

    @Override
    public void change(String pid, Map<String, ?> requested) throws IOException {
        check(pid, requested);
        Map<String, Object> converted = converted(pid, requested);
        if (pid.equals(Catalog.PLUGINS_PID) && converted.containsKey(LISTED)) {
            for (String plugin : names(converted, LISTED)) {
                // another node runs it with the defaults, which a security plug-in must not assume
                if (lacksConfiguration(plugin)
                        && !DefaultPlugins.SECURITY.contains(plugin)
                        && !plugins.names().contains(plugin)) {
                    configurations.update(KeyCatalog.pid(plugin), Map.of(), true);
                }
            }
            separateConfigured(converted);
        }
        configurations.update(
                pid, converted, Configurations.section(pid, catalog()).isPresent());
    }

    /** A plug-in that runs because of its configuration is not written to the list, and stops only if it is disabled. */
    private void separateConfigured(Map<String, Object> lists) {
        Set<String> listed = names(lists, LISTED);
        Set<String> disabled = names(lists.containsKey(DISABLED) ? lists : propertiesOf(Catalog.PLUGINS_PID), DISABLED);
        for (String name : plugins.names()) {
            if (!listed.remove(name)) {
                disabled.add(name);
            }
        }
        lists.put(LISTED, listed.toArray(String[]::new));
        lists.put(DISABLED, disabled.toArray(String[]::new));
    }

    @Override
    public String changeWithSecrets(String pid, Map<String, ?> requested) throws IOException {
        change(pid, requested);
        return "the configuration " + pid;
    }

    @Override
    public void flush() {
        // the events are synchronous
    }

    @Override
    public void configure(String plugin, Map<String, ?> requested) throws IOException {
        change(KeyCatalog.pid(plugin), requested);
    }

    @Override
    public void configureListener(String listener, Map<String, ?> requested) throws IOException {
        String pid = Catalog.LISTENER_PID + "~" + listener;
        ListenerChange.check(listener, propertiesOf(pid), requested, Map.of());
        change(pid, requested);
    }

    @Override
    public void deleteListener(String listener) throws IOException {
        if (!configurations.delete(Catalog.LISTENER_PID + "~" + listener)) {
            throw new IllegalArgumentException("unknown listener " + listener);
        }
    }

    @Override
    public void requireStartable(String plugin) {
        if (lacksConfiguration(plugin)) {
            throw new IllegalArgumentException(
                    plugin + " has no configuration; create " + KeyCatalog.pid(plugin) + ", and it will start");
        }
        keys.check(plugin, propertiesOf(KeyCatalog.pid(plugin)));
    }

    private boolean lacksConfiguration(String plugin) {
        return !DefaultPlugins.OF_THE_CORE.contains(plugin)
                && catalog().of(plugin) != null
                && !plugins.isConfigured(plugin);
    }
}
