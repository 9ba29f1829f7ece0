package org.rmqtt.core.cluster.failover;

import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.cluster.flow.BulkWindow;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.cluster.replication.ReplicaLink;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.CopiesProto;

/** The way of one loop's copies to the other nodes. */
record LoopLink(
        long own, SessionLoop loop, PeerHub hub, Function<String, ClientRecord> clients, Supplier<ReplicaPolicy> policy)
        implements ReplicaLink {
    @Override
    public long term(String clientId) {
        ClientRecord client = clients.apply(clientId);
        return client == null || client.inbox() == null ? -1 : client.inbox().term();
    }

    @Override
    public long life(long node) {
        NodeRef peer = hub.peer(node);
        return peer == null ? 0 : peer.incarnation();
    }

    @Override
    public int minReplicas() {
        return policy.get().minReplicas();
    }

    @Override
    public boolean hears(long node) {
        return hub.hears(node);
    }

    @Override
    public void send(long node, CopiesProto copies, long index, LongConsumer taken) {
        hub.lanes(loop).sendCopies(node, copies, index, taken);
    }

    @Override
    public BulkWindow bulkWindow(long node) {
        return hub.lanes(loop).bulkWindow(node);
    }

    @Override
    public void whenArrived(long node, Runnable action) {
        hub.lanes(loop).ping(node, action);
    }
}
