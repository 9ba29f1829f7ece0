package org.rmqtt.lib.ratis;

import java.util.concurrent.Executor;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.PausedElections;

/** While it is active, a server stands for no election and {@linkplain WithheldVetoes vetoes} none. It still grants votes. Thread-safe. */
public final class Abstention {
    private static final String KEY = Abstention.class.getName();

    private volatile boolean isActive;

    /** Adds it to the parameters of a server that uses {@link PromptGrpc}, and returns those. */
    public Parameters addTo(Parameters parameters) {
        parameters.put(KEY, this, Abstention.class);
        return parameters;
    }

    static Abstention of(Parameters parameters) {
        Abstention abstention = parameters.get(KEY, Abstention.class);
        return abstention == null ? new Abstention() : abstention;
    }

    /** Begins or ends it. Does not block, but may give the executor a task that does. */
    public synchronized void set(RaftServer.Division server, boolean isActive, Executor executor) {
        if (this.isActive != isActive) {
            this.isActive = isActive;
            PausedElections.setPaused(server, isActive);
            if (!isActive) {
                executor.execute(() -> PausedElections.startSkipped(server));
            }
        }
    }

    /** Whether the server abstains now. */
    public boolean isActive() {
        return isActive;
    }
}
