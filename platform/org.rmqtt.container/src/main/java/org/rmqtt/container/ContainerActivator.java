package org.rmqtt.container;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.cm.ConfigurationPlugin;
import org.osgi.service.cm.SynchronousConfigurationListener;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.host.NodeControl;
import org.rmqtt.config.key.PluginKeys;
import org.rmqtt.runtime.plugin.ConfiguredPlugins;
import org.rmqtt.runtime.plugin.Lifecycle;
import org.rmqtt.support.backup.DataFiles;
import org.rmqtt.support.lock.FolderLock;
import org.slf4j.LoggerFactory;

/** Locks the data directory, and registers the services that the components of this bundle look up when they start. */
public final class ContainerActivator implements BundleActivator {
    private @Nullable FolderLock lock;
    private @Nullable Lifecycle lifecycle;

    @Override
    public void start(BundleContext context) throws IOException {
        Path data = Host.dataDirectory(context);
        String cleaned = context.getProperty("karaf.data");
        if (cleaned != null && data.startsWith(cleaned)) {
            LoggerFactory.getLogger(ContainerActivator.class)
                    .warn(
                            "Data directory {} will be deleted by karaf clean. Stop Karaf, move it elsewhere, and set rmqtt.data.dir in etc/custom.properties",
                            data);
        }
        lock = FolderLock.take(data, DataFiles.NODE_LOCK, FolderLock.PATIENCE_MILLIS);
        context.registerService(
                ConfigurationPlugin.class,
                new Corrections(context, new PluginKeys(context)),
                FrameworkUtil.asDictionary(Map.of("config.plugin.id", "org.rmqtt.container")));
        ContainerPlugins plugins = new ContainerPlugins(context, data);
        context.addBundleListener(plugins);
        context.registerService(
                new String[] {ConfiguredPlugins.class.getName(), SynchronousConfigurationListener.class.getName()},
                plugins,
                null);
        context.registerService(NodeControl.class, new BundleControl(context), null);
        lifecycle = new Lifecycle(context, System::nanoTime);
        context.registerService(Lifecycle.class, lifecycle, null);
    }

    @Override
    public void stop(BundleContext context) throws IOException {
        if (lifecycle != null) {
            lifecycle.close();
        }
        if (lock != null) {
            lock.close();
        }
    }
}
