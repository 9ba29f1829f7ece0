package org.rmqtt.runtime.deploy;

import java.time.Duration;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.rmqtt.api.host.NodeControl;
import org.rmqtt.runtime.plugin.Lifecycle;
import org.rmqtt.runtime.weaving.ServiceLoaderWeaving;

/**
 * Starts the {@link Lifecycle} and the {@link Deployer}. They are no components: deployed jars must be installed before the component
 * that starts plug-ins by name is activated, and a rollback must work while the core is down.
 */
public final class DeployActivator implements BundleActivator {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private @Nullable Lifecycle lifecycle;
    private @Nullable Deployer deployer;

    @Override
    public void start(BundleContext context) {
        new ServiceLoaderWeaving(context).open();
        context.registerService(NodeControl.class, new ProcessControl(context), null);
        lifecycle = new Lifecycle(context, System::nanoTime);
        context.registerService(Lifecycle.class, lifecycle, null);
        deployer = new Deployer(context, lifecycle);
        deployer.start(POLL_INTERVAL);
    }

    @Override
    public void stop(BundleContext context) throws InterruptedException {
        if (lifecycle != null) {
            lifecycle.close();
        }
        if (deployer != null) {
            deployer.stop();
        }
    }
}
