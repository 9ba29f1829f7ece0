package org.rmqtt.shell;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.felix.service.command.Descriptor;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.rmqtt.support.jar.BundleUpdater;

/** Replaces Gogo's {@code update}, which neither verifies the jar nor waits for the result. */
@Component(
        name = "org.rmqtt.shell.update",
        service = UpdateCommand.class,
        property = {"osgi.command.scope=rmqtt", "osgi.command.function=update"})
public final class UpdateCommand {
    /** A bundle sets its own start timeout; this only frees the session. */
    private static final long TIMEOUT_MINUTES = 10;

    private final BundleUpdater updater;

    /** For this node's bundles. */
    @Activate
    public UpdateCommand(@Reference BundleUpdater updater) {
        this.updater = updater;
    }

    /** Returns when the bundle has restarted, or fails when it has been rolled back. */
    @Descriptor("update BUNDLE [URL]: updates a bundle from its original location, or from a URL")
    public void update(Bundle bundle, String... location) throws Exception {
        if (location.length > 1) {
            throw new UsageException("usage: update BUNDLE [URL]");
        }
        Optional<String> failure = updater.update(bundle.getBundleId(), location.length == 0 ? null : location[0])
                .get(TIMEOUT_MINUTES, TimeUnit.MINUTES);
        if (failure.isPresent()) {
            throw new BundleException("failed to update " + bundle.getSymbolicName() + ": " + failure.get());
        }
    }
}
