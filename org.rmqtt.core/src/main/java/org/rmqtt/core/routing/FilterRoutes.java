package org.rmqtt.core.routing;

/**
 * Everything that subscribes to one filter. Nearly every filter has one subscriber; then this is that {@link
 * LocalSubscription} itself, or the {@link RemoteNode} that has it, otherwise it is {@link ManyRoutes}. One thread at a time
 * writes; any number read.
 */
public interface FilterRoutes {
    /** No shared groups. */
    SharedGroup[] NO_GROUPS = {};

    /** No other nodes. */
    long[] NO_NODES = {};

    /** The subscribers of this node, shared ones left out. */
    default LocalSubscribers local() {
        return LoopLists.NOBODY;
    }

    /** The shared groups; not to be changed. */
    default SharedGroup[] groups() {
        return NO_GROUPS;
    }

    /** The ids of the other nodes with at least one subscriber, shared ones left out; not to be changed. */
    default long[] remoteNodes() {
        return NO_NODES;
    }

    /** How many subscribers other nodes have, shared ones left out. */
    default int remoteCount() {
        return remoteNodes().length;
    }

    /** Whether one of the subscribers at another node has a persistent session. */
    default boolean isPersistentAt(long nodeId) {
        return false;
    }

    /** The shared group of a name, if these are the routes of a filter, which is without any prefix; else null. */
    default SharedGroup group(String filter, String name) {
        return null;
    }
}
