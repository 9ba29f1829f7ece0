package org.rmqtt.runtime.plugin;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleRevision;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.config.ConfigValues;

/** The manifest headers that affect the lifecycle. */
public final class PluginHeaders {
    /** Sets the deadline of every step, despite its name. */
    public static final String TIMEOUT = "RMQTT-Start-Timeout";

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    /** One entry for each installed revision. Every lookup by name reads all bundles, and Felix copies a manifest for each read. */
    private static final Map<BundleRevision, List<String>> NAMES = Collections.synchronizedMap(new WeakHashMap<>());

    private PluginHeaders() {}

    /** The plug-ins that the current revision of a bundle declares. */
    static List<String> names(Bundle bundle) {
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        List<String> names = NAMES.get(revision);
        if (names == null) {
            String header = bundle.getHeaders("").get(PluginRegistry.HEADER);
            names = header == null ? List.of() : List.of(header.split("\\s*,\\s*"));
            // An uninstalled bundle has no revision, and an update may have replaced it meanwhile.
            if (revision != null && revision.equals(bundle.adapt(BundleRevision.class))) {
                NAMES.put(revision, names);
            }
        }
        return names;
    }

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
