package org.rmqtt.core.session;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.limits.memory.LoopMemory;

/**
 * How much of the heap the messages of one session take. It may hold as much as is free for others, see {@link
 * org.rmqtt.core.limits.memory.MemoryBudget}. Confined to the session's loop.
 */
final class SessionMemory {
    /** From this size on a message of QoS 0 counts as long as the connection has not taken it. */
    private static final int LARGE = 64 * 1024;

    /** What is known of each message of a session that is kept over a restart. */
    private static final int KEPT = 96;

    private final Session session;
    private long bytes;
    private int places;

    /** What each place takes in addition. */
    private int more;

    private Message unread;
    private LoopMemory.Holding unreadHolding;

    SessionMemory(Session session) {
        this.session = session;
    }

    private LoopMemory loop() {
        return session.context().delivery().memory();
    }

    /** Whether a message may wait for the client. */
    boolean admits(Message message) {
        return loop().budget().admits(bytes, LoopMemory.weigh(message), 1);
    }

    /** Whether a message may be sent: it is kept until it is acknowledged, a large one of QoS 0 until it is written. */
    boolean admitsAtOnce(Message message, QoS qos) {
        return qos == QoS.AT_MOST_ONCE && message.payload().length < LARGE
                || loop().budget().admitsAtOnce(bytes, LoopMemory.weigh(message));
    }

    /** What the session holds, in relation to half of what it may hold. */
    double usage() {
        return 2.0 * bytes / Math.max(1, loop().budget().free());
    }

    /** The same without some bytes, which could be released. It is 0 if the rest {@linkplain #isSmall is small}. */
    double usageWithout(long released) {
        return isSmall(-released)
                ? 0
                : 2.0 * (bytes - released) / Math.max(1, loop().budget().free() + released);
    }

    /** Whether a message fits into the budget, whatever the session's share. */
    boolean fits(Message message) {
        return loop().budget().fits(LoopMemory.weigh(message));
    }

    /** Whether the session has more than its part while others need it. */
    boolean isTooMuch() {
        return loop().budget().isTight() && bytes > loop().budget().free();
    }

    /** Whether the session holds so little, even with more bytes, that it must lose nothing for lack of memory. */
    boolean isSmall(long added) {
        return bytes + added <= loop().budget().smallShare(session.connection() != null);
    }

    /** The session holds a message until {@link #release}. */
    LoopMemory.Holding hold(Message message) {
        int now = session.inbox().stores(QoS.AT_LEAST_ONCE) ? KEPT : 0;
        if (now != more) {
            weigh((now - more) * places);
            more = now;
        }
        places++;
        weigh(more);
        bytes += LoopMemory.weigh(message);
        return loop().hold(message);
    }

    /** The session does not hold a message any longer. */
    void release(Message message, LoopMemory.Holding holding) {
        places--;
        weigh(-more);
        bytes -= LoopMemory.weigh(message);
        loop().release(holding);
    }

    private void weigh(int added) {
        bytes += added;
        loop().weigh(added);
    }

    /** A message is under way until {@link #settled}; one that has been released already takes nothing. */
    void sent(Inflight inflight) {
        if (inflight.message != null) {
            inflight.holding = hold(inflight.message);
        }
    }

    /** The client has a message, or will never have it. */
    void settled(Inflight inflight) {
        if (inflight.holding != null) {
            release(inflight.message, inflight.holding);
            inflight.holding = null;
        }
    }

    /** A message of QoS 0 has filled the connection. */
    void fills(Message message) {
        if (message.payload().length >= LARGE) {
            taken();
            unread = message;
            unreadHolding = hold(message);
        }
    }

    /** The connection has taken what it was given, or is gone. */
    void taken() {
        if (unread != null) {
            release(unread, unreadHolding);
            unread = null;
            unreadHolding = null;
        }
    }
}
