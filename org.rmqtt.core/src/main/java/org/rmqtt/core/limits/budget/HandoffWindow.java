package org.rmqtt.core.limits.budget;

import java.util.concurrent.TimeUnit;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.env.Environment;

/**
 * Limits the {@link Steps} that one loop has handed to another, after which that one has not yet polled for input.
 *
 * <p>The target cannot yield in the middle of a hand-off, and cold code or a busy machine takes many times the estimate. So the window
 * starts small, and follows the speed at which the target has worked.
 */
public final class HandoffWindow {
    /** The length of the target's turn that a full window should cause. */
    static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    private static final int MIN_QUANTA = 4;

    private final Environment env;
    private final SessionLoop target;
    private final int quantum;
    private final int minSteps;
    private final int maxSteps;

    /** Confined to the source. */
    private long addedSteps;

    /** Confined to the target, like the next three. */
    private long openedSteps;

    private long windowSteps;
    private boolean isCreditScheduled;

    /** Those after which the target has polled for input. Earlier credit would let the source prolong the target's turn. */
    private long creditedSteps;

    private volatile long limitSteps;

    /** An empty window towards the loop of a budget. */
    public HandoffWindow(Environment env, SessionLoop target, WorkBudget budget) {
        this.env = env;
        this.target = target;
        quantum = budget.quantum();
        maxSteps = budget.roundSteps();
        minSteps = Math.min(maxSteps, MIN_QUANTA * quantum);
        windowSteps = minSteps;
        limitSteps = minSteps;
    }

    /** Records work for the target; on the source. */
    public void add(long steps) {
        addedSteps += steps;
    }

    /** All steps that were ever added; on the source. */
    public long addedSteps() {
        return addedSteps;
    }

    /** Whether the source must wait; on the source. */
    public boolean isFull() {
        return addedSteps > limitSteps;
    }

    /** The target begins the work up to a value of {@link #addedSteps}. */
    public void opened(long steps) {
        openedSteps = steps;
        if (!isCreditScheduled && openedSteps - creditedSteps >= quantum) {
            isCreditScheduled = true;
            long start = env.nanoTime();
            target.afterInput(() -> credit(env.nanoTime() - start));
        }
    }

    private void credit(long turnNanos) {
        long affordable = (openedSteps - creditedSteps) * TURN_NANOS / Math.max(1, turnNanos);
        long next = turnNanos > TURN_NANOS ? affordable : Math.max(windowSteps, Math.min(affordable, 2 * windowSteps));
        windowSteps = Math.max(minSteps, Math.min(maxSteps, next));
        creditedSteps = openedSteps;
        limitSteps = creditedSteps + windowSteps;
        isCreditScheduled = false;
    }
}
