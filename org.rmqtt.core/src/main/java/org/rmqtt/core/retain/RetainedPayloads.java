package org.rmqtt.core.retain;

import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.limits.capacity.StoreUsage;
import org.rmqtt.core.limits.memory.Holder;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.wire.codec.WireEntries;

/**
 * Decides where the message of each slot is: in memory, in the journal, or both. Messages that are in both form a cache, from which the
 * oldest are evicted once they are durable. Guarded by the lock of {@link RetainedMessages}, unless a method says otherwise.
 */
final class RetainedPayloads {
    /** Retained messages are state, not a backlog: they may use this multiple of the free budget. */
    private static final int TIMES_FREE = 4;

    /** The cache may use this fraction of the budget that nothing else uses. */
    private static final int CACHE_DIVISOR = 4;

    /** Publishers are paused while unwritten messages exceed the cache limit by this fraction of the budget. */
    private static final int BACKLOG_DIVISOR = 32;

    /** What a full journal still accepts from sources that cannot be told to retry, such as wills and other nodes. */
    static final long OVERDRAFT_BYTES = 1 << 20;

    private final Object lock;
    private final MemoryBudget budget;

    /** The slots that are in memory and in the journal, the oldest first, and some that have been removed. */
    private final ArrayDeque<RetainedSlot> cache = new ArrayDeque<>();

    private int removedInCache;
    private volatile @Nullable Journal journal;
    private volatile boolean isPersistent = true;
    private final AtomicLong resident = new AtomicLong();
    private final AtomicInteger evicted = new AtomicInteger();
    private volatile boolean isSuspended;
    private volatile boolean isSyncing;
    private long lastRecord;
    private long durableRecord;
    private long overdraft;

    RetainedPayloads(Object lock, MemoryBudget budget) {
        this.lock = lock;
        this.budget = budget;
    }

    /** The journal, if it can be read; any thread. */
    @Nullable
    Journal journal() {
        return isSuspended ? null : journal;
    }

    /** The journal to which new messages are written. */
    @Nullable
    Journal target() {
        return isPersistent ? journal : null;
    }

    boolean isPersistent() {
        return isPersistent;
    }

    void setPersistent(boolean persistent) {
        isPersistent = persistent;
    }

    /** How many messages only the journal has; any thread. */
    int evicted() {
        return evicted.get();
    }

    /** The size of the messages in memory; any thread. */
    long residentBytes() {
        return resident.get();
    }

    /** Any thread. */
    long cacheLimit() {
        return Math.max(0, budget.free() + resident.get()) / CACHE_DIVISOR;
    }

    // ---- admission

    /** Whether a working journal lags so far behind that sources of retained messages must wait; any thread. */
    boolean isBacklogged() {
        Journal current = target();
        return current != null
                && (isSuspended ? !current.hasRoom() : isSyncing)
                && hasTooManyUnwritten()
                && current.trouble().isEmpty();
    }

    private boolean hasTooManyUnwritten() {
        return resident.get() > cacheLimit() + budget.limit() / BACKLOG_DIVISOR;
    }

    /** Whether the journal is full or has failed; any thread. */
    boolean isUnwritable() {
        Journal current = target();
        return current != null && !current.trouble().isEmpty() && !current.hasRoom();
    }

    /** Whether the journal accepts that the retained messages grow by some bytes. */
    boolean hasStorageFor(long growth, boolean mayOverdraw) {
        if (growth <= 0) {
            return true;
        }
        if (!isUnwritable()) {
            overdraft = 0;
            return true;
        }
        return mayOverdraw && overdraft + growth <= OVERDRAFT_BYTES;
    }

    /** Whether there is memory for a message that replaces that of a slot, or starts a new one. It may evict others. */
    boolean hasMemoryFor(String topic, int weight, @Nullable RetainedSlot old) {
        int index = old == null ? RetainedTree.indexBytes(topic) : 0;
        if (admits(index + weight - (old == null || old.isEvicted() ? 0 : old.weight()))) {
            return true;
        }
        if (target() == null) {
            return false;
        }
        evictDownTo(resident.get() - index - weight);
        // the payload is in memory only until it is written
        return admits(index + weight) || (!hasTooManyUnwritten() && admits(index));
    }

    /** What cannot be evicted, in relation to what {@link #admits} allows; any thread. */
    StoreUsage usage() {
        long held = budget.held(Holder.RETAINED);
        return new StoreUsage(
                Math.max(0, held - (target() == null ? 0 : resident.get())),
                Math.max(1, (held + budget.free()) / (TIMES_FREE + 1) * TIMES_FREE));
    }

    /** Whether a replica fits into the slightly larger share that only replicas may use. */
    boolean hasReserveFor(String topic, int weight) {
        return budget.admits(
                budget.held(Holder.RETAINED), (long) RetainedTree.indexBytes(topic) + weight, TIMES_FREE + 1);
    }

    boolean admits(long bytes) {
        return bytes <= 0 || budget.admits(budget.held(Holder.RETAINED), bytes, TIMES_FREE);
    }

    // ---- changes of slots

