package org.rmqtt.cluster.raft.discovery;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.cluster.raft.formation.Identity;

/**
 * Decides whether a node without a cluster joins one, founds one or waits. It is a two-phase commit that the lowest node id coordinates.
 *
 * <ol>
 *   <li>Each node supports one ballot, at first its own. It persists that ballot before it announces it.
 *   <li>A node gives up its own ballot, for good, to support that of a lower node.
 *   <li>It withdraws only after that node has told it that it has given the ballot up, and has no cluster.
 *   <li>A node founds the cluster when all nodes that it reaches support its ballot, and there are at least {@code expect}.
 * </ol>
 *
 * So no node counts towards two clusters. Nothing is founded while {@code expect} addresses are unreachable, since they could be a cluster.
 */
final class Bootstrap {
    private Bootstrap() {}

    /**
     * The outcome of a round.
     *
     * @param identity the identity to persist; it has no cluster while the node waits
     * @param ballot the ballot to persist
     * @param waiting what the node waits for
     */
    record Decision(Identity identity, String ballot, String waiting) {}

    static String newBallot(Identity own) {
        return own.peerId() + "/" + UUID.randomUUID();
    }

    private static boolean owns(Announcement node, String ballot) {
        return ballot.startsWith(node.identity().peerId() + "/");
    }

    /**
     * Decides after a round that began after the previous decision.
     *
     * @param others one response from each other node that was reached
     * @param unreachable how many known addresses did not respond
     */
    static Decision decide(Announcement own, Collection<Announcement> others, int unreachable) {
        for (Announcement other : others) {
            if (other.identity().cluster() != null) {
                return new Decision(
                        own.identity()
                                .in(other.identity().cluster(), other.identity().founders()),
                        own.ballot(),
                        "");
            }
        }
        if (own.expect() == 0) {
            return hold(own, "waiting for an existing cluster, because discovery.expect is 0");
        }
        if (!owns(own, own.ballot())) {
            boolean isGivenUp = others.stream()
                    .anyMatch(other ->
                            owns(other, own.ballot()) && !other.ballot().equals(own.ballot()));
            return support(own, isGivenUp ? newBallot(own.identity()) : own.ballot());
        }
        List<Announcement> nodes = Stream.concat(Stream.of(own), others.stream())
                .filter(node -> node.expect() > 0)
                .sorted(Comparator.comparingLong(Announcement::nodeId))
                .toList();
        for (Announcement node : nodes) {
            if (node.expect() != own.expect()) {
                return hold(
                        own,
                        "discovery.expect differs: this node has " + own.expect() + ", node " + node.nodeId() + " has "
                                + node.expect());
            }
        }
        if (nodes.size() < own.expect()) {
            return hold(own, "found " + nodes.size() + " of " + own.expect() + " expected nodes");
        }
        if (unreachable >= own.expect()) {
            return hold(own, unreachable + " addresses are unreachable, and may belong to an existing cluster");
        }
        return coordinate(own, nodes);
    }

    private static Decision coordinate(Announcement own, List<Announcement> nodes) {
        Announcement coordinator = nodes.stream()
                .filter(node -> owns(node, node.ballot()))
                .findFirst()
                .orElseThrow();
        if (coordinator != own) {
            return support(own, coordinator.ballot());
        }
        for (Announcement node : nodes) {
            if (!node.ballot().equals(own.ballot())) {
                return hold(own, "waiting for node " + node.nodeId() + " to agree to the new cluster");
            }
        }
        Map<Long, String> founders = nodes.stream()
                .limit(own.expect())
                .collect(Collectors.toMap(
                        Announcement::nodeId, node -> node.identity().diskId()));
        return new Decision(own.identity().in(UUID.randomUUID(), founders), own.ballot(), "");
    }

    private static Decision support(Announcement own, String ballot) {
        return new Decision(
                own.identity(), ballot, "waiting for node " + Identity.nodeOf(ballot) + " to form the cluster");
    }

    private static Decision hold(Announcement own, String why) {
        return new Decision(own.identity(), own.ballot(), why);
    }
}
