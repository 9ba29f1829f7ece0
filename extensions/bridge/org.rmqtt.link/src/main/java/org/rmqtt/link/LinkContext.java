package org.rmqtt.link;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.cluster.Broadcast;

/**
 * What all links of a node share.
 *
 * @param thread the plug-in's thread, which updates the filters and serves the accepting side
 * @param sweeper the thread that scans retained messages
 */
record LinkContext(
        BrokerRuntime runtime,
        LocalFilters filters,
        SubscriberWaits waits,
        SiteNames names,
        SiteHistory history,
        ScheduledExecutorService thread,
        ScheduledExecutorService sweeper,
        LinkCopies copies) {

    /** Why this node does not know all subscriptions of its side, and so must not serve a link; empty if it does. */
    CompletionStage<String> obstacle() {
        return runtime.cluster().thenApply(view -> {
            if (view.logState().equals(Broadcast.STATE)) {
                return "rmqtt-link does not support a broadcast cluster";
            }
            return view.figures().containsKey("left_cluster") ? "the node has left its cluster" : "";
        });
    }
}
