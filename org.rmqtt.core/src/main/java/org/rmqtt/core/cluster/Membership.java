package org.rmqtt.core.cluster;

/** The place of this node in a cluster. */
enum Membership {
    /** It serves clients with a log of its own. */
    STANDALONE,

    /** It was started as a member, and refuses clients until its cluster is there. */
    WAITING,

    /** It imports its sessions into the cluster; commands wait. */
    JOINING,

    /** It follows the cluster's log. While the plug-in is being updated it is a member that is cut off. */
    MEMBER,

    /** The others have declared it down. Its clients stay connected, and it tries to join again with them. */
    EXPELLED,

    /** It hands its sessions to the others, and keeps those whose clients are connected. */
    LEAVING;

    boolean mayBecome(Membership next) {
        return switch (this) {
            case STANDALONE -> next == WAITING || next == JOINING;
            case WAITING -> next == STANDALONE || next == JOINING;
            case JOINING -> next == MEMBER || next == STANDALONE || next == WAITING;
            case MEMBER -> next == EXPELLED || next == LEAVING;
            case EXPELLED -> next == MEMBER || next == LEAVING;
            case LEAVING -> next == STANDALONE;
        };
    }

    /** Whether the node's sessions are those of the cluster's state. */
    boolean isInCluster() {
        return this == MEMBER || this == EXPELLED;
    }
}
