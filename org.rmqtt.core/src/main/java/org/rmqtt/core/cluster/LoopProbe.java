package org.rmqtt.core.cluster;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.env.Futures;
import org.rmqtt.core.node.Operations;

/** Measures how far the slowest session loop lags, with one task per loop at a time. Confined to the cluster's thread. */
final class LoopProbe {
    private final List<SessionLoop> loops;
    private CompletableFuture<Void> probe = Operations.DONE;
    private long lagMillis;

    LoopProbe(List<SessionLoop> loops) {
        this.loops = loops;
    }

    /** For how long a loop has not run its task; 0 if all have. Adding up intervals ignores a pause of the whole process. */
    long lagMillis(long intervalMillis) {
        if (probe.isDone()) {
            probe = Futures.flush(loops);
            lagMillis = 0;
        } else {
            lagMillis += intervalMillis;
        }
        return lagMillis;
    }
}
