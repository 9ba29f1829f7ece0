package org.rmqtt.runtime.plugin;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.link.LinkStatus;
import org.rmqtt.api.mqtt.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A process that was killed leaves its links' status at "connected". That is corrected here, since the plug-in may not start again. */
final class StaleLinkStatus {
    private static final Logger LOG = LoggerFactory.getLogger(StaleLinkStatus.class);
    private static final long TIMEOUT_SECONDS = 5;

    private StaleLinkStatus() {}

    /** For a node without a cluster, after its recovery and before its plug-ins start. Blocks. */
    static void clear(BrokerRuntime runtime) throws InterruptedException {
        try {
            for (Message status : runtime.retained(LinkStatus.FILTER, 0, Integer.MAX_VALUE)) {
                if (LinkStatus.CONNECTED.isIn(status)) {
                    runtime.publish(LinkStatus.DOWN.message(LinkStatus.nameOf(status), runtime.nodeId()))
                            .toCompletableFuture()
                            .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                }
            }
        } catch (ExecutionException | TimeoutException | IllegalStateException e) {
            LOG.warn("Failed to reset the status topics of the links: {}", e.toString());
        }
    }
}
