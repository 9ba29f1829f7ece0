package org.rmqtt.core.inbox;

import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;

/** What the inboxes of one loop share. Confined to the loop. */
public final class LoopInboxes {
    /** About how many bytes a window of a duplicate filter takes. */
    static final int WINDOW_BYTES = 320;

    /** The duplicate filters of a loop may take one part in so many of the memory for messages. */
    public static final int FILTER_PARTS = 32;

    private final LoopDelivery delivery;
    private final Counters.Page counters;
    private long extraWindows;

    /** For the loop of a router. */
    public LoopInboxes(LoopDelivery delivery, Counters.Page counters) {
        this.delivery = delivery;
        this.counters = counters;
    }

    LoopDelivery delivery() {
        return delivery;
    }

    LoopJournal journal() {
        return delivery.persistence().journal();
    }

    /** Counts windows beyond those that each filter may always have. */
    void addExtraWindows(int count) {
        extraWindows += count;
    }

    boolean hasTooManyWindows() {
        return extraWindows * WINDOW_BYTES > delivery.memory().budget().limit() / FILTER_PARTS;
    }

    void countForgottenWindow() {
        counters.add(Counter.REPEATS_FORGOTTEN);
    }
}
