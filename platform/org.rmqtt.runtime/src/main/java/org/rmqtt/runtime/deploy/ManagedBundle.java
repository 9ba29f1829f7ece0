package org.rmqtt.runtime.deploy;

import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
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

    /** Null unless the revision has yet to become ready. */
    @Nullable
    Update update;

    /** Null unless the good jar has replaced another one in this process. */
    @Nullable
    Predecessor predecessor;

    /** How often in a row the revision could not be copied. */
    int failedSnapshots;

    /** The jar to return to if the hooks of an accepted update fail to link, which shows only when a client calls them. */
    record Predecessor(BundleFile jar, Update replacedBy) {}

    ManagedBundle(String location) {
        this.location = location;
    }

    /** The bundle, or null if it is not installed. */
    @Nullable
    Bundle installed() {
        return bundle == null || bundle.getState() == Bundle.UNINSTALLED ? null : bundle;
    }

    /** Whether there is a different version to return to. */
    boolean canRollBack() {
        return good != null && !good.isSameAs(current);
    }
}
