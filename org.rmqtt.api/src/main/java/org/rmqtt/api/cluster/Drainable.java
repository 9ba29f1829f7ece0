package org.rmqtt.api.cluster;

import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;

/** A plug-in that stores data on one node only registers this service. A drain through the HTTP API waits for it. */
@ConsumerType
public interface Drainable {
    /**
     * Moves the data to other nodes. It must not block. Clients are still connected, and the process ends soon after the stage has
     * completed. If the stage fails, the method is called again.
     */
    CompletionStage<Void> drain();
}
