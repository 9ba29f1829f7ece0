package org.rmqtt.core.inbox;

import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.env.Environment;

/**
 * Numbers the messages that enter the queue of a session, so that a cursor can point between them. A message has one position in memory, in the
 * journal and in flight. Positions are not persisted. Confined to the session's loop.
 *
 * <p>There are two ascending series. QoS 0 messages get even positions, and all that may be evicted get odd ones, so QoS 0 messages do not
 * split the runs of a {@link NumberQueue}. A message holds only the low 32 bits, which fit into the padding of its objects.
 */
public final class QueuePositions {

    /** The distance between neighbors in a series. */
    static final int STEP = 2;

    private long lastEven;
    private long lastOdd = 1;

    /** 0 until a cursor needs it. */
    private long generation;

    /** The position of a message that goes behind all others. */
    public int next(QoS qos) {
        return qos == QoS.AT_MOST_ONCE ? (int) (lastEven += STEP) : nextOdd();
    }

    int nextOdd() {
        return nextOdd(1);
    }

    /** The first position of so many messages. */
    int nextOdd(int count) {
        int first = (int) (lastOdd + STEP);
        lastOdd += (long) count * STEP;
        return first;
    }

    /** Whether a position is of the series of QoS 0 messages. */
    public static boolean isEven(int position) {
        return (position & 1) == 0;
    }

    /** All bits of one of the last 2^31 positions of its series. */
    public long expand(int position) {
        long last = isEven(position) ? lastEven : lastOdd;
        return last - Integer.toUnsignedLong((int) last - position);
    }

    /** Distinguishes these positions from those of other sessions, nodes and processes. */
    public long generation(Environment env) {
        generation = generation == 0 ? env.randomLong() | 1 : generation;
        return generation;
    }

    /** Queued messages get new positions, so earlier cursors are void. */
    public void newGeneration() {
        generation = 0;
    }
}
