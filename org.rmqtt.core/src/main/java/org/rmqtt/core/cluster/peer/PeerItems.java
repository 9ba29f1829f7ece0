package org.rmqtt.core.cluster.peer;

import java.util.Collection;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.BarrierProto;
import org.rmqtt.wire.ContentsProto;
import org.rmqtt.wire.CopiesProto;
import org.rmqtt.wire.FollowProto;
import org.rmqtt.wire.HeartbeatProto;
import org.rmqtt.wire.RetainedProto;
import org.rmqtt.wire.RetainedRepairProto;

/** Takes what other nodes send beside messages. */
public interface PeerItems {
    /**
     * Everything that a loop of another node sent before a barrier has arrived; on the lane's loop.
     *
     * @param lane the number of the other node's loop
     * @param delivery the router of this node's loop
     */
    void onBarrier(long fromNode, int lane, BarrierProto barrier, LoopDelivery delivery);

    /**
     * A change of a retained message; on the lane's loop.
     *
     * @param index the routing index of the sender; 0 for a copy of something older
     */
    void onRetained(RetainedProto retained, long index, LoopDelivery delivery);

    /** Whether changes of retained messages come faster than the journal writes them. */
    default boolean isRetainedBacklogged() {
        return false;
    }

    /** How many of those changes this process could not store for lack of space or because of a wrong clock. Their senders retry. */
    long retainedDeferred();

    /** How many nodes must fsync such a change before it is acknowledged. */
    int minReplicas();

    /** Whether a retained message on some nodes needs no replica in another zone. */
    boolean spansZones(Collection<Long> nodes);

    /** A step of the anti-entropy of retained messages; on the lane's loop. */
    default void onRetainedRepair(long fromNode, RetainedRepairProto step) {}

    /**
     * Changes of inboxes that this node keeps copies of; on the lane's loop.
     *
     * @param applied runs on any thread when all changes have been handed to the journal
     */
    void onCopies(CopiesProto copies, Runnable applied);

    /** A question for what an inbox holds, or a part of the answer; on the lane's loop. */
    void onContents(long fromNode, ContentsProto contents, LoopDelivery delivery);

    /** A message that the node before of a client has not acknowledged; on the lane's loop. */
    void onFollow(FollowProto follow, long index, Message message, LoopDelivery delivery);

    /** Another node reports the capacity of its session storage; on the lane's loop. */
    default void onStorageReport(long fromNode, Capacity capacity) {}

    /** A sign of life; on a network thread. */
    void onHeartbeat(NodeRef from, HeartbeatProto heartbeat, long applied);
}
