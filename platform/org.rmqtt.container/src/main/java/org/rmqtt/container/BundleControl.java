package org.rmqtt.container;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.rmqtt.api.host.NodeControl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops and restarts the node by its bundles, because the framework belongs to the container. They stay marked as started. */
final class BundleControl implements NodeControl {
    private static final Logger LOG = LoggerFactory.getLogger(BundleControl.class);

    /** In the order of stopping. All other components depend on the core. */
    private static final List<String> NODE =
            List.of("org.rmqtt.transport", "org.rmqtt.core", "org.rmqtt.session.storage");

    private final BundleContext context;
    private final AtomicBoolean isBusy = new AtomicBoolean();

    BundleControl(BundleContext context) {
        this.context = context;
    }

    @Override
    public void shutDown(int exitCode) {
        begin(false);
    }

    @Override
    public void restart() {
        begin(true);
    }

    private void begin(boolean startsAgain) {
        if (isBusy.compareAndSet(false, true)) {
            Thread thread = new Thread(() -> run(startsAgain), "rmqtt-shutdown");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void run(boolean startsAgain) {
        try {
            List<Bundle> bundles =
                    new ArrayList<>(NODE.stream().flatMap(this::running).toList());
            for (Bundle bundle : bundles) {
                bundle.stop(Bundle.STOP_TRANSIENT);
            }
            if (!startsAgain) {
                LOG.info("The node has shut down. Restart the container, or start the bundles {}", NODE);
                return;
            }
            Collections.reverse(bundles);
            for (Bundle bundle : bundles) {
                bundle.start(Bundle.START_TRANSIENT);
            }
        } catch (BundleException | IllegalStateException e) {
            LOG.error("Failed to {} the node: {}", startsAgain ? "restart" : "stop", e.getMessage());
        } finally {
            isBusy.set(false);
        }
    }

    private Stream<Bundle> running(String name) {
        return Stream.of(context.getBundles())
                .filter(bundle -> name.equals(bundle.getSymbolicName()) && bundle.getState() == Bundle.ACTIVE);
    }
}
