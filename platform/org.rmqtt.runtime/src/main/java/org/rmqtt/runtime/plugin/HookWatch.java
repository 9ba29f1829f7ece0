package org.rmqtt.runtime.plugin;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.rmqtt.api.broker.MissingHooks;
import org.rmqtt.runtime.plugin.PluginStatus.Cause;
import org.rmqtt.runtime.plugin.PluginStatus.State;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the core which hooks to await at startup, and which missing hooks will not return: those of a plug-in that an operator has
 * stopped or removed, or that is ready without them. Thread-safe.
 */
final class HookWatch {
    private static final Logger LOG = LoggerFactory.getLogger(HookWatch.class);

    /** A plug-in without a Readiness may register its hooks late. This is half of the time for which requests wait. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final Duration SHIPPED_GRACE = Duration.ofMillis(500);

    private final BundleContext context;
    private final Lifecycle lifecycle;
    private final Deployments deployments;
    private final MissingHooks missing;
    private final LongSupplier nanoTime;

    /** Since when each bundle has been ready without a hook. */
    private final Map<String, Long> readySince = new HashMap<>();

    HookWatch(BundleContext context, Lifecycle lifecycle, MissingHooks missing, LongSupplier nanoTime) {
        this.context = context;
        this.lifecycle = lifecycle;
        this.deployments = new Deployments(context);
        this.missing = missing;
        this.nanoTime = nanoTime;
    }

    /** At startup. The node does not depend on a disabled plug-in. */
    synchronized void expectDeployed(Set<String> disabled) {
        for (Bundle bundle : deployments.bundles()) {
            if (Bundles.isMarkedAsStarted(bundle)
                    && PluginHeaders.hasCode(bundle)
                    && Collections.disjoint(Plugins.names(bundle), disabled)) {
                missing.expect(bundle.getSymbolicName(), services(bundle));
            }
        }
    }

    private List<String> services(Bundle bundle) {
        try {
            return PluginKind.providedServices(bundle);
        } catch (IOException | IllegalStateException e) {
            LOG.debug("Failed to read the components of bundle {}", bundle.getSymbolicName(), e);
            return List.of();
        }
    }

    /** Call it at an interval. */
    synchronized void check() {
        Set<String> names = missing.bundles();
        readySince.keySet().retainAll(names);
        for (String name : names) {
            try {
                if (willNotReturn(name)) {
                    missing.dismiss(name);
                }
            } catch (RuntimeException e) {
                // it would cancel all later checks
                LOG.debug("Bundle {} changed while it was inspected", name, e);
            }
        }
    }

    private boolean willNotReturn(String name) {
        // a stuck bundle is absent or stopped for a moment while it is replaced
        boolean isUpdating = deployments.isUpdating();
        List<Bundle> bundles = Arrays.stream(context.getBundles())
                .filter(bundle -> name.equals(bundle.getSymbolicName()))
                .toList();
        if (bundles.isEmpty()) {
            return !isUpdating && !deployments.isUpdating();
        }
        Bundle bundle = bundles.getLast();
        PluginStatus status = lifecycle.status(bundle);
        if (status.state() == State.READY || status.cause() == Cause.NOT_REQUESTED) {
            long now = nanoTime.getAsLong();
            Duration ready = Duration.ofNanos(now - readySince.computeIfAbsent(name, _ -> now));
            return ready.compareTo(lifecycle.calls().isCustom(bundle) ? GRACE : SHIPPED_GRACE) >= 0;
        }
        readySince.remove(name);
        return bundle.getState() <= Bundle.RESOLVED
                && !Bundles.isMarkedAsStarted(bundle)
                && !isUpdating
                && !deployments.isUpdating();
    }
}
