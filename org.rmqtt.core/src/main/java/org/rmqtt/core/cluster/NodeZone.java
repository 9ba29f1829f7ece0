package org.rmqtt.core.cluster;

import java.util.concurrent.atomic.AtomicBoolean;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;

/** The configured zone of this node, which it announces to the cluster. Thread-safe. */
public final class NodeZone {
    private final StateReplica replica;
    private final AtomicBoolean isAnnouncing = new AtomicBoolean();
    private volatile String name = "";

    NodeZone(StateReplica replica) {
        this.replica = replica;
    }

    /** Sets the zone; an empty string means none. */
    public void set(String newName) {
        name = newName;
    }

    String name() {
        return name;
    }

    /** With each heartbeat of a member. */
    void announce(NodeRef self) {
        String wanted = name;
        if (!replica.zones().getOrDefault(self.id(), "").equals(wanted) && isAnnouncing.compareAndSet(false, true)) {
            replica.submit(new Command.SetZone(self, wanted), reply -> isAnnouncing.set(false));
        }
    }
}
