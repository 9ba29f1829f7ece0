package org.rmqtt.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.apache.felix.service.command.Function;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.service.component.annotations.Component;

/** Wraps Gogo's {@code update}, which returns its errors as text, so that the shell would exit with 0. */
@Component(
        name = "org.rmqtt.shell.update",
        service = UpdateCommand.class,
        property = {"osgi.command.scope=rmqtt", "osgi.command.function=update"})
public final class UpdateCommand {
    private static final int MAX_ATTEMPTS = 5;

    /** Felix aborts an update to avoid a deadlock if another thread resolves the bundle meanwhile, and may leave it stopped. */
    private static final String LOCK_CONFLICT = "global lock";

    /** Returns when the bundle has restarted. */
    @Descriptor("update BUNDLE [URL]: updates a bundle from its original location, or from a URL")
    public void update(CommandSession session, Bundle bundle, String... location) throws Exception {
        List<Object> arguments =
                Stream.concat(Stream.<Object>of(bundle), Stream.of(location)).toList();
        boolean wasActive = bundle.getState() == Bundle.ACTIVE;
        for (int attempt = 1; ; attempt++) {
            Object error = ((Function) session.get("felix:update")).execute(session, new ArrayList<>(arguments));
            if (error == null) {
                break;
            }
            if (attempt == MAX_ATTEMPTS || !error.toString().contains(LOCK_CONFLICT)) {
                throw new BundleException(error.toString().strip());
            }
        }
        if (wasActive && bundle.getState() != Bundle.ACTIVE) {
            bundle.start(Bundle.START_TRANSIENT);
        }
    }
}
