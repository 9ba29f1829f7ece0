package org.rmqtt.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.SynchronousConfigurationListener;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.runtime.plugin.ConfiguredPlugins;
import org.rmqtt.runtime.plugin.PluginNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The installed plug-ins that have a configuration. A security plug-in counts without its bundle too, and still after its configuration
 * is deleted, so that neither loss opens the broker. Likewise, a member of a Raft cluster does not become standalone by losing a file.
 * Thread-safe.
 */
final class ContainerPlugins implements ConfiguredPlugins, SynchronousConfigurationListener, BundleListener {
    private static final Logger LOG = LoggerFactory.getLogger(ContainerPlugins.class);

    private final BundleContext context;
    private final Path clusterIdentity;
    private final Set<String> security = ConcurrentHashMap.newKeySet();

    /** The last answer of Config Admin. It holds while that service is being updated. */
    private volatile Set<String> pids = Set.of();

    private volatile Runnable listener = () -> {};

    ContainerPlugins(BundleContext context, Path dataDirectory) {
        this.context = context;
        clusterIdentity = dataDirectory.resolve("raft").resolve("identity");
    }

    @Override
    public Set<String> names() {
        Set<String> configured = readPids();
        DefaultPlugins.SECURITY.stream()
                .filter(name -> configured.contains(KeyCatalog.pid(name)))
                .forEach(security::add);
        Set<String> names = new TreeSet<>(security);
        Stream.of(context.getBundles())
                .map(bundle -> bundle.getHeaders("").get(PluginRegistry.HEADER))
                .filter(Objects::nonNull)
                .flatMap(header -> PluginNames.of(header).stream())
                .filter(name -> configured.contains(KeyCatalog.pid(name))
                        || (DefaultPlugins.providesLog(name) && Files.exists(clusterIdentity)))
                .forEach(names::add);
        return names;
    }

    @Override
    public boolean isConfigured(String plugin) {
        return readPids().contains(KeyCatalog.pid(plugin));
    }

    private Set<String> readPids() {
        ServiceReference<ConfigurationAdmin> reference = context.getServiceReference(ConfigurationAdmin.class);
        ConfigurationAdmin admin = reference == null ? null : context.getService(reference);
        if (admin != null) {
            try {
                pids = Stream.ofNullable(admin.listConfigurations(null))
                        .flatMap(Stream::of)
                        .map(Configuration::getPid)
                        .collect(Collectors.toUnmodifiableSet());
            } catch (IOException | InvalidSyntaxException | IllegalStateException e) {
                // the change that caused it has an event of its own
                LOG.debug("Failed to list the configurations", e);
            } finally {
                context.ungetService(reference);
            }
        }
        return pids;
    }

    @Override
    public void onChange(Runnable newListener) {
        listener = newListener;
        newListener.run();
    }

    @Override
    public void configurationEvent(ConfigurationEvent event) {
        listener.run();
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        if ((event.getType() & (BundleEvent.INSTALLED | BundleEvent.UPDATED | BundleEvent.UNINSTALLED)) != 0) {
            listener.run();
        }
    }
}
