package org.rmqtt.core.inbox;

import org.jetbrains.annotations.Nullable;

/**
 * Finds the record sets of a scan by their names. Recovery looks one up for each record, and open addressing halves the cache misses of
 * a {@code HashMap}. Not thread-safe.
 */
final class SetIndex<T extends SetIndex.Named> {
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** Has the name of a {@link RecordSet}. */
    static class Named {
        final long inbox;
        final long set;

        Named(long inbox, long set) {
            this.inbox = inbox;
            this.set = set;
        }
    }

    /** Its length is a power of two, and at least half of it is empty. */
    private Named[] slots = new Named[16];

    private int size;

    @SuppressWarnings("unchecked")
    @Nullable
    T get(long inbox, long set) {
        return (T) slots[slotOf(inbox, set)];
    }

    /** Adds a set whose name is new. */
    void add(T named) {
        if (++size > slots.length / 2) {
            Named[] old = slots;
            slots = new Named[2 * old.length];
            for (Named each : old) {
                if (each != null) {
                    slots[slotOf(each.inbox, each.set)] = each;
                }
            }
        }
        slots[slotOf(named.inbox, named.set)] = named;
    }

    /** The slot that has a name, or else the empty one for it. */
    private int slotOf(long inbox, long set) {
        int mask = slots.length - 1;
        int slot = (int) (((inbox * GOLDEN_RATIO + set) * GOLDEN_RATIO) >>> Integer.SIZE) & mask;
        while (slots[slot] != null && (slots[slot].set != set || slots[slot].inbox != inbox)) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }
}
