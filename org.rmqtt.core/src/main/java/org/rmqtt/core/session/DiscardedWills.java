package org.rmqtt.core.session;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The epochs of a session's earlier connections that have ended without a will, which the shared state may have as pending all the
 * same. A CONNECT waits for pending wills, so this is needed only after that wait has timed out. Confined to the session's loop.
 */
final class DiscardedWills {
    /** Beyond this the oldest epoch is evicted, and its will is published if it is still pending. */
    private static final int MAX_EPOCHS = 16;

    private final Queue<Long> epochs = new ArrayDeque<>(1);

    void add(long epoch) {
        if (epochs.size() == MAX_EPOCHS) {
            epochs.remove();
        }
        epochs.add(epoch);
    }

    boolean contains(long epoch) {
        return epochs.contains(epoch);
    }
}
