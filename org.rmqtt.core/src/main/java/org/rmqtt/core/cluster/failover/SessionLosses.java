package org.rmqtt.core.cluster.failover;

import java.util.concurrent.TimeUnit;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.log.StateLog;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.session.DropCause;
import org.rmqtt.core.session.DropHistory;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the sessions that have lost all their replicas. Thread-safe. */
public final class SessionLosses {
    private static final Logger LOG = LoggerFactory.getLogger(SessionLosses.class);
    private static final long RECENT_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Environment env;
    private final StateLog log;
    private final Counters counters;
    private final DropHistory drops;
    private long recent;
    private long lastNanos;

    /** Sessions are ended through this log. */
    public SessionLosses(Environment env, StateLog log, Counters counters, DropHistory drops) {
        this.env = env;
        this.log = log;
        this.counters = counters;
        this.drops = drops;
    }

    /** A session continues with the records of a storage that is damaged or outdated. */
    void salvaged(String clientId, long node) {
        LOG.error(
                "Session {} may have lost messages: no intact replica is left, and it continues with the records of node {}",
                clientId,
                node);
        drops.addUncounted(clientId, DropCause.STORAGE_FAILURE, env.currentTimeMillis());
        count(Counter.SESSION_SALVAGED);
    }

    /** A part of a session's backlog was only on nodes whose storage is gone. */
    void backlogLost(String clientId, int messages) {
        LOG.error("Session {} has lost {} queued messages: no node has their records any more", clientId, messages);
        // the drop record gets these messages when their queue reaches them
        count(Counter.SESSION_SALVAGED);
    }

    /** Ends a session of which no node has records, so that its client gets Session Present 0. A newer claim makes this fail. */
    void end(NodeRef own, String clientId, long epoch, Runnable done) {
        log.submit(new Command.Terminated(own, clientId, epoch, env.currentTimeMillis()), reply -> {
            if (reply instanceof CommandReply.Accepted) {
                LOG.error("Session {} is lost: the storage of all its replicas is gone", clientId);
                drops.addUncounted(clientId, DropCause.STORAGE_FAILURE, env.currentTimeMillis());
                count(Counter.SESSION_LOST);
            }
            done.run();
        });
    }

    private synchronized void count(Counter counter) {
        counters.add(counter);
        recent = recent() + 1;
        lastNanos = env.nanoTime();
    }

    /** How many sessions were lost or salvaged; 0 again after an hour without any. */
    public synchronized long recent() {
        return env.nanoTime() - lastNanos < RECENT_NANOS ? recent : 0;
    }
}
