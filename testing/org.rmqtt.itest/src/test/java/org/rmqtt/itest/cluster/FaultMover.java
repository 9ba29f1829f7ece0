package org.rmqtt.itest.cluster;

import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.test.support.history.ClientHistory.Persistence;
import org.rmqtt.test.support.history.HistoryRecorder;
import org.rmqtt.test.support.history.HistoryRecorder.ConnectionRecorder;

/** A client with a lasting session that connects wherever it is told to, without leaving where it was. */
final class FaultMover implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 90;
    private static final int TRIES = 5;

    private final HistoryRecorder history;
    private final ClusterNodes nodes;
    private final String id;
    private final String prefix;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(FaultRun::daemon);
    private volatile Client current;
    private boolean subscribed;

    FaultMover(HistoryRecorder history, ClusterNodes nodes, String id, String prefix) {
        this.history = history;
        this.nodes = nodes;
        this.id = id;
        this.prefix = prefix;
    }

    /** Connects to a node; a refusal is taken. */
    Future<Boolean> move(int node) {
        return thread.submit(() -> connect(node));
    }

    private boolean connect(int node) throws Exception {
        ConnectionRecorder connection = history.connecting(id, node, Persistence.DURABLE);
        try {
            Client client = Client.recorded(id, nodes.port(node), false, connection);
            if (!subscribed) {
                client.subscribe(prefix + "/#", 2);
                connection.subscribed(topic -> topic.startsWith(prefix), 2);
                subscribed = true;
            }
            current = client;
            return true;
        } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
            return false;
        }
    }

    /** Goes offline until the next move, so that its session builds a backlog. */
    void disconnect() throws Exception {
        current.disconnect();
        current.awaitDisconnected();
    }

    /** Sees to it that there is a connection at the end. */
    void settle(Set<Integer> healthy) throws Exception {
        move(0, healthy);
    }

    private void move(int tried, Set<Integer> healthy) throws Exception {
        Future<Boolean> idle = thread.submit(() -> current.stayedConnected());
        if (idle.get(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            return;
        }
        if (tried >= TRIES) {
            throw new AssertionError(id + " could not connect again");
        }
        int node = healthy.stream().skip(tried % healthy.size()).findFirst().orElseThrow();
        move(node).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        move(tried + 1, healthy);
    }

    @Override
    public void close() {
        thread.shutdownNow();
        if (current != null) {
            current.close();
        }
    }
}
