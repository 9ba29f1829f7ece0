package org.rmqtt.core.limits.memory;

/**
 * What one loop adds to a kind of holder, and takes away: told to the budget in steps, so that loops do not write to one
 * place for each message. Confined to the loop.
 */
public final class LoopTally {
    /** So many bytes may be missing in the budget, or one too many. */
    static final int STEP = 64 * 1024;

    private final MemoryBudget budget;
    private final Holder holder;
    private long untold;

    /** A tally of nothing. */
    public LoopTally(MemoryBudget budget, Holder holder) {
        this.budget = budget;
        this.holder = holder;
    }

    /** Adds bytes; a negative number takes away. */
    public void add(long bytes) {
        untold += bytes;
        if (untold >= STEP || untold <= -STEP) {
            tell();
        }
    }

    /** Tells the budget what it does not know yet. */
    public void tell() {
        if (untold != 0) {
            budget.add(holder, untold);
            untold = 0;
        }
    }
}
