package org.rmqtt.framework.test;

import java.nio.file.Path;
import org.junit.platform.launcher.TestExecutionListener;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.rmqtt.test.support.cost.CostRecorder;

/** Registers the {@link CostRecorder} as a service, which is how bnd's tester finds listeners. */
public final class CostActivator implements BundleActivator {
    @Override
    public void start(BundleContext context) {
        Path directory = Path.of(context.getProperty("rmqtt.test.costs"));
        context.registerService(TestExecutionListener.class, new CostRecorder(directory), null);
    }

    @Override
    public void stop(BundleContext context) {
        // The framework unregisters the service.
    }
}
