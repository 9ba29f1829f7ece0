package org.rmqtt.api.plugin;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A plug-in that is not of use as soon as its bundle is started registers this service while it starts. Listeners open at
 * boot only when every listed or deployed plug-in is ready, has failed, or took too long. In the last
 * two cases a security, storage or cluster plug-in makes the node refuse CONNECT until it is ready or unloaded. The node
 * continues without any other plug-in.
 */
public interface Readiness {
    /** The name under which the core reports that it refuses all clients. */
    String ADMISSION = "admission";

    /** The RMQTT name of the plug-in. */
    String plugin();

    /** Completes when the plug-in is of use; fails when it will not be as things are. */
    CompletionStage<Void> ready();

    /**
     * Completes when the settings that the plug-in has received are in effect on this node, and fails if that times out. Any thread.
     *
     * @param isOnAllNodes whether the last edit was made for the whole cluster, and has arrived at each reachable node
     */
    default CompletionStage<Void> whenApplied(boolean isOnAllNodes) {
        return CompletableFuture.completedFuture(null);
    }

    /** What keeps it from being of use at this moment, in words for operators; an empty text if nothing does. Any thread. */
    default String trouble() {
        return "";
    }

    /** Whether clients can use the node as far as this plug-in is concerned, which may hold despite a {@link #trouble}. Any thread. */
    default boolean servesClients() {
        return trouble().isEmpty();
    }

    /**
     * Whether a cluster plug-in waits for other nodes, without ever having belonged to a cluster. The listeners then open and refuse
     * CONNECT, because a script may start the next node only when this one listens. Any thread.
     */
    default boolean awaitsFirstCluster() {
        return false;
    }
}
