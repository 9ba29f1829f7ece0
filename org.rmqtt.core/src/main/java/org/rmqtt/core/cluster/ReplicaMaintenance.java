package org.rmqtt.core.cluster;

import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.core.cluster.failover.InboxMover;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.state.Command.NodeRef;

/** Adapts the replicas of sessions and delayed messages to the members and their capacity. Confined to the cluster's thread. */
final class ReplicaMaintenance implements Heartbeat.Duty {
    private final MemberState state;
    private final PeerHub hub;
    private final InboxMover inboxes;
    private final CapacityMonitor capacity;
    private final SessionHandover handover;
    private final DelayedMessages delayed;

    ReplicaMaintenance(
            MemberState state,
            PeerHub hub,
            InboxMover inboxes,
            CapacityMonitor capacity,
            SessionHandover handover,
            DelayedMessages delayed) {
        this.state = state;
        this.hub = hub;
        this.inboxes = inboxes;
        this.capacity = capacity;
        this.handover = handover;
        this.delayed = delayed;
    }

    @Override
    public void run(NodeRef member, CommandLog log, LogStatus status) {
        boolean hasPeers = !hub.peers().isEmpty();
        int members = status.members().size();
        if (hasPeers || members > 0) {
            // a member that is down may have the intact replicas
            boolean hasOtherMember = status.members().stream().anyMatch(each -> each.nodeId() != member.id());
            inboxes.kept().identity().setHasPeers(hasPeers || hasOtherMember);
        }
        if (members > 0) {
            inboxes.setPolicy(state.settings().replicas().forMembers(members));
        }
        capacity.tick();
        handover.check(member);
        inboxes.repair();
        inboxes.look();
        delayed.replicate();
    }
}
