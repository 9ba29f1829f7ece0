package org.rmqtt.core.cluster;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.LongPredicate;
import org.rmqtt.core.session.Presence;
import org.rmqtt.core.session.Presence.RemoteConnection;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.StateObserver;

/**
 * The connections on other nodes that this node has ended, by a take-over or for an operator. Their node reports the disconnect when it
 * applies the command. If it fails before that, the replicated state no longer has the connection, so this node reports it. Thread-safe.
 */
final class UnconfirmedDisconnects implements StateObserver {
    private static final int MAX_PER_NODE = 16_384;

    private final long nodeId;
    private final Presence presence;
    private final LongPredicate isResponsive;

    /** In the order of the log. */
    private final Map<NodeRef, Queue<Pending>> byNode = new HashMap<>();

    private record Pending(long index, RemoteConnection connection) {}

    UnconfirmedDisconnects(long nodeId, Presence presence, LongPredicate isResponsive) {
        this.nodeId = nodeId;
        this.presence = presence;
        this.isResponsive = isResponsive;
    }

    @Override
    public void connectionEnded(ClientRecord client, NodeRef by, long index) {
        if (by.id() != nodeId) {
            return;
        }
        RemoteConnection connection = RemoteConnection.of(client);
        // a report without waiting precedes the event of the new connection, and is at worst a duplicate
        if (!isResponsive.test(connection.nodeId()) || !offer(client.owner(), new Pending(index, connection))) {
            presence.reportLost(connection, "is not responding");
        }
    }

    private synchronized boolean offer(NodeRef node, Pending pending) {
        Queue<Pending> queue = byNode.computeIfAbsent(node, any -> new ArrayDeque<>());
        return queue.size() < MAX_PER_NODE && queue.add(pending);
    }

    /** A node's heartbeat says that it has applied the log up to this index. */
    synchronized void confirm(NodeRef node, long appliedIndex) {
        Queue<Pending> queue = byNode.get(node);
        while (queue != null && !queue.isEmpty() && queue.element().index() <= appliedIndex) {
            queue.remove();
        }
    }

    @Override
    public void nodeGone(NodeRef node, Gone how) {
        Queue<Pending> queue;
        synchronized (this) {
            queue = byNode.remove(node);
        }
        if (queue != null && how == Gone.DOWN) {
            queue.forEach(pending -> presence.reportLost(pending.connection(), "was declared down"));
        }
    }

    /** Another state is installed, in which these nodes are up. */
    synchronized void retain(Collection<NodeRef> up) {
        byNode.keySet().retainAll(up);
    }
}
