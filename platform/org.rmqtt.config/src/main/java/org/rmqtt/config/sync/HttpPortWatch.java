package org.rmqtt.config.sync;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.rmqtt.config.key.Catalog;

/**
 * Notices when the HTTP server could not start because its port was in use, and the port has become free. Jetty tries only once for each
 * configuration. Confined to the thread of {@link ConfigSync}.
 */
final class HttpPortWatch {

    private final BundleContext context;
    private boolean wasInUse;

    HttpPortWatch(BundleContext context) {
        this.context = context;
    }

    /** Whether the server should try again now. */
    boolean isRetryDue(Map<String, Object> http) {
        boolean hadToWait = wasInUse;
        boolean isClosed = isClosed();
        wasInUse = isClosed && isInUse(http);
        return hadToWait && isClosed && !wasInUse;
    }

    private boolean isClosed() {
        try {
            return context.getAllServiceReferences(null, "(osgi.http.endpoint=*)") == null
                    && Stream.of(context.getBundles())
                            .anyMatch(bundle ->
                                    String.valueOf(bundle.getSymbolicName()).startsWith(Catalog.HTTP_PID + ".jetty"));
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A socket that does not listen is in nobody's way. */
    private static boolean isInUse(Map<String, Object> http) {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(
                    String.valueOf(http.get(Catalog.HTTP_PID + ".host")),
                    Integer.parseInt(String.valueOf(http.get("org.osgi.service.http.port")))));
            return false;
        } catch (IOException | NumberFormatException e) {
            return true;
        }
    }
}
