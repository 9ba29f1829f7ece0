package org.rmqtt.core.limits.memory;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jetbrains.annotations.Nullable;

/**
 * Estimates the heap that the stores of a node need, while they are read. The estimate never refuses a store: it is reported only if the
 * heap is really exhausted. Thread-safe.
 */
public final class StoreSize {

    private static final long ROUNDING = 64L << 20;

    /** The last complete scan of each store. */
    private final Map<String, Scan> finished = new HashMap<>();

    private int running;

    /** Null until the heap is exhausted. */
    private volatile @Nullable LongConsumer abort;

    /** One pass over a store. Used by one thread at a time. */
    public final class Scan implements AutoCloseable {

        private final String store;
        private long stateBytes;
        private long pinnedBytes;
        private boolean isDiscarding;

        private Scan(String store) {
            this.store = store;
        }

        /**
         * Adds client state, and messages that cannot be evicted.
         *
         * @return false if the heap is exhausted: the reader must discard what it has loaded, and only measure the rest
         */
        public boolean add(long state, long pinned) {
            stateBytes += state;
            pinnedBytes += pinned;
            return abort == null;
        }

        /** True at the first call only. */
        public boolean beginsToDiscard() {
            boolean isFirst = !isDiscarding;
            isDiscarding = true;
            return isFirst;
        }

        /** Does not return normally if the heap is exhausted, so that nobody uses a part of a store. */
        @Override
        public void close() {
            finish(this);
        }
    }

    /** Has measured nothing. */
    public StoreSize() {}

    /** Begins to measure a store. */
    public synchronized Scan scan(String store) {
        running++;
        return new Scan(store);
    }

    private synchronized void finish(Scan scan) {
        running--;
        finished.put(scan.store, scan);
        LongConsumer action = abort;
        if (action != null) {
            action.accept(requiredHeap());
            throw new IllegalStateException("the " + scan.store + " does not fit in the heap");
        }
    }

    /** The heap is exhausted. The action gets the required heap in bytes: now, or at the end of a scan that is running. */
    public synchronized void exhausted(LongConsumer action) {
        abort = action;
        if (running == 0) {
            action.accept(requiredHeap());
        }
    }

    /** The {@code -Xmx} with which the stores are within the default limits. */
    private long requiredHeap() {
        long state =
                finished.values().stream().mapToLong(scan -> scan.stateBytes).sum();
        long pinned =
                finished.values().stream().mapToLong(scan -> scan.pinnedBytes).sum();
        long messages = MemoryBudget.limitWithFree(2 * pinned);
        long onePercent = Math.max(
                Math.max(state / StateBudget.DEFAULT_PERCENT, messages / MemoryBudget.DEFAULT_PERCENT),
                (state + messages) / StateBudget.TOTAL_PERCENT);
        // the parallel collector withholds a ninth of -Xmx as a survivor space
        long heap = (MemoryBudget.OWN + 100 * onePercent) / 8 * 9;
        return (heap / ROUNDING + 1) * ROUNDING;
    }
}
