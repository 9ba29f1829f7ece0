package org.rmqtt.core.cluster;

import java.util.concurrent.CompletableFuture;
import org.jetbrains.annotations.Nullable;

/** Refuses new clients, and lets the connected ones finish their in-flight messages. Confined to the cluster's thread. */
final class ClientDrain {
    private final Cluster cluster;
    private @Nullable CompletableFuture<Void> finished;
    private volatile boolean isFinal;

    ClientDrain(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Starts the drain unless it has started. */
    CompletableFuture<Void> finish() {
        if (finished == null) {
            finished = new LeaveOperation(cluster).finishClients();
        }
        return finished;
    }

    /** The process is shutting down, so {@link #undo} has no effect any more. Any thread. */
    void makeFinal() {
        isFinal = true;
    }

    /** Admits clients again. */
    void undo() {
        if (!isFinal) {
            finished = null;
            cluster.parts.admitClients().run();
        }
    }
}
