package org.rmqtt.core.broker;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.topic.TopicIndexes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the filters and retained topics of a broker to the indexes of a new service, on a thread of its own. */
final class IndexRebuilder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IndexRebuilder.class);
    private static final long RETRY_MILLIS = 100;

    private final Broker broker;
    private final ScheduledExecutorService thread;
    private volatile TopicIndexes wanted;

    IndexRebuilder(Broker broker) {
        this.broker = broker;
        this.thread = broker.env().newExecutor("rmqtt-reindex", 1);
        this.wanted = broker.routingTables().indexes();
    }

    /** Returns at once. One call at a time. */
    void use(TopicIndexes indexes) {
        if (!indexes.equals(wanted)) {
            wanted = indexes;
            thread.execute(() -> rebuild(indexes));
        }
    }

    private void rebuild(TopicIndexes indexes) {
        long startNanos = broker.env().nanoTime();
        try {
            broker.retained().reindex(indexes);
            rebuildFilters(indexes, startNanos);
        } catch (RuntimeException | LinkageError e) {
            failed(e);
        }
    }

    private void rebuildFilters(TopicIndexes indexes, long startNanos) {
        var unused = broker.cluster().read(state -> {
            try {
                // a standalone log runs this on whichever thread is applying commands
                if (!broker.isOnLoop() && broker.routingTables().reindex(indexes, state)) {
                    LOG.info(
                            "Rebuilt the topic indexes in {} ms: {} filters, {} retained topics",
                            TimeUnit.NANOSECONDS.toMillis(broker.env().nanoTime() - startNanos),
                            broker.routing().filterCount(),
                            broker.retained().count());
                } else {
                    var unusedRetry = thread.schedule(
                            () -> rebuildFilters(wanted, startNanos), RETRY_MILLIS, TimeUnit.MILLISECONDS);
                }
            } catch (RuntimeException | LinkageError e) {
                failed(e);
            }
            return null;
        });
    }

    private static void failed(Throwable cause) {
        LOG.error(
                "Failed to rebuild a topic index; the previous one remains in use. Reinstall org.rmqtt.topic.tree",
                cause);
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
