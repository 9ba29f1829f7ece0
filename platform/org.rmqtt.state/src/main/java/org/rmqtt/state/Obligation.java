package org.rmqtt.state;

import org.rmqtt.api.packet.Will;

/**
 * Something that must happen outside the state because of a command: kept in the state, so that neither a replay repeats
 * it nor a crash loses it. The responsible node carries it out when it is due and submits {@link Command.Done}.
 *
 * @param id the log index of the command that made it, shifted, plus its place in that command; grows
 * @param nodeId the node that is responsible
 * @param dueMillis wall clock time from which it is due
 * @param clientId the client that it is about
 * @param epoch the epoch of that client when it was made
 * @param will the will to publish, or null for the expiry of the session
 * @param isDenied the will is to be completed without being published. No part of the state, which must equal that of an earlier release
 */
public record Obligation(
        long id, long nodeId, long dueMillis, String clientId, long epoch, Will will, boolean isDenied) {
    private static final int IDS_PER_INDEX_BITS = 24;

    /** An expiry, or a will that is not known to be denied. */
    public Obligation(long id, long nodeId, long dueMillis, String clientId, long epoch, Will will) {
        this(id, nodeId, dueMillis, clientId, epoch, will, false);
    }

    /** The first id of those that the command of a log index makes. */
    public static long firstId(long index) {
        return index << IDS_PER_INDEX_BITS;
    }

    /** Whether it is a will to publish; else the session is to expire. */
    public boolean isWill() {
        return will != null;
    }

    /** The number of the will as a message: the same whoever publishes it, so that who has it can tell. */
    public long number() {
        return Rendezvous.weight(clientId, id);
    }

    Obligation assignedTo(long otherNode) {
        return new Obligation(id, otherNode, dueMillis, clientId, epoch, will, isDenied);
    }
}
