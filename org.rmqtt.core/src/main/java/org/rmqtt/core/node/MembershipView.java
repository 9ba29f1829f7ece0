package org.rmqtt.core.node;

import java.util.Collection;
import java.util.Set;
import org.rmqtt.core.limits.memory.PeerLimit;
import org.rmqtt.state.Command.NodeRef;

/** What the kernel may know about this node's place in a Raft cluster. Any thread. */
public interface MembershipView {
    /** Whether this node has a place in a cluster. */
    boolean isMember();

    /** Whether this node is no longer a member, but its commands may still go to the cluster's log. */
    boolean isLeaving();

    /** Whether what this node acknowledges is the cluster's concern; it still is while the node drains. */
    boolean acknowledgesForCluster();

    /** The members in the log's configuration, whether they are up or not; empty while that is unknown. */
    Set<Long> members();

    /** The other nodes that are up. */
    Collection<NodeRef> peers();

    /** The limit that the memory of the other members sets. */
    PeerLimit peerLimit();
}
