package org.rmqtt.runtime.deploy;

import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.rmqtt.api.host.NodeControl;
import org.rmqtt.runtime.plugin.LifecycleCalls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops the framework. The launcher then reads from system properties whether to exit or to start another. */
record ProcessControl(BundleContext context) implements NodeControl {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessControl.class);

    @Override
    public void shutDown(int exitCode) {
        if (exitCode != 0) {
            System.setProperty(LifecycleCalls.EXIT_CODE, Integer.toString(exitCode));
        }
        stopFramework();
    }

    @Override
    public void restart() {
        System.setProperty(LifecycleCalls.RESTART, "true");
        stopFramework();
    }

    private void stopFramework() {
        try {
            context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).stop();
        } catch (BundleException | IllegalStateException e) {
            LOG.error("Failed to stop the OSGi framework: {}", e.getMessage());
        }
    }
}
