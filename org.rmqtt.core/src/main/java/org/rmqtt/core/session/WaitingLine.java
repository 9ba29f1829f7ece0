package org.rmqtt.core.session;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.UnaryOperator;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.memory.LoopMemory;

/** A part of a {@link ClientQueue} that is in memory, which counts it. Confined to the session's loop. */
final class WaitingLine implements Iterable<Queued> {
    private final Outbound outbound;

    /** Made for the first message, which most clients never need. */
    private ArrayDeque<Queued> entries;

    /** What counts the memory of each of them. */
    private ArrayDeque<LoopMemory.Holding> holdings;

    private long bytes;

    WaitingLine(Outbound outbound) {
        this.outbound = outbound;
    }

    boolean isEmpty() {
        return entries == null || entries.isEmpty();
    }

    /** Of topics and payloads. */
    long bytes() {
        return bytes;
    }

    int size() {
        return entries == null ? 0 : entries.size();
    }

    /** The oldest message, which stays; null if there is none. */
    Queued peek() {
        return entries == null ? null : entries.peek();
    }

    /** Takes out the oldest message; there must be one. */
    Queued take() {
        Queued first = entries.poll();
        bytes -= FeedQueue.bytesOf(first.message());
        outbound.memory().release(first.message(), holdings.poll());
        return first;
    }

    /** The newest message, which stays; null if there is none. */
    Queued peekLast() {
        return entries == null ? null : entries.peekLast();
    }

    /** Takes out the newest message; there must be one. */
    Queued takeLast() {
        Queued last = entries.pollLast();
        bytes -= FeedQueue.bytesOf(last.message());
        outbound.memory().release(last.message(), holdings.pollLast());
        return last;
    }

    /** Takes in a message for which there is room. */
    void put(Queued entry) {
        if (entries == null) {
            entries = new ArrayDeque<>();
            holdings = new ArrayDeque<>();
        }
        entries.add(entry);
        bytes += FeedQueue.bytesOf(entry.message());
        holdings.add(outbound.memory().hold(entry.message()));
    }

    /**
     * As long as there is not enough memory, older messages of up to twice the weight go: a session with more than its part
     * comes down to it without losing everything at once.
     */
    boolean makeRoomFor(Queued entry) {
        if (entry.qos() == QoS.AT_MOST_ONCE) {
            return false;
        }
        long weight = LoopMemory.weigh(entry.message());
        long freed = 0;
        while (freed < 2 * weight && !isEmpty() && !outbound.memory().admits(entry.message())) {
            freed += LoopMemory.weigh(peek().message());
            outbound.dropForMemory(take());
        }
        return freed >= weight || outbound.memory().admits(entry.message());
    }

    /** Puts others in the places of all messages; they hold the same. */
    void replaceAll(UnaryOperator<Queued> operator) {
        if (entries != null) {
            ArrayDeque<Queued> replaced = new ArrayDeque<>(entries.size());
            entries.forEach(each -> replaced.add(operator.apply(each)));
            entries = replaced;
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
        return entries == null ? Collections.emptyIterator() : entries.iterator();
    }
}
