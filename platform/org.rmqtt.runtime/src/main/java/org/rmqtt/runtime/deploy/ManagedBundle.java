package org.rmqtt.runtime.deploy;

import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.rmqtt.support.jar.BundleFile;

/** A bundle with the jars that its rollback needs. Confined to the deployer's thread. */
final class ManagedBundle {
    /** Where a bundle is installed from, if there is none yet. */
    final String location;

    /** Null until it is installed. A successor replaces one that is stuck. */
    @Nullable
    Bundle bundle;

    /** The modification time of the revision that is known here. Any other is an update by someone else. */
    long modified;

    /** The jar of that revision; null if it is unknown. */
    @Nullable
    BundleFile current;

    /** The last jar that has run. */
    @Nullable
    BundleFile good;

    /** The last start of that revision from here. */
    @Nullable
    Activation activation;

    /** Whether someone else has updated the bundle, and the framework has not reported a complete start since. */
    boolean awaitsStartEvent;

    /** Null unless the revision has yet to prove that it works. */
    @Nullable
    Trial trial;

    ManagedBundle(String location) {
        this.location = location;
    }

    /** The bundle, or null if it is not installed. */
    @Nullable
    Bundle installed() {
        return bundle == null || bundle.getState() == Bundle.UNINSTALLED ? null : bundle;
    }

    /** Whether a thread is in the activator, or activates the components. */
    boolean isActivating() {
        if (activation != null && activation.isRunning()) {
            return true;
        } else if (bundle != null && bundle.getState() == Bundle.STARTING) {
            return bundle.getHeaders("").get(Constants.BUNDLE_ACTIVATIONPOLICY) == null;
        }
        return awaitsStartEvent && bundle != null && bundle.getState() == Bundle.ACTIVE;
    }

    /** Whether there is a different version to return to. */
    boolean canRollBack() {
        return good != null && !good.isSameAs(current);
    }
}
