package org.rmqtt.cluster.raft.component;

import java.util.Collection;
import java.util.List;
import org.rmqtt.api.cluster.Peers;
import org.rmqtt.cluster.raft.formation.Greeting;
import org.rmqtt.cluster.raft.formation.Identity;

/**
 * The place of this disk in its cluster, as the leader says: Raft's configuration is the one truth about members, and the one
 * on this disk may be from before a change.
 */
enum Standing {
    /** No leader has answered. */
    UNKNOWN,
    /** The leader counts it among the members. */
    MEMBER,
    /** It was removed. */
    REMOVED,
    /** It was removed, and the leader's list names the node again. */
    WELCOME;

    /** The place of a disk that has been a member. */
    static Standing of(Identity own, Collection<Greeting> answers) {
        List<Greeting> leaders = answers.stream()
                .filter(answer -> own.cluster().equals(answer.identity().cluster()))
                .filter(answer -> !answer.members().isEmpty())
                .toList();
        if (leaders.isEmpty()) {
            return UNKNOWN;
        }
        if (leaders.stream().anyMatch(leader -> leader.members().contains(own.peerId()))) {
            return MEMBER;
        }
        boolean listed = leaders.stream()
                .allMatch(leader ->
                        Peers.parse(new String[] {leader.peers()}).addresses().containsKey(own.nodeId()));
        return listed ? WELCOME : REMOVED;
    }
}
