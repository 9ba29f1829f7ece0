package org.rmqtt.runtime.plugin;

import java.time.Duration;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.rmqtt.api.config.ConfigValues;

/** The manifest headers that affect the lifecycle. */
public final class PluginHeaders {
    /** Sets the deadline of every step, despite its name. */
    public static final String TIMEOUT = "RMQTT-Start-Timeout";

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private PluginHeaders() {}

    /** Parses the value of {@link #TIMEOUT}, or throws an {@link IllegalArgumentException}. */
    public static Duration parseTimeout(@Nullable String header) {
        try {
            return header == null ? DEFAULT_TIMEOUT : ConfigValues.parseDuration(header.strip());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid header " + TIMEOUT + ": " + e.getMessage());
        }
    }

    static Duration timeout(Bundle bundle) {
        try {
            return parseTimeout(bundle.getHeaders("").get(TIMEOUT));
        } catch (IllegalArgumentException e) {
            // only the web console installs such a jar, and the deployer warns of it
            return DEFAULT_TIMEOUT;
        }
    }

    /** Whether the bundle's plug-ins promise a {@code Readiness} service. */
    static boolean isAwaited(Bundle bundle) {
        return "true".equals(bundle.getHeaders("").get("RMQTT-Awaited"));
    }

    /** Whether starting the bundle runs any of its code. */
    static boolean hasCode(Bundle bundle) {
        var headers = bundle.getHeaders("");
        return headers.get(Constants.BUNDLE_ACTIVATOR) != null || headers.get("Service-Component") != null;
    }
}