    /** A slot has been added to the index; it is evicted if it was recovered without its message. */
    void added(RetainedSlot slot) {
        if (slot.isEvicted()) {
            evicted.incrementAndGet();
            return;
        }
        charge(slot.weight());
        if (slot.record == 0) {
            grown(slot.weight());
            write(slot);
        } else {
            enqueue(slot);
        }
    }

    /** The message of a slot has been replaced. */
    void replaced(RetainedSlot slot, int oldWeight, boolean wasEvicted) {
        if (wasEvicted) {
            evicted.decrementAndGet();
        }
        charge(slot.weight() - (wasEvicted ? 0 : oldWeight));
        grown(slot.weight() - oldWeight);
        long outdated = slot.record;
        slot.record = 0;
        // appended first: a crash leaves the old message or the new one
        write(slot);
        drop(outdated);
    }

    /** A slot is about to be removed from the index. */
    void removing(RetainedSlot slot) {
        if (slot.isEvicted()) {
            evicted.decrementAndGet();
        } else {
            charge(-slot.weight());
        }
        drop(slot.record);
        slot.record = 0;
        if (slot.isInCacheQueue && ++removedInCache > cache.size() / 2) {
            cache.removeIf(each -> each == slot || each.isRemoved());
            removedInCache = 0;
        }
    }

    private void grown(long bytes) {
        if (bytes > 0 && isUnwritable()) {
            overdraft += bytes;
        }
    }

    private void charge(long bytes) {
        if (bytes != 0) {
            resident.addAndGet(bytes);
            budget.add(Holder.RETAINED, bytes);
        }
    }

    private void drop(long record) {
        Journal current = journal;
        if (record != 0 && current != null) {
            current.drop(record);
        }
    }

    /** Appends the message of a slot to the journal, unless the journal has it or none is wanted. */
    void write(RetainedSlot slot) {
        Journal current = target();
        Message message = slot.cached();
        if (current != null && slot.record == 0 && message != null) {
            slot.record =
                    current.append(new RetainedRecord(message, slot.versionTime, slot.versionNode, slot.seenWrite));
            lastRecord = slot.record;
            enqueue(slot);
        }
    }

    private record RetainedRecord(Message message, long versionTime, long versionNode, long seenWrite)
            implements JournalRecord {
        @Override
        public byte[] bytes() {
            return WireEntries.retained(message, versionTime, versionNode, seenWrite);
        }

        @Override
        public int weight() {
            return Weight.of(message);
        }
    }

    /** Takes a message that is in memory out of the journal. */
    void unwrite(RetainedSlot slot) {
        if (!slot.isEvicted()) {
            drop(slot.record);
            slot.record = 0;
        }
    }

    // ---- the cache

    private void enqueue(RetainedSlot slot) {
        if (!slot.isInCacheQueue) {
            slot.isInCacheQueue = true;
            cache.add(slot);
        }
    }

    /** Caches a message that has been read, if that keeps the cache within its limit. */
    void offer(RetainedSlot slot, Message read) {
        if (target() != null && slot.isEvicted()) {
            evictDownTo(cacheLimit() - slot.weight());
            if (resident.get() + slot.weight() <= cacheLimit()) {
                load(slot, read);
                enqueue(slot);
            }
        }
    }

    /** Brings an evicted message back into memory. */
    void load(RetainedSlot slot, Message read) {
        slot.load(read);
        evicted.decrementAndGet();
        charge(slot.weight());
    }

    /** Evicts what exceeds the cache limit, now or as soon as it is durable. */
    void trim() {
        Journal current = target();
        if (current == null || isSuspended || isSyncing || resident.get() <= cacheLimit()) {
            return;
        }
        evictDownTo(cacheLimit());
        if (resident.get() > cacheLimit() && lastRecord > durableRecord) {
            long upTo = lastRecord;
            isSyncing = true;
            current.whenKept(() -> synced(current, upTo));
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void synced(Journal synced, long upTo) {
        synchronized (lock) {
            if (journal == synced) {
                durableRecord = upTo;
                isSyncing = false;
                trim();
            }
        }
    }

    /** A message that is not durable yet goes to the end of the queue. While a sync is in flight, one such message ends the search. */
    private void evictDownTo(long bytes) {
        for (int left = cache.size(); left > 0 && !isSuspended && resident.get() > bytes; left--) {
            RetainedSlot slot = cache.remove();
            if (slot.record > durableRecord) {
                cache.add(slot);
                if (isSyncing) {
                    return;
                }
                continue;
            }
            slot.isInCacheQueue = false;
            if (slot.isRemoved()) {
                removedInCache--;
            } else if (slot.record != 0) {
                slot.evict();
                evicted.incrementAndGet();
                charge(-slot.weight());
            }
        }
    }

    // ---- the journal comes and goes

    /** Uses a journal whose records up to a number are durable. */
    void attach(Journal attached, long durable) {
        journal = attached;
        isSuspended = false;
        lastRecord = durable;
        durableRecord = durable;
    }

    void setSuspended(boolean suspended) {
        isSuspended = suspended;
    }

    /** The journal is being replaced: the messages in memory will be written again. */
    void detach() {
        journal = null;
        isSyncing = false;
        cache.forEach(slot -> {
            slot.isInCacheQueue = false;
            slot.record = 0;
        });
        cache.clear();
        removedInCache = 0;
    }
}
