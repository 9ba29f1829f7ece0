package org.rmqtt.support.jar;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jetbrains.annotations.Nullable;

/** The runtime's service that updates a bundle, and restores its previous version if the update fails. Thread-safe. */
public interface BundleUpdater {
    /**
     * Updates a bundle without refreshing the bundles that import from it.
     *
     * @param url the new jar, or null for the bundle's own location
     * @return completes with the reason of a failure, or empty once the new version runs or is known to stay stopped
     */
    CompletableFuture<Optional<String>> update(long bundleId, @Nullable String url);
}
