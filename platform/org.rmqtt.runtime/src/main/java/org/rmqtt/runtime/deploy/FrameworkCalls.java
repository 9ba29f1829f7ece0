package org.rmqtt.runtime.deploy;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;
import org.rmqtt.runtime.plugin.Deployments;

/** The operations and queries of the framework that an update needs. Any thread. */
record FrameworkCalls(BundleContext context) {
    private static final int LOCK_ATTEMPTS = 100;
    private static final long LOCK_PAUSE_NANOS = 100_000_000;

    /** A lifecycle operation. */
    interface Operation<E extends Exception> {
        void run() throws BundleException, E;
    }

    /** Felix aborts an operation to avoid a deadlock if another thread resolves the bundle meanwhile. */
    static <E extends Exception> void retrying(Operation<E> operation) throws BundleException, E {
        for (int attempt = 1; ; attempt++) {
            try {
                operation.run();
                return;
            } catch (BundleException e) {
                if (attempt == LOCK_ATTEMPTS || !String.valueOf(e.getMessage()).contains("global lock")) {
                    throw e;
                }
                LockSupport.parkNanos(LOCK_PAUSE_NANOS);
            }
        }
    }

    static boolean isFragment(Bundle bundle) {
        return bundle.getHeaders("").get(Constants.FRAGMENT_HOST) != null;
    }

    static boolean isMarkedAsStarted(Bundle bundle) {
        return bundle.getState() != Bundle.UNINSTALLED
                && bundle.adapt(BundleStartLevel.class).isPersistentlyStarted();
    }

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

    /** Rewires the bundles that use an old revision of these, or can now use a new one. Returns when they have restarted. */
    void refresh(Set<Bundle> changed) throws InterruptedException {
        Set<Bundle> stale = new HashSet<>(wiring().getRemovalPendingBundles());
        stale.retainAll(changed);
        for (Bundle bundle : changed) {
            BundleRevision revision = bundle.adapt(BundleRevision.class);
            if (revision != null) {
                revision.getDeclaredRequirements(BundleRevision.HOST_NAMESPACE).stream()
                        .flatMap(host -> wiring().findProviders(host).stream())
                        .map(host -> host.getRevision().getBundle())
                        .filter(host -> host.getState() != Bundle.INSTALLED)
                        .forEach(stale::add);
                new Deployments(context)
                        .bundles().stream()
                                .filter(other -> couldImport(other, revision))
                                .forEach(stale::add);
            }
        }
        // the refresh would wait for this thread
        stale.removeIf(bundle -> closure(bundle).contains(context.getBundle()));
        if (!stale.isEmpty()) {
            CountDownLatch done = new CountDownLatch(1);
            wiring().refreshBundles(stale, event -> done.countDown());
            done.await();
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
