package org.rmqtt.http.api.login;

import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The shell command behind {@code rmqttd dashboard}. The start-up summary gets its link from it too, as a {@link Supplier}. */
public final class DashboardCommand implements Supplier<String> {
    /** Its service properties. */
    public static final Map<String, String> PROPERTIES =
            Map.of("osgi.command.scope", "rmqtt", "osgi.command.function", "dashboard");

    private final SignInLinks links;
    private final Supplier<Optional<String>> origin;

    /** {@code origin} gives the scheme, host and port of the HTTP server while it listens. */
    public DashboardCommand(SignInLinks links, Supplier<Optional<String>> origin) {
        this.links = links;
        this.origin = origin;
    }

    /** A new sign-in link. Its secret is in the fragment, which a browser sends to no server or proxy. */
    public String dashboard() {
        String server = origin.get()
                .orElseThrow(() -> new IllegalStateException("the HTTP server is not listening; see the node's log"));
        return server.replaceFirst("//(0\\.0\\.0\\.0|\\[[0:]+]):", "//127.0.0.1:") + "/dashboard/#sign-in="
                + links.issue();
    }

    @Override
    public String get() {
        return dashboard();
    }
}
