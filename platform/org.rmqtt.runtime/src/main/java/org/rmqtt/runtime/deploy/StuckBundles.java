package org.rmqtt.runtime.deploy;

import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.bundle.CollisionHook;
import org.osgi.framework.hooks.bundle.FindHook;
import org.rmqtt.runtime.plugin.Bundles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bundles whose start or stop hangs and ignores an interrupt. The framework cannot update such a bundle, so its replacement is
 * installed beside it, even with the same version. It is hidden from the list of plug-ins until it can be uninstalled. Thread-safe.
 */
final class StuckBundles implements CollisionHook, FindHook {
    private static final Logger LOG = LoggerFactory.getLogger(StuckBundles.class);

    private final BundleContext context;
    private final Set<Bundle> bundles = ConcurrentHashMap.newKeySet();

    StuckBundles(BundleContext context) {
        this.context = context;
    }

    /** Uninstalls a bundle as soon as that is possible, and then runs a task on another thread. */
    void abandon(Bundle bundle, Runnable afterwards) {
        LOG.warn(
                "Bundle {} {} does not respond to an interrupt; bundle {} is uninstalled when it returns",
                bundle.getSymbolicName(),
                bundle.getVersion(),
                bundle.getBundleId());
        bundles.add(bundle);
        ServiceRegistration<?> hooks = context.registerService(
                new String[] {CollisionHook.class.getName(), FindHook.class.getName()}, this, null);
        Thread thread = new Thread(
                () -> {
                    try {
                        Bundles.retrying(bundle::uninstall);
                        bundles.remove(bundle);
                        hooks.unregister();
                        afterwards.run();
                    } catch (BundleException | IllegalStateException e) {
                        LOG.warn("Failed to uninstall bundle {}: {}", bundle.getBundleId(), e.toString());
                    }
                },
                "rmqtt-uninstall-" + bundle.getSymbolicName());
        thread.setDaemon(true);
        thread.start();
    }

    boolean contains(Bundle bundle) {
        return bundles.contains(bundle);
    }

    @Override
    public void filterCollisions(int operation, Bundle target, Collection<Bundle> collisions) {
        collisions.removeAll(bundles);
    }

    @Override
    public void find(BundleContext finder, Collection<Bundle> found) {
        if (finder.equals(context)) {
            found.removeAll(bundles);
        }
    }
}
