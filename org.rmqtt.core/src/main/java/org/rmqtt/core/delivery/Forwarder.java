package org.rmqtt.core.delivery;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.Resource;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.routing.SharedGroup;

/** Takes messages to other nodes. Called on the session loop that it belongs to. */
public interface Forwarder {
    /** There is no cluster: what a table that is about to be exchanged still says of other nodes goes nowhere. */
    Forwarder NONE = new Forwarder() {
        @Override
        public void forward(Message message, long nodeId, long index, Ticket ticket, boolean isKept) {
            // the sessions of the other node are no concern of this one any more
        }

        @Override
        public void forwardShared(Message message, SharedGroup.Member member, long index, Ticket ticket, int hops) {
            // as above
        }

        @Override
        public void give(Message message, SharedGroup.Member member, long index, Ticket ticket) {
            // as above
        }

        @Override
        public void retain(Message message, long index, Ticket ticket) {
            // as above
        }

        @Override
        public void settled(Share share) {
            // as above
        }

        @Override
        public boolean catchUp() {
            return false;
        }

        @Override
        public Congestion takeCongestion() {
            return Congestion.NONE;
        }
    };

    /**
     * Sends a message to a node, which matches it again.
     *
     * @param index the routing index of the sender
     * @param ticket settled when the node has accepted the message; null when nobody waits for that
     * @param isKept whether a session there has copies that are to have it: then the ticket waits however long that takes
     */
    void forward(Message message, long nodeId, long index, Ticket ticket, boolean isKept);

    /**
     * Sends a message for one member of a shared group to the member's node.
     *
     * @param hops how many nodes have picked a member before whom the message did not find
     */
    void forwardShared(Message message, SharedGroup.Member member, long index, Ticket ticket, int hops);

    /**
     * Gives a member of a shared group a message that it may have had, and keeps in mind if so; on whatever node, this one too.
     *
     * @param index the routing index of this node
     */
    void give(Message message, SharedGroup.Member member, long index, Ticket ticket);

    /** A session of this loop is done with a message that another node keeps for its shared group. */
    void settled(Share share);

    /** Tells all other nodes the capacity of a resource that this loop owns. */
    default void report(Resource resource, Capacity capacity) {}

    /** Gives every other node its copy of a message with RETAIN, or the news of its removal. */
    void retain(Message message, long index, Ticket ticket);

    /**
     * Does what has to come before messages that are routed by the table of now: what a dead node has not acknowledged goes
     * to its adopters first.
     *
     * @return whether there was anything
     */
    boolean catchUp();

    /** Adds backpressure for the last message to a node, which lasts while it and the items before it are more than {@code items}. */
    default void limitInFlight(long nodeId, long items) {}

    /** For how long another node has not responded; {@link Long#MAX_VALUE} if it responds. */
    default long silenceNanos(long nodeId) {
        return Long.MAX_VALUE;
    }

    /** The time since another node has last gone down or left; {@link Long#MAX_VALUE} if none has. */
    default long nanosSinceNodeLoss() {
        return Long.MAX_VALUE;
    }

    /** The backpressure that has been met since the last call. */
    Congestion takeCongestion();
}
