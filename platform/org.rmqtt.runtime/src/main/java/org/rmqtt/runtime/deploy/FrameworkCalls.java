package org.rmqtt.runtime.deploy;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;
import org.rmqtt.runtime.plugin.Bundles;
import org.rmqtt.runtime.plugin.Deployments;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The operations and queries of the framework that an update needs. Any thread. */
record FrameworkCalls(BundleContext context) {
    private static final Logger LOG = LoggerFactory.getLogger(FrameworkCalls.class);

    private static final long REFRESH_SECONDS = 30;

    private FrameworkWiring wiring() {
        return context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).adapt(FrameworkWiring.class);
    }

    /** The bundles that a refresh of this one restarts, including itself. */
    Collection<Bundle> closure(Bundle bundle) {
        return wiring().getDependencyClosure(List.of(bundle));
    }

    void resolve(Collection<Bundle> bundles) {
        // one at a time, so that a conflict in one does not leave the others unresolved
        bundles.forEach(bundle -> wiring().resolveBundles(List.of(bundle)));
    }

    /** The bundles that must be refreshed, so that their users get the new revisions of these. */
    Set<Bundle> staleAfter(Set<Bundle> changed) {
        Deployments deployments = new Deployments(context);
        Set<Bundle> stale = new HashSet<>(wiring().getRemovalPendingBundles());
        stale.retainAll(changed);
        for (Bundle bundle : changed) {
            BundleRevision revision = bundle.adapt(BundleRevision.class);
            if (revision != null) {
                revision.getDeclaredRequirements(BundleRevision.HOST_NAMESPACE).stream()
                        .flatMap(host -> Bundles.hosts(context, host).stream())
                        .map(host -> host.getRevision().getBundle())
                        .filter(host ->
                                host.getState() != Bundle.INSTALLED && deployments.has(host) == deployments.has(bundle))
                        .forEach(stale::add);
                deployments.bundles().stream()
                        .filter(other -> couldImport(other, revision))
                        .forEach(stale::add);
            }
        }
        // the refresh would wait for this thread
        stale.removeIf(bundle -> closure(bundle).contains(context.getBundle()));
        return stale;
    }

    /** The closure must be stopped. Felix would stop and start it under its global lock, where one hang blocks all bundles. */
    void refresh(Set<Bundle> stale) throws InterruptedException {
        if (!stale.isEmpty()) {
            CountDownLatch done = new CountDownLatch(1);
            wiring().refreshBundles(stale, event -> done.countDown());
            if (!done.await(REFRESH_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn(
                        "Refresh of bundles {} timed out after {} s; it continues in the background",
                        stale,
                        REFRESH_SECONDS);
            }
        }
    }

    /** Whether a resolved bundle has an unwired optional import that a revision exports. */
    private static boolean couldImport(Bundle bundle, BundleRevision exporter) {
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        List<BundleCapability> exports = exporter.getDeclaredCapabilities(BundleRevision.PACKAGE_NAMESPACE);
        if (wiring == null || exports.isEmpty() || bundle.equals(exporter.getBundle())) {
            return false;
        }
        Set<BundleRequirement> unwired =
                new HashSet<>(wiring.getRevision().getDeclaredRequirements(BundleRevision.PACKAGE_NAMESPACE));
        wiring.getRequiredWires(BundleRevision.PACKAGE_NAMESPACE)
                .forEach(wire -> unwired.remove(wire.getRequirement()));
        return unwired.stream()
                .filter(each -> Constants.RESOLUTION_OPTIONAL.equals(
                        each.getDirectives().get(Constants.RESOLUTION_DIRECTIVE)))
                .anyMatch(each -> exports.stream().anyMatch(each::matches));
    }
}
