package org.rmqtt.embedded.plugins;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.condition.Condition;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.config.Directories;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.embedded.spi.PluginHost;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and stops the shipped plug-ins of one embedded broker. Not thread-safe. */
public final class ShippedPluginHost implements PluginHost {
    private static final Logger LOG = LoggerFactory.getLogger(ShippedPluginHost.class);
    private static final long START_TIMEOUT_SECONDS = 60;
    private static final String JOURNAL_COMPONENT = "org.rmqtt.core.broker.JournalComponent";

    /** The components through which the core binds the services of plug-ins, as it does in {@code rmqttd}. */
    private static final List<String> CORE_COMPONENTS = List.of(
            "org.rmqtt.core.hook.HookRegistrar",
            "org.rmqtt.core.event.ListenerRegistrar",
            JOURNAL_COMPONENT,
            "org.rmqtt.core.broker.MessageStoreComponent");

    /** The most recently started is first. */
    private final Deque<Component> running = new ArrayDeque<>();

    /** Plug-ins that another plug-in has started, and will stop. */
    private final Map<String, Component> dependents = new HashMap<>();

    private final Map<ShippedPlugin, Map<String, Object>> settings = new EnumMap<>(ShippedPlugin.class);
    private ServiceRegistry registry;
    private Path temporaryDirectory;

    /** For {@link java.util.ServiceLoader}. */
    public ShippedPluginHost() {}

    @Override
    public void start(Map<Class<?>, Object> services, Map<String, String> plugins, Path dataDirectory)
            throws IOException {
        plugins.forEach((name, toml) -> {
            ShippedPlugin plugin = ShippedPlugin.named(name);
            settings.put(plugin, PluginSettings.parse(plugin, toml));
        });
        if (dataDirectory == null) {
            temporaryDirectory = Files.createTempDirectory("rmqtt-");
        } else {
            Directories.createDurably(dataDirectory);
        }
        Path data = dataDirectory == null ? temporaryDirectory : dataDirectory;
        registry = new ServiceRegistry(
                Map.of("rmqtt.data.dir", data.toAbsolutePath().toString(), "rmqtt.version", "unknown"));
        services.forEach(this::register);
        registerFrameworkServices();
        CORE_COMPONENTS.forEach(name -> running.push(new Component(name, Map.of(), registry)));
        CompletableFuture<Void> messageStore = whenRegistered(MessageStore.class);
        // listeners run in order, so the core has made its first attempt to recover when this completes
        CompletableFuture<Void> journal = whenRegistered(Journal.class);
        settings.forEach((plugin, properties) -> {
            running.push(new Component(plugin.pid(), properties, registry));
            if (plugin == ShippedPlugin.SESSION_STORAGE && storesSessionsOnDisk()) {
                // a recovery has no timeout
                journal.join();
            } else if (plugin == ShippedPlugin.MESSAGE_STORAGE) {
                await(plugin.pluginName(), messageStore, () -> "");
            }
            awaitReadiness();
        });
    }

    /** Redis is a dependent plug-in, and reports its own readiness. */
    private boolean storesSessionsOnDisk() {
        return dependents.isEmpty()
                && registry.services(Condition.class.getName()).stream()
                        .anyMatch(type -> Boolean.FALSE.equals(type.properties().get("ram")));
    }

    private void register(Class<?> type, Object service) {
        registry.register("org.rmqtt.core", List.of(type.getName()), service, Map.of());
    }

    private void registerFrameworkServices() {
        register(Condition.class, Condition.INSTANCE);
        // the storage plug-ins look up the node id, and default to 1
        Configuration absent = Partial.of(Configuration.class, Map.of("getProperties", arguments -> null));
        register(
                ConfigurationAdmin.class,
                Partial.of(ConfigurationAdmin.class, Map.of("getConfiguration", arguments -> absent)));
        register(
                PluginRegistry.class,
                Partial.of(
                        PluginRegistry.class,
                        Map.of(
                                "start", arguments -> startDependent((String) arguments[0]),
                                "stop", arguments -> stopDependent((String) arguments[0]))));
    }

    /** The session storage starts its Redis back end, which shares its settings. */
    private Void startDependent(String name) {
        dependents.put(
                name, new Component(KeyCatalog.pid(name), settings.get(ShippedPlugin.SESSION_STORAGE), registry));
        return null;
    }

    private Void stopDependent(String name) {
        dependents.remove(name).deactivate();
        return null;
    }

    private CompletableFuture<Void> whenRegistered(Class<?> type) {
        CompletableFuture<Void> registered = new CompletableFuture<>();
        registry.addListener((change, service) -> {
            if (service.provides(type.getName())) {
                registered.complete(null);
            }
        });
        return registered;
    }

    /** Reads the services anew each time, because one may be registered while another becomes ready. */
    private void awaitReadiness() {
        // the core would retry a journal that has not opened, but the caller of start() can be told
        readiness()
                .filter(each -> each.getClass().getName().equals(JOURNAL_COMPONENT))
                .forEach(ShippedPluginHost::requireHealthy);
        readiness().forEach(plugin -> await(plugin.plugin(), plugin.ready(), plugin::trouble));
        readiness().forEach(ShippedPluginHost::requireHealthy);
    }

    private static void requireHealthy(Readiness plugin) {
        String trouble = plugin.trouble();
        if (!trouble.isEmpty()) {
            throw new IllegalStateException(plugin.plugin() + " failed to start: " + trouble);
        }
    }

    private Stream<Readiness> readiness() {
        return registry.services(Readiness.class.getName()).stream().map(service -> (Readiness) service.instance());
    }

    private static void await(String plugin, CompletionStage<Void> ready, Supplier<String> trouble) {
        try {
            ready.toCompletableFuture().get(START_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(
                    plugin + " failed to start: " + e.getCause().getMessage(), e.getCause());
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    (plugin + " was not ready within " + START_TIMEOUT_SECONDS + " s. " + trouble.get()).strip(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + plugin, e);
        }
    }

    @Override
    public void close() throws IOException {
        if (registry != null) {
            registry.beginShutdown();
        }
        while (!running.isEmpty()) {
            try {
                running.pop().deactivate();
            } catch (IllegalStateException e) {
                LOG.error("Failed to stop a plug-in", e);
            }
        }
        if (temporaryDirectory != null) {
            try (Stream<Path> files = Files.walk(temporaryDirectory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}
