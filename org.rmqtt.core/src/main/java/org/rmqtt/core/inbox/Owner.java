package org.rmqtt.core.inbox;

/**
 * Whom a {@link RecordSet} belongs to. Exactly one of the two is not 0, unless the session of an inbox has
 * {@linkplain #ofEnded ended}.
 *
 * @param inbox the id of an inbox in the cluster's state
 * @param session the number by which the journal of a single node knows a session
 */
public record Owner(long inbox, long session) {
    /** What a node does with the replica of a session that has ended. */
    public enum Role {
        /** It passes the entries on to the other members of their shared groups. */
        ACTIVE,
        /** It continues if the active node fails. */
        STANDBY,
        /** The same, but it lacks the newest entries. */
        DONOR
    }

    /** An inbox of a cluster whose session has ended. Earlier releases take it for an outdated replica, and drop it. */
    public static Owner ofEnded(long inbox, Role role) {
        return new Owner(
                inbox,
                switch (role) {
                    case ACTIVE -> 1;
                    case STANDBY -> 2;
                    case DONOR -> 3;
                });
    }

    /** Whether it is {@link #ofEnded}. */
    public boolean isEnded() {
        return inbox != 0 && session != 0;
    }

    /** The role of this node once the session has ended. A single node is always active. */
    public Role role() {
        if (inbox == 0 || session == 1) {
            return Role.ACTIVE;
        }
        return session == 2 ? Role.STANDBY : Role.DONOR;
    }

    /** An inbox of a cluster. */
    public static Owner ofInbox(long id) {
        return new Owner(id, 0);
    }

    /** A session of a single node. */
    public static Owner ofSession(long number) {
        return new Owner(0, number);
    }
}
