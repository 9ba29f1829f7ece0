package org.rmqtt.http.api.watch;

import java.util.stream.Stream;
import org.osgi.framework.BundleContext;

/** Finds out whether {@link HealthChecks} can be loaded. A container need not have Felix's health checks. */
public final class FelixHealth {
    static final String CORE = "org.apache.felix.healthcheck.core";

    private FelixHealth() {}

    /** Whether their bundle is installed. */
    public static boolean isInstalled(BundleContext context) {
        return Stream.of(context.getBundles()).anyMatch(bundle -> CORE.equals(bundle.getSymbolicName()));
    }
}
