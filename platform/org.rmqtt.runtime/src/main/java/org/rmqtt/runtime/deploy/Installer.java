package org.rmqtt.runtime.deploy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.rmqtt.support.jar.BundleFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Installs, replaces, starts and uninstalls one bundle, even if its activation hangs. Confined to the deployer's thread. */
final class Installer {
    private static final Logger LOG = LoggerFactory.getLogger(Installer.class);

    /** After this, a slow activation continues in the background, and an interrupted one counts as stuck. */
    private static final Duration WAIT = Duration.ofSeconds(2);

    private static final long POLL_MILLIS = 20;

    private final BundleContext context;
    private final StuckBundles stuck;

    /** Called on any thread when a stuck predecessor is gone. */
    private final Consumer<ManagedBundle> onPredecessorGone;

    /** The bundles to start, persistently or not; null unless starts are deferred. */
    private @Nullable Map<ManagedBundle, Boolean> deferred;

    Installer(BundleContext context, StuckBundles stuck, Consumer<ManagedBundle> onPredecessorGone) {
        this.context = context;
        this.stuck = stuck;
        this.onPredecessorGone = onPredecessorGone;
    }

    /** Makes a jar the bundle's revision, and leaves it stopped. After an exception, the bundle has its old revision. */
    Bundle put(ManagedBundle managed, BundleFile jar) throws BundleException, IOException, InterruptedException {
        abortActivation(managed);
        Bundle old = managed.installed();
        if (old != null) {
            stop(old);
        }
        FrameworkCalls.retrying(() -> {
            try (InputStream in = Files.newInputStream(jar.file())) {
                if (old == null) {
                    managed.bundle = context.installBundle(unusedLocation(managed.location), in);
                } else {
                    old.update(in);
                }
            }
        });
        Bundle bundle = Objects.requireNonNull(managed.bundle);
        managed.modified = bundle.getLastModified();
        managed.current = jar;
        return bundle;
    }

    /** The framework returns the existing bundle for a location that is in use. It ignores the fragment of a URL. */
    private String unusedLocation(String wanted) {
        String base = wanted.replaceFirst("^" + JarCache.REFERENCE, "");
        String location = base;
        for (int n = 2; context.getBundle(location) != null; n++) {
            location = base + "#" + n;
        }
        return location;
    }

    /** The bundle stays marked as started, by which the core tells an update from a stop. */
    static void stop(Bundle bundle) throws BundleException {
        if (FrameworkCalls.isFragment(bundle)) {
            return;
        }
        try {
            bundle.stop(Bundle.STOP_TRANSIENT);
        } catch (BundleException e) {
            if (bundle.getState() > Bundle.RESOLVED) {
                throw e;
            }
            LOG.warn("The activator of bundle {} failed to stop", bundle.getSymbolicName(), e);
        }
    }

    void deferStarts() {
        deferred = new LinkedHashMap<>();
    }

    void startDeferred() throws InterruptedException {
        Map<ManagedBundle, Boolean> due = deferred == null ? Map.of() : deferred;
        deferred = null;
        for (Map.Entry<ManagedBundle, Boolean> each : due.entrySet()) {
            start(each.getKey(), each.getValue());
        }
    }

    void start(ManagedBundle managed, boolean isPersistent) throws InterruptedException {
        Bundle bundle = managed.installed();
        if (deferred != null) {
            deferred.merge(managed, isPersistent, Boolean::logicalOr);
        } else if (bundle != null && !FrameworkCalls.isFragment(bundle) && !managed.isActivating()) {
            Activation activation = Activation.begin(bundle, isPersistent);
            managed.activation = activation;
            activation.await(WAIT);
        }
    }

    void uninstall(ManagedBundle managed) throws BundleException, InterruptedException {
        abortActivation(managed);
        Bundle bundle = managed.installed();
        if (bundle != null) {
            FrameworkCalls.retrying(bundle::uninstall);
        }
    }

    private void abortActivation(ManagedBundle managed) throws InterruptedException {
        Bundle bundle = managed.installed();
        Activation activation = managed.activation;
        if (activation != null && activation.isRunning()) {
            activation.interrupt();
        }
        for (long waited = 0; waited < WAIT.toMillis() && managed.isActivating(); waited += POLL_MILLIS) {
            Thread.sleep(POLL_MILLIS);
        }
        if (bundle != null && managed.isActivating()) {
            stuck.abandon(bundle, () -> onPredecessorGone.accept(managed));
            managed.bundle = null;
        }
        managed.activation = null;
        managed.awaitsStartEvent = false;
    }
}
