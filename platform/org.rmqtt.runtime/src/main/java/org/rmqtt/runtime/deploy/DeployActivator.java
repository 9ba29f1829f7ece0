package org.rmqtt.runtime.deploy;

import org.jetbrains.annotations.Nullable;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.rmqtt.runtime.plugin.UpdateStatus;
import org.rmqtt.runtime.weaving.ServiceLoaderWeaving;
import org.rmqtt.support.jar.BundleUpdater;

/**
 * Starts the {@link Deployer}. It is no component for two reasons: deployed jars must be installed before the component that starts
 * plug-ins by name is activated, and a rollback must work while the core is down.
 */
public final class DeployActivator implements BundleActivator {
    private @Nullable Deployer deployer;

    @Override
    public void start(BundleContext context) {
        new ServiceLoaderWeaving(context).open();
        Deployer made = new Deployer(context);
        deployer = made;
        made.start();
        context.registerService(new String[] {BundleUpdater.class.getName(), UpdateStatus.class.getName()}, made, null);
    }

    @Override
    public void stop(BundleContext context) throws InterruptedException {
        if (deployer != null) {
            deployer.stop();
        }
    }
}
