package org.rmqtt.core.session;

import org.rmqtt.state.ClientRecord;

/**
 * What a session does when its QoS 1 and 2 messages exceed its share of the memory, and no journal can store them. A limit of its queue
 * changes nothing, because it allows drops only at that limit.
 */
enum MemoryOverflow {
    /** A clean session holds back no publisher, and its client must notice the gap. */
    DISCONNECT,
    /** A persistent session or a feed rejects publishers from half of its share on, and queues what is in flight by then. */
    REJECT;

    /** On the session's loop. */
    static MemoryOverflow of(Session session) {
        return outlivesConnection(session) ? REJECT : DISCONNECT;
    }

    private static boolean outlivesConnection(Session session) {
        SessionConnection connection = session.connection();
        if (connection != null) {
            return connection.sessionExpirySeconds() > 0;
        }
        ClientRecord record = session.record();
        return record == null || record.expirySeconds() > 0;
    }
}
