package org.rmqtt.container;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.host.NodeControl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops and restarts the node by its bundles, because the framework belongs to the container. They stay marked as started. */
final class BundleControl implements NodeControl {
    private static final Logger LOG = LoggerFactory.getLogger(BundleControl.class);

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
            List<Bundle> bundles = inStopOrder();
            for (Bundle bundle : bundles) {
                bundle.stop(Bundle.STOP_TRANSIENT);
            }
            if (!startsAgain) {
                LOG.info("The node has shut down; restart the container to start it again");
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

    /** The plug-ins that use the core stop with it. The others, such as the storage, must outlast it. */
    private List<Bundle> inStopOrder() {
        List<Bundle> running = Stream.of(context.getBundles())
                .filter(bundle -> bundle.getState() == Bundle.ACTIVE)
                .toList();
        List<Bundle> ordered = new ArrayList<>();
        for (String name : List.of("org.rmqtt.transport", "org.rmqtt.core")) {
            running.stream()
                    .filter(bundle -> name.equals(bundle.getSymbolicName()))
                    .forEach(ordered::add);
        }
        running.stream()
                .filter(bundle -> bundle.getHeaders("").get(PluginRegistry.HEADER) != null)
                .forEach(ordered::add);
        return ordered;
    }
}
