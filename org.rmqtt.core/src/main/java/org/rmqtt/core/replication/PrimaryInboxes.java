package org.rmqtt.core.replication;

import java.util.Set;
import java.util.function.Consumer;

/** The inboxes of which this node is the primary, as a {@link ReplicaPlacement} needs them. */
@FunctionalInterface
public interface PrimaryInboxes {
    /**
     * Lets an inbox have other copies: {@link ReplicaSet#fill} on the loop of its session. A later
     * call for the same client takes the place of an earlier one.
     *
     * @param configuration the one that the nodes are to follow
     * @param nodes who is to keep the inbox, this node included
     * @param done called once, on any thread: with true as soon as a command may name the nodes; with false if the contents
     *     are not here, the inbox has another configuration, or another call has come
     */
    void fill(String clientId, long configuration, Set<Long> nodes, Consumer<Boolean> done);
}
