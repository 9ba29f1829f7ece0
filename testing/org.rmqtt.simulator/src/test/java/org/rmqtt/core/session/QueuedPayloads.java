package org.rmqtt.core.session;

/** Inspects the queue of a session. */
public final class QueuedPayloads {
    private QueuedPayloads() {}

    /** How many queued messages are in memory. */
    public static int inMemory(Session session) {
        return session.outbound().queue().inMemory();
    }
}
