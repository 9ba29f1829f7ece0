package org.rmqtt.core.cluster;

import java.util.List;
import java.util.function.Supplier;
import org.rmqtt.core.cluster.failover.LeaveBarrier;
import org.rmqtt.core.node.Imports;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.Obligation;
import org.rmqtt.state.StateObserver;
import org.rmqtt.state.Subscription;

/**
 * Sees this node leave the cluster and keeps what stays with it. Everybody else goes on to hear of the state: sessions that
 * others own from there on follow their clients as always. Only of the connected clients that stay nobody hears that the
 * state has forgotten them, so that they get what is still on its way until the node has a log of its own. Told by the
 * applier.
 */
final class LeaveWatch implements StateObserver {
    private final NodeRef own;
    private final Supplier<List<Imports.Session>> connected;
    private final LeaveBarrier leaveBarrier;
    private volatile List<Imports.Session> staying;
    private StateObserver followers;
    private long index;
    private boolean leaves;

    /**
     * Watches one node.
     *
     * @param connected the sessions of its connected clients; asked when it goes
     */
    LeaveWatch(NodeRef own, Supplier<List<Imports.Session>> connected, LeaveBarrier leaveBarrier) {
        this.own = own;

        this.connected = connected;
        this.leaveBarrier = leaveBarrier;
    }

    /** Sets who else hears of the state; returns this. */
    StateObserver around(StateObserver newFollowers) {
        followers = newFollowers;
        return this;
    }

    /** The node is gone in a snapshot that has replaced this state. */
    void goneAfter(BrokerState before) {
        staying = staying == null ? Imports.of(before, own, true) : staying;
    }

    /** The sessions of the clients that were connected when the node left; null if it has not; any thread. */
    List<Imports.Session> staying() {
        return staying;
    }

    private boolean stays(ClientRecord client) {
        return leaves && client.isOnline() && client.owner().equals(own);
    }

    @Override
    public void begin(long newIndex) {
        index = newIndex;
        followers.begin(newIndex);
    }

    @Override
    public void end(long newIndex) {
        leaves = false;
        followers.end(newIndex);
    }

    @Override
    public void nodeUp(NodeRef node) {
        followers.nodeUp(node);
    }

    @Override
    public void connectionLost(ClientRecord client, NodeRef reporter) {
        followers.connectionLost(client, reporter);
    }

    @Override
    public void connectionEnded(ClientRecord client, NodeRef by, long commandIndex) {
        followers.connectionEnded(client, by, commandIndex);
    }

    @Override
    public void nodeGone(NodeRef node, Gone how) {
        if (node.equals(own)) {
            leaves = true;
            leaveBarrier.left(index);
            staying = connected.get();
        } else {
            leaveBarrier.gone(node.id());
        }
        followers.nodeGone(node, how);
    }

    @Override
    public void reportWanted(NodeRef by, long index) {
        followers.reportWanted(by, index);
    }

    @Override
    public void subscribed(ClientRecord client, Subscription subscription) {
        followers.subscribed(client, subscription);
    }

    @Override
    public void replaced(ClientRecord client, Subscription subscription) {
        followers.replaced(client, subscription);
    }

    @Override
    public void unsubscribed(ClientRecord client, Subscription subscription) {
        if (!stays(client)) {
            followers.unsubscribed(client, subscription);
        }
    }

    @Override
    public void moved(ClientRecord client, NodeRef oldOwner) {
        followers.moved(client, oldOwner);
    }

    @Override
    public void termEnds() {
        followers.termEnds();
    }

    @Override
    public void placed(ClientRecord client) {
        followers.placed(client);
    }

    @Override
    public void changed(ClientRecord client) {
        followers.changed(client);
    }

    @Override
    public void removed(ClientRecord client, Removal why) {
        followers.removed(client, why);
    }

    @Override
    public void obliged(Obligation obligation, long timeMillis) {
        followers.obliged(obligation, timeMillis);
    }

    @Override
    public void settled(Obligation obligation) {
        followers.settled(obligation);
    }
}
