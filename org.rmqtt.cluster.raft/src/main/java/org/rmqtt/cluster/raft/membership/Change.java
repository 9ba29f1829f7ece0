package org.rmqtt.cluster.raft.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.rmqtt.cluster.raft.server.RaftNode.Peer;

/**
 * One change of one member, as it is sent to the leader. To ask twice for the same is the same as asking once.
 *
 * @param kind what is changed
 * @param nodeId whose entry
 * @param value see {@link Kind}
 */
public record Change(Kind kind, long nodeId, String value) {
    /** What a change does. */
    public enum Kind {
        /** Adds a node, in the place of an older disk of it; the value is its peer id, a blank, its address. */
        JOIN,
        /** Removes a node. */
        REMOVE,
        /** Gives a node a vote; the value is the node that loses its vote in exchange, or empty. */
        PROMOTE,
        /** Takes a node's vote. */
        DEMOTE,
        /** Gives a node another election priority. */
        PRIORITY
    }

    /** The subject of the question. */
    public static final String SUBJECT = "raft.change";

    byte[] toBytes() {
        return (kind + "\n" + nodeId + "\n" + value).getBytes(UTF_8);
    }

    static Change of(byte[] bytes) {
        String[] parts = new String(bytes, UTF_8).split("\n", 3);
        if (parts.length != 3) {
            throw new IllegalArgumentException("invalid membership change request");
        }
        return new Change(Kind.valueOf(parts[0]), Long.parseLong(parts[1]), parts[2]);
    }

    /** The members after the change; the same list if there is nothing to change. */
    public List<Peer> applyTo(List<Peer> members, int maxVoters) {
        List<Peer> others =
                members.stream().filter(member -> member.nodeId() != nodeId).toList();
        return switch (kind) {
            case JOIN -> {
                String[] parts = value.split(" ", 2);
                boolean votes = others.stream().filter(Peer::voting).count() < maxVoters;
                yield members.stream().anyMatch(member -> member.id().equals(parts[0]))
                        ? members
                        : Stream.concat(others.stream(), Stream.of(new Peer(nodeId, parts[0], parts[1], 0, votes)))
                                .toList();
            }
            case REMOVE -> others;
            case PROMOTE ->
                edit(
                        edit(members, nodeId, member -> member.withVote(true)),
                        value.isEmpty() ? 0 : Long.parseLong(value),
                        member -> member.withVote(false));
            case DEMOTE -> edit(members, nodeId, member -> member.withVote(false));
            case PRIORITY -> edit(members, nodeId, member -> member.withPriority(Integer.parseInt(value)));
        };
    }

    private static List<Peer> edit(List<Peer> members, long node, UnaryOperator<Peer> edit) {
        return members.stream()
                .map(member -> member.nodeId() == node ? edit.apply(member) : member)
                .toList();
    }

    @Override
    public String toString() {
        return switch (kind) {
            case JOIN -> "node " + nodeId + " joins as " + value.split(" ")[0];
            case REMOVE -> "node " + nodeId + " is removed";
            case PROMOTE ->
                "node " + nodeId + " becomes a voter" + (value.isEmpty() ? "" : " in place of node " + value);
            case DEMOTE -> "node " + nodeId + " becomes a non-voter";
            case PRIORITY -> "node " + nodeId + " gets priority " + value;
        };
    }
}
