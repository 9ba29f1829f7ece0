package org.rmqtt.runtime.deploy;

import java.util.Set;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.rmqtt.support.jar.BundleFile;

/** A new revision of a bundle, which is kept if it becomes ready. */
record Update(Origin origin, Baseline baseline, Listener listener) {
    /** Who has asked for the update. */
    enum Origin {
        /** The plug-in directory at startup, when services and configurations are still arriving. */
        STARTUP,
        /** The plug-in directory. */
        DIRECTORY,
        /** The shell or the web console, whose users refresh the importers themselves. */
        OPERATOR
    }

    /** What was true before the update. Dependents are the other bundles that were running and import from this one. */
    record Baseline(Set<Bundle> dependents, boolean hadProblems, Set<String> securityServices) {
        static final Baseline UNKNOWN = new Baseline(Set.of(), false, Set.of());
    }

    /** Learns the result. */
    interface Listener {
        /** The new version works. */
        void succeeded(BundleFile jar);

        /** The new version is not installed, and the previous one is. */
        void rejected(Failure failure);

        /** There will be no result for now: the bundle is stopped, has no version to return to, or was changed again. */
        default void undecided(@Nullable Failure failure) {}

        /** The version that had succeeded is about to be rejected, in favor of this one. */
        default void revoked(BundleFile previous) {}
    }
}
