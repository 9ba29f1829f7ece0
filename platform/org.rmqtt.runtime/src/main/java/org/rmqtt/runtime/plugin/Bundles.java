package org.rmqtt.runtime.plugin;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;

/** Framework operations on one bundle, without a deadline. Any thread. */
public final class Bundles {
    private static final int LOCK_ATTEMPTS = 100;
    private static final long LOCK_PAUSE_NANOS = 100_000_000;

    /** Both are in {@code run/rmqtt.bndrun} too. */
    private static final int PLUGIN_LEVEL = 2;

    private static final int PARKED_LEVEL = 1000;

    private Bundles() {}

    /** A lifecycle operation. */
    public interface Operation<E extends Exception> {
        /** Performs it. */
        void run() throws BundleException, E;
    }

    /** Felix aborts an operation to avoid a deadlock if another thread resolves the bundle meanwhile. */
    public static <E extends Exception> void retrying(Operation<E> operation) throws BundleException, E {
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

    /** Whether a bundle has a host, and thus cannot be started. */
    public static boolean isFragment(Bundle bundle) {
        return bundle.getHeaders("").get(Constants.FRAGMENT_HOST) != null;
    }

    /** Whether a bundle is meant to run. The core tells an update from a stop by this mark. */
    public static boolean isMarkedAsStarted(Bundle bundle) {
        return bundle.getState() != Bundle.UNINSTALLED
                && bundle.adapt(BundleStartLevel.class).isPersistentlyStarted();
    }

    /** The hosts that a fragment's requirement matches. Felix's own search omits those that are resolved. */
    public static List<BundleCapability> hosts(BundleContext context, BundleRequirement requirement) {
        return Arrays.stream(context.getBundles())
                .map(bundle -> bundle.adapt(BundleRevision.class))
                .filter(Objects::nonNull)
                .flatMap(revision -> revision.getDeclaredCapabilities(BundleRevision.HOST_NAMESPACE).stream())
                .filter(requirement::matches)
                .toList();
    }

    /** If {@code isPersistent}, the bundle is also marked as started, even if it fails. */
    static void start(BundleContext context, Bundle bundle, boolean isPersistent) throws BundleException {
        retrying(() -> {
            unpark(bundle);
            if (context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).getState() == Bundle.STARTING) {
                // the framework's own thread would start a marked bundle
                startTransiently(bundle);
            }
            if (isPersistent) {
                // while the start level changes, this only sets the mark
                bundle.start();
            }
            startTransiently(bundle);
        });
    }

    /** bnd's launcher starts every bundle, so the run descriptor gives the plug-ins a start level that is never reached. */
    private static void unpark(Bundle bundle) throws BundleException {
        BundleStartLevel level = bundle.adapt(BundleStartLevel.class);
        if (level.getStartLevel() == PARKED_LEVEL) {
            // without its mark, the framework does not start it on a thread of its own
            bundle.stop();
            level.setStartLevel(PLUGIN_LEVEL);
        }
    }

    private static void startTransiently(Bundle bundle) throws BundleException {
        try {
            bundle.start(Bundle.START_TRANSIENT);
        } catch (BundleException e) {
            // the launcher starts the web console later
            if (e.getType() != BundleException.START_TRANSIENT_ERROR) {
                throw e;
            }
        }
    }
}
