package org.rmqtt.core.routing;

/** The one subscriber of a filter is a client of another node. There are two objects for each node. */
final class RemoteNode implements FilterRoutes {
    private final long[] nodes;

    private final boolean isPersistent;

    RemoteNode(long nodeId, boolean isPersistent) {
        this.nodes = new long[] {nodeId};
        this.isPersistent = isPersistent;
    }

    long id() {
        return nodes[0];
    }

    @Override
    public boolean isPersistentAt(long nodeId) {
        return isPersistent && nodeId == id();
    }

    @Override
    public long[] remoteNodes() {
        return nodes;
    }
}
