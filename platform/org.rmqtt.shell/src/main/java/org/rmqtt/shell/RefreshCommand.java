package org.rmqtt.shell;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.felix.service.command.Descriptor;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.wiring.FrameworkWiring;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** Replaces Gogo's {@code refresh}, which throws without arguments and returns before the bundles have restarted. */
@Component(
        name = "org.rmqtt.shell.refresh",
        service = RefreshCommand.class,
        property = {"osgi.command.scope=rmqtt", "osgi.command.function=refresh"})
public final class RefreshCommand {
    private final FrameworkWiring wiring;

    /** For this node's framework. */
    @Activate
    public RefreshCommand(BundleContext context) {
        wiring = context.getBundle(Constants.SYSTEM_BUNDLE_ID).adapt(FrameworkWiring.class);
    }

    /** Returns when the refresh is complete. */
    @Descriptor("restarts the bundles that use the old revision of an updated bundle")
    public void refresh(@Descriptor("the bundles to refresh; default: all that have an old revision") Bundle... bundles)
            throws InterruptedException, TimeoutException {
        CompletableFuture<FrameworkEvent> done = new CompletableFuture<>();
        wiring.refreshBundles(bundles.length == 0 ? null : List.of(bundles), done::complete);
        Commands.await(done);
    }
}
