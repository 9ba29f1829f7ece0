package org.rmqtt.core.inbox;

/**
 * Whom a {@link RecordSet} belongs to. Exactly one of the two is not 0.
 *
 * @param inbox the id of an inbox in the cluster's state
 * @param session the number by which the journal of a single node knows a session
 */
public record Owner(long inbox, long session) {
    /** An inbox of a cluster. */
    public static Owner ofInbox(long id) {
        return new Owner(id, 0);
    }

    /** A session of a single node. */
    public static Owner ofSession(long number) {
        return new Owner(0, number);
    }
}
