package org.rmqtt.core.session;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.limits.memory.LoopMemory;

/**
 * A part of a {@link ClientQueue} that is in memory, which counts it. It is a ring buffer in which a message that is removed
 * from the middle leaves a gap; the first and the last slot are never gaps. Confined to the session's loop.
 */
final class WaitingLine implements Iterable<Queued> {
    private static final int MIN_CAPACITY = 8;

    private final Outbound outbound;

    /** Made for the first message, which most clients never need. Its length is a power of two. */
    private Queued[] entries;

    /** What counts the memory of each of them. */
    private LoopMemory.Holding[] holdings;

    private int head;

    /** Slots in use from the head on, gaps included. */
    private int span;

    /** So many slots from the head on are known to hold no QoS 0 message. */
    private int scanned;

    private int size;
    private int qos0Count;
    private long bytes;
    private long qos0Bytes;
    private long qos0Weight;

    WaitingLine(Outbound outbound) {
        this.outbound = outbound;
    }

    private int slot(int offset) {
        return head + offset & entries.length - 1;
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** Of topics and payloads. */
    long bytes() {
        return bytes;
    }

    int size() {
        return size;
    }

    long qos0Bytes() {
        return qos0Bytes;
    }

    /** The memory that the QoS 0 messages use. */
    long qos0Weight() {
        return qos0Weight;
    }

    int qos0Count() {
        return qos0Count;
    }

    /** The oldest message, which stays; null if there is none. */
    Queued peek() {
        return size == 0 ? null : entries[head];
    }

    /** Takes out the oldest message; there must be one. */
    Queued take() {
        return remove(0);
    }

    /** The newest message, which stays; null if there is none. */
    Queued peekLast() {
        return size == 0 ? null : entries[slot(span - 1)];
    }

    /** Takes out the newest message; there must be one. */
    Queued takeLast() {
        return remove(span - 1);
    }

    /** Takes out the oldest QoS 0 message, in amortised constant time; null if there is none. */
    Queued takeQos0() {
        if (qos0Count == 0) {
            return null;
        }
        while (entries[slot(scanned)] == null || entries[slot(scanned)].qos() != QoS.AT_MOST_ONCE) {
            scanned++;
        }
        return remove(scanned);
    }

    /** Moves the messages that pass a test to a list, until that has a size. */
    void takeIf(Predicate<Queued> test, List<Queued> taken, int max) {
        // from the end, because the offsets change when the head is removed
        for (int i = span - 1; i >= 0 && taken.size() < max; i--) {
            Queued entry = entries[slot(i)];
            if (entry != null && test.test(entry)) {
                taken.add(remove(i));
            }
        }
    }

    private Queued remove(int offset) {
        int slot = slot(offset);
        Queued entry = entries[slot];
        LoopMemory.Holding holding = holdings[slot];
        entries[slot] = null;
        holdings[slot] = null;
        size--;
        qos0Count -= entry.qos() == QoS.AT_MOST_ONCE ? 1 : 0;
        bytes -= FeedQueue.bytesOf(entry.message());
        qos0Bytes -= entry.qos() == QoS.AT_MOST_ONCE ? FeedQueue.bytesOf(entry.message()) : 0;
        qos0Weight -= entry.qos() == QoS.AT_MOST_ONCE ? LoopMemory.weigh(entry.message()) : 0;
        while (span > 0 && entries[head] == null) {
            head = slot(1);
            span--;
            scanned--;
        }
        while (span > 0 && entries[slot(span - 1)] == null) {
            span--;
        }
        scanned = Math.max(0, Math.min(scanned, span));
        outbound.memory().release(entry.message(), holding);
        return entry;
    }

    /** Takes in a message for which there is room. */
    void put(Queued entry) {
        if (entries == null || span == entries.length) {
            resize();
        }
        fill(slot(span++), entry);
    }

    /** Takes back a message that is older than all others. */
    void putFirst(Queued entry) {
        if (entries == null || span == entries.length) {
            resize();
        }
        head = slot(-1);
        span++;
        scanned = 0;
        fill(head, entry);
    }

    private void fill(int slot, Queued entry) {
        entries[slot] = entry;
        holdings[slot] = outbound.memory().hold(entry.message());
        size++;
        qos0Count += entry.qos() == QoS.AT_MOST_ONCE ? 1 : 0;
        bytes += FeedQueue.bytesOf(entry.message());
        qos0Bytes += entry.qos() == QoS.AT_MOST_ONCE ? FeedQueue.bytesOf(entry.message()) : 0;
        qos0Weight += entry.qos() == QoS.AT_MOST_ONCE ? LoopMemory.weigh(entry.message()) : 0;
    }

    /** Closes the gaps, and leaves at least a quarter of the slots free. */
    private void resize() {
        int capacity = Math.max(MIN_CAPACITY, Integer.highestOneBit(size + size / 2) * 2);
        Queued[] newEntries = new Queued[capacity];
        LoopMemory.Holding[] newHoldings = new LoopMemory.Holding[capacity];
        int next = 0;
        for (int i = 0; i < span; i++) {
            if (entries[slot(i)] != null) {
                newEntries[next] = entries[slot(i)];
                newHoldings[next++] = holdings[slot(i)];
            }
        }
        entries = newEntries;
        holdings = newHoldings;
        head = 0;
        span = size;
        scanned = 0;
    }

    /** Puts others in the places of all messages; they hold the same. */
    void replaceAll(UnaryOperator<Queued> operator) {
        for (int i = 0; i < span; i++) {
            if (entries[slot(i)] != null) {
                entries[slot(i)] = operator.apply(entries[slot(i)]);
            }
        }
    }

    /** Forgets all messages. */
    void clear() {
        while (!isEmpty()) {
            take();
        }
    }

    /** All messages, the oldest first. */
    @Override
    public Iterator<Queued> iterator() {
        return iterator(0);
    }

    /** The messages behind the leading ones whose positions pass a test. It seeks by binary search. */
    Iterable<Queued> after(IntPredicate isPassed) {
        int low = 0;
        int high = span;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int next = middle;
            while (next < high && entries[slot(next)] == null) {
                next++;
            }
            if (next < high && isPassed.test(entries[slot(next)].position())) {
                low = next + 1;
            } else {
                high = middle;
            }
        }
        int start = low;
        return () -> iterator(start);
    }

    private Iterator<Queued> iterator(int start) {
        return size == 0
                ? Collections.emptyIterator()
                : IntStream.range(start, span)
                        .mapToObj(i -> entries[slot(i)])
                        .filter(Objects::nonNull)
                        .iterator();
    }
}
