package org.rmqtt.test.support.history;

import org.rmqtt.test.support.history.ClientHistory.Publication;

/**
 * What has happened to the brokers during a run. The checks use it to excuse only what the manual does not guarantee. A node failure
 * never excuses a message that a persistent session has lost.
 */
public interface FaultTimeline {
    /** Whether all nodes and links were healthy in an interval, and had caught up before it. */
    boolean isSteady(long from, long to);

    /** When whatever was in progress at some time has finished at the latest. */
    long settledAfter(long millis);

    /** Whether a node was unhealthy, had a broken link or was catching up in an interval. */
    boolean wasImpaired(long node, long from, long to);

    /** Whether a node may have lost its in-memory state in an interval. */
    boolean hasFailed(long node, long from, long to);

    /** Whether the wall clock of any node was wrong in an interval. */
    default boolean hadWrongClock(long from, long to) {
        return false;
    }

    /** Whether a subscriber, or its link, was made slow in an interval, so that messages may have expired in its queue. */
    default boolean wasSlow(ClientHistory subscriber, long from, long to) {
        return false;
    }

    /** Whether a broker has reached a configured limit, and reported a drop that may be this message for this session. */
    default boolean hasReportedDrop(ClientHistory subscriber, int session, Publication sent) {
        return false;
    }

    /** Whether a full member of a shared group may have been redirecting this message when its node failed. */
    default boolean mayHaveFailedInRedirect(ClientHistory member, Publication sent) {
        return false;
    }
}
