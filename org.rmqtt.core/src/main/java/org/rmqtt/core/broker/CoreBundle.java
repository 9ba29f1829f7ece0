package org.rmqtt.core.broker;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;

/** The state of this bundle. */
final class CoreBundle {
    private CoreBundle() {}

    /** Whether the node is shutting down. A container may stop the core while its framework continues. */
    static boolean isStopping(BundleContext context) {
        return context.getBundle().getState() == Bundle.STOPPING
                || context.getBundle(Constants.SYSTEM_BUNDLE_ID).getState() == Bundle.STOPPING;
    }
}
