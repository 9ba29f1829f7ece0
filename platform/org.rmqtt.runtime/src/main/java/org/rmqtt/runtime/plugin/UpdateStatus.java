package org.rmqtt.runtime.plugin;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.rmqtt.api.broker.PluginView;

/** A service that reports on bundle updates. Thread-safe; does not block. */
public interface UpdateStatus {
    /** A failed plug-in for each jar that was rejected or rolled back, under the name of its file. */
    List<PluginView> rejections();

    /** Whether bundles are being replaced, so that a stopped one may be about to start. */
    boolean isBusy();

    /** Lets the bundles of the plug-in directory start, which wait for this at boot. Completes when each start has begun. */
    CompletableFuture<Void> startDeployed();
}
